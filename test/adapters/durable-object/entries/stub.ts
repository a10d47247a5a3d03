// A Worker that passes an object's stub to the adapter, in place of the binding.
import { durableObject, type LocksNamespace } from "../../../../adapters/durable-object.ts";
import { createLocks } from "../../../../src/index.ts";

export { LocksObject } from "../../../../adapters/durable-object.ts";

const worker: object = {
  async fetch(_: Request, { LOCKS }: { LOCKS: LocksNamespace }): Promise<Response> {
    const locks = createLocks(durableObject(LOCKS.get(LOCKS.idFromName("a")) as never));
    return new Response(await locks.acquire("a", { wait: "1h" }).then(String, String));
  },
};

export default worker;
