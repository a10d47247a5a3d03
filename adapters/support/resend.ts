import type { Transport } from "../../src/api/transport.ts";
import { isAdapterError } from "../../src/backend/adapter-error.ts";
import { classify } from "../../src/backend/failures.ts";
import { isMisuse } from "../../src/backend/permanent.ts";

/** The pool may also hold dead connections that this transport did not open. */
const MIN_RESENDS = 3;

/**
 * Resends a command whose connection dropped, as the first one after a function thaws usually does. The protocol
 * tolerates duplicates. `deleteIf` needs no resend, because the caller falls back to the release script.
 */
export function resending(transport: Transport): Transport {
  /**
   * How many of the pool's connections may be dead. Bun and Deno try each of them in turn, and the pool is as large as
   * our peak concurrency. Once this is used up, the server is down, so nothing is resent until it responds.
   */
  let resends = MIN_RESENDS;
  let inFlight = 0;

  async function send(command: () => Promise<unknown>): Promise<unknown> {
    let firstDrop: unknown;
    inFlight++;
    if (resends > 0) resends = Math.max(resends, inFlight);
    try {
      for (;;) {
        try {
          const reply = await command();
          resends = Math.max(resends, MIN_RESENDS);
          return reply;
        } catch (error) {
          // A dropped request may have been executed, and reporting a later refusal would hide that.
          if (!isConnectionError(error) || resends === 0) throw firstDrop ?? error;
          firstDrop ??= error;
          resends--;
        }
      }
    } finally {
      inFlight--;
    }
  }

  return {
    ...transport,
    set: (key, value, options) => send(() => transport.set(key, value, options)),
    eval: (script, keys, args) => send(() => transport.eval(script, keys, args)),
  };
}

/** Each runtime words a dropped connection differently, so this rules out the errors that have another cause. */
function isConnectionError(error: unknown): boolean {
  const isFromClient = isAdapterError(error) || /^Upstash/.test(Object(error).name);
  return !isFromClient && !isMisuse(error) && classify(error).kind === "unknown";
}
