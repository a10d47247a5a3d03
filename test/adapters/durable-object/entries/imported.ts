import { env, waitUntil } from "cloudflare:workers";
import { durableObject } from "../../../../adapters/durable-object.ts";
import { createLocks } from "../../../../src/index.ts";

export { LocksObject } from "../../../../adapters/durable-object.ts";

const locks = createLocks(durableObject(env.LOCKS), { waitUntil });

export default {
  async fetch(): Promise<Response> {
    return Response.json(await locks.request("a", { ifAvailable: true }, (lease) => lease?.held));
  },
};
