import { durableObject, type LocksNamespace } from "../../../../adapters/durable-object.ts";
import { fullSuite } from "../../../support/scenarios/on-sources.ts";

export { LocksObject } from "../../../../adapters/durable-object.ts";

interface Test {
  name: string;
  fn: () => Promise<void>;
}

/** Runs the whole suite in one request, and responds with the number of tests and the failures. */
export default {
  async fetch(request: Request, env: { LOCKS: LocksNamespace }): Promise<Response> {
    const { polls, fair } = (await request.json()) as { polls: boolean; fair: boolean };
    const transport = () => ({ ...durableObject(env.LOCKS), ...(polls && { wakeups: undefined }) });
    const queue: Test[] = [];
    fullSuite({ test: (name, fn) => queue.push({ name, fn }), transport, fair });
    const count = queue.length;
    const errors: string[] = [];
    async function work(): Promise<void> {
      for (let test = queue.shift(); test; test = queue.shift()) {
        const { name, fn } = test;
        await fn().catch((error) => errors.push(`${name}: ${error.message}`));
      }
    }
    await Promise.all(Array.from({ length: 20 }, work));
    return Response.json({ count, errors });
  },
};
