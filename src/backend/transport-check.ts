import { LockOptionsError } from "../api/errors.ts";
import type { Transport } from "../api/transport.ts";
import { USE_ONE_VERSION, VERSION } from "../protocol/version.ts";

/** Returns the adapter for a raw client, or `undefined` if an object with these methods may be an adapter itself. */
function adapterForRawClient(has: (method: string) => boolean): string | undefined {
  if (has("defineCommand")) return "ioredis";
  if (has("createScript")) return "upstash";
  // Even without `get`, this may be a thin wrapper of node-redis.
  if (has("sendCommand")) return has("EVAL") ? "node-redis" : "command";

  // A custom adapter may have a helper with one of these names, but has no use for `get`.
  const canSend = has("customCommand") || has("send");
  return canSend && has("get") ? "command" : undefined;
}

/**
 * Throws unless this is an adapter. Raw clients look like one, but node-redis ignores the `nx` in our `set` call and
 * returns `"OK"`, so every caller would get the lock, and a cache can respond to the renewals of @upstash/redis.
 */
export function assertTransport(candidate: unknown): Transport {
  if (Array.isArray(candidate)) {
    throw new LockOptionsError(
      'Expected an adapter but got an array. Pass one adapter, such as ioredis(client), or combine several with "holdfast/quorum".',
    );
  }

  const has = (method: string) => typeof Object(candidate)[method] === "function";
  const adapter = adapterForRawClient(has);
  if (adapter) {
    const wrapper = adapter === "upstash" ? "upstash(client)" : "the adapter";
    throw new LockOptionsError(
      `Expected an adapter but got a raw client. Wrap it in ${wrapper} from "holdfast/${adapter}".`,
    );
  }

  if (!has("set") || !has("eval")) {
    throw new LockOptionsError(
      "Expected an adapter. Call the one for your backend and pass its result, such as ioredis(client), durableObject(env.LOCKS), upstash.fromEnv(env), database(pool) or memory().",
    );
  }

  assertSameVersion(candidate as Transport);
  return candidate as Transport;
}

/** An adapter from another version could grant a lock, and then refuse the script that releases it. */
export function assertSameVersion({ holdfastVersion = VERSION }: Pick<Transport, "holdfastVersion">): void {
  if (holdfastVersion === VERSION) return;

  throw new LockOptionsError(
    `holdfast ${VERSION} cannot use an adapter or a quorum from holdfast ${holdfastVersion}. ${USE_ONE_VERSION}.`,
  );
}
