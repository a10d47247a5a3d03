import { isAsyncFunction } from "node:util/types";
import { describe, expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks } from "../../src/index.ts";
import { instrument } from "../../src/otel.ts";

describe.for([
  ["plain", createLocks(memory())],
  ["traced", instrument().traced(createLocks(memory()))],
] as const)("a function that %s locks wrap", ([, locks]) => {
  const wrap = (fn: (...args: unknown[]) => unknown) => locks.wrap(fn, { name: "job" });

  test("receives every argument", async () => {
    const processor = wrap(async (_job, _token, signal) => signal);

    expect(await processor("job", "token", "signal")).toBe("signal");
  });

  test("keeps the length of a BullMQ processor", () => {
    expect(wrap(async (_job, _token, _signal) => {}).length).toBe(3);
  });

  test("keeps the length of an Express error handler", () => {
    expect(wrap((_error, _request, _response, _next) => {}).length).toBe(4);
  });

  test("does not ask a test runner for a done callback", () => {
    expect(wrap((_options) => {}).length).toBe(0);
    expect(wrap((_context, _options) => {}).length).toBe(0);
  });

  test("is visibly async, so that Fastify rejects a hook that also declares done", () => {
    const hook = wrap((_request, _reply, _done) => {});

    expect(isAsyncFunction(hook)).toBe(true);
    expect(hook.constructor.name).toBe("AsyncFunction");
  });
});
