import { AdapterError } from "../../src/backend/adapter-error.ts";

/**
 * The error for a client that is unusable until the application fixes it. Nothing was executed, and retrying will not
 * help.
 */
export function setupError(text: string, hint: string): Error {
  return new AdapterError(text, { hint, definitive: true });
}

/** An error that waiting is not expected to fix. Unlike with `setupError`, the request may have been executed. */
export function permanentError(text: string, hint: string): Error {
  return new AdapterError(text, { hint, kind: "permanent" });
}

/** The error of Durable Objects and D1 once a Cloudflare account has reached its spending cap. */
export const SPENDING_CAP: { pattern: RegExp; hint: string } = {
  pattern: /spend(ing)? (cap|limit)/i,
  hint: "Raise the spending cap of this account",
};

export const TOO_LARGE_HINT = "Use a shorter lock name or a smaller result";
