import { LockOptionsError } from "../api/errors.ts";
import type { Transport } from "../api/transport.ts";

/** Methods that only raw clients have, and the adapter for each. */
const OTHER_CLIENTS_METHODS = {
  defineCommand: "ioredis",
  sendCommand: "node-redis",
  customCommand: "command",
  send: "command",
};

/**
 * Throws unless this is an adapter. Raw clients look like one, but node-redis ignores the `nx` in our `set` call and
 * returns `"OK"`, so every caller would get the lock.
 */
export function assertTransport(candidate: unknown): Transport {
  if (Array.isArray(candidate)) {
    throw new LockOptionsError(
      'Expected an adapter but got an array. Pass one adapter, such as ioredis(client), or combine several with "holdfast/quorum".',
    );
  }

  const has = (method: string) => typeof Object(candidate)[method] === "function";
  const raw = Object.entries(OTHER_CLIENTS_METHODS).find(([method]) => has(method));
  if (raw) {
    throw new LockOptionsError(
      `Expected an adapter but got a raw client. Wrap it in the adapter from "holdfast/${raw[1]}".`,
    );
  }

  if (!has("set") || !has("eval")) {
    throw new LockOptionsError(
      "Expected an adapter. Call the one for your backend and pass its result, such as ioredis(client), durableObject(env.LOCKS), upstash.fromEnv(env), database(pool) or memory().",
    );
  }
  return candidate as Transport;
}
