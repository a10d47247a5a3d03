import type { Transport } from "../../src/api/transport.ts";
import { AdapterError, detailsOf, isAdapterError } from "../../src/backend/adapter-error.ts";
import { isMisuse } from "../../src/backend/client-errors.ts";
import { formatError } from "../../src/backend/redact.ts";
import { classifyRedis } from "../../src/backend/redis-errors.ts";
import { DEV_SERVER_HINT } from "./loopback.ts";

/** A custom `fetch` can report a dropped connection in any way, so this rules out the errors that have another cause. */
export function isConnectionError(error: unknown): boolean {
  const isFromClient = isAdapterError(error) || /^(Upstash|FailureError$)/.test(Object(error).name);
  if (isFromClient) return false;
  if (isMisuse(error)) return false;
  return classifyRedis(error).kind === "unknown";
}

/** Replaces the advice to check Redis, because someone who has not started `holdfast dev` may have none. */
export function withDevServerHint(transport: Transport): Transport {
  function rethrowWithHint(error: unknown): never {
    if (!isConnectionError(error)) throw error;

    // A custom `fetch` may know better.
    const { hint = DEV_SERVER_HINT, definitive } = detailsOf(error);
    throw new AdapterError(formatError(error), { hint, definitive });
  }

  return {
    ...transport,
    set: (...request) => transport.set(...request).catch(rethrowWithHint),
    eval: (...request) => transport.eval(...request).catch(rethrowWithHint),
    // The spread only copies the current value, which changes once Next.js has patched `fetch`.
    get pipelines() {
      return transport.pipelines === true;
    },
  };
}
