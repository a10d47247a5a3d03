// Compiled with Cloudflare's types and without `skipLibCheck`.
import { createLocks, type Locks } from "holdfast";
import { durableObject, type LocksObject } from "holdfast/durable-object";
import { singleFlight } from "holdfast/single-flight";

export { LocksObject } from "holdfast/durable-object";

// The bindings, both as `wrangler types` generates them and as a user would write them.
declare global {
  namespace Cloudflare {
    interface GlobalProps {
      mainModule: typeof import("./objects.ts");
      durableNamespaces: "LocksObject";
    }
  }
}
interface Env {
  LOCKS: DurableObjectNamespace<import("./objects.ts").LocksObject>;
  BY_HAND: DurableObjectNamespace<LocksObject>;
  WITHOUT: DurableObjectNamespace;
}

const others = (env: Env): Locks[] => [
  createLocks(durableObject(env.BY_HAND, { locationHint: "weur" })),
  createLocks(durableObject(env.WITHOUT)),
  createLocks(durableObject(env.LOCKS.jurisdiction("eu"))),
];

declare function refreshToken(env: Env): Promise<string>;

export default {
  async fetch(_request: Request, env: Env, ctx: ExecutionContext): Promise<Response> {
    for (const other of others(env)) await other.query("token");
    const locks = createLocks(durableObject(env.LOCKS), { waitUntil: ctx });
    const token = await singleFlight(locks, "token", { keep: "50m" }, () => refreshToken(env));
    return fetch("https://api.example.com/orders", { headers: { authorization: `Bearer ${token}` } });
  },
};
