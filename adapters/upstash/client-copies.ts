// Counts the copies that `@upstash/redis` sends of a command.

import type { Transport } from "../../src/api/transport.ts";
import { countResends, hasOriginalMethod } from "../support/copies.ts";
import { fetchSendsOnce } from "../support/fetch-resends.ts";

/** Private to the client, which calls `backoff` before each resend. `resends` is ours, and counts those calls. */
interface Retry {
  backoff: ((retries: number) => number) & { resends?: number };
}

/** Gives `evaluate`, which sends a script through this client, its last argument. */
export function withCopyCount(client: object, evaluate: Transport["eval"]): Transport["eval"] {
  return (script, keys, args, _timeout, onCopy) => {
    const retry = onCopy && fetchSendsOnce() && hasOriginalEval(client) && findRetry(client);
    if (!retry) return evaluate(script, keys, args);

    return countResends(
      onCopy,
      () => watchResends(retry),
      () =>
        evaluate(script, keys, args).catch((error) => {
          // The error may be a neighbor's or the whole batch's, so it must not pass for a refusal of the only copy.
          onCopy();
          throw error;
        }),
    );
  };
}

/** `eval` is a field of the class, so only its name tells it from a wrapper's. */
function hasOriginalEval(client: object): boolean {
  const field = Object.getOwnPropertyDescriptor(client, "eval")?.value;
  if (!field || Object.getPrototypeOf(client) === Object.prototype) return false;

  // With auto-pipelining, the client is a proxy that never calls the field.
  const isPipelined = field !== Object(client).eval;
  return isPipelined || field.name === "eval";
}

function findRetry(client: object): Retry | undefined {
  const requester = (client as { client?: { retry?: Retry } }).client;
  // `use` replaces `request` with a middleware.
  if (!requester || !hasOriginalMethod(requester, "request")) return undefined;

  const { retry } = requester;
  return typeof retry?.backoff === "function" && !Object.isFrozen(retry) ? retry : undefined;
}

/** The client does not say which request it resends, so any resend counts. */
function watchResends(retry: Retry): () => boolean {
  // The count is kept on the function, so that other adapters and copies of holdfast do not wrap it again.
  if (retry.backoff.resends === undefined) retry.backoff = withCallCount(retry.backoff);

  const { backoff } = retry;
  const before = backoff.resends;
  return () => backoff.resends !== before;
}

function withCallCount(backoff: Retry["backoff"]): Retry["backoff"] {
  function countingBackoff(retries: number): number {
    countingBackoff.resends++;
    return backoff(retries);
  }
  countingBackoff.resends = 0;
  return countingBackoff;
}
