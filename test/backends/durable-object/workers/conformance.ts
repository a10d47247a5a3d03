import { durableObject, type LocksNamespace } from "../../../../adapters/durable-object.ts";
import { conformance } from "../../../../src/conformance/index.ts";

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
    const tests: Test[] = [];
    conformance({ test: (name, fn) => tests.push({ name, fn }), transport, fair });
    const failed: Test[] = [];
    const queue = [...tests];
    async function work(): Promise<void> {
      for (let test = queue.shift(); test; test = queue.shift()) {
        const { fn } = test;
        await fn().catch(() => failed.push(test as Test));
      }
    }
    await Promise.all(Array.from({ length: 20 }, work));
    // Retry the failed tests one at a time, because timing can fail on a busy machine. A real failure repeats.
    const errors: string[] = [];
    for (const { name, fn } of failed) await fn().catch((error) => errors.push(`${name}: ${error.message}`));
    return Response.json({ count: tests.length, errors });
  },
};
