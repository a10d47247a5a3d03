import { isAsyncFunction } from "node:util/types";
import { describe, expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { instrument } from "../../../src/otel.ts";

describe.for([
  ["plain", createLocks(memory())],
  ["traced", instrument().traced(createLocks(memory()))],
] as const)("a function that %s locks wrap", ([, locks]) => {
  const wrap = (fn: (...args: unknown[]) => unknown) => locks.wrap(fn, { name: "job" });

  test("keeps the length of a BullMQ processor and of an Express error handler", async () => {
    const processor = wrap(async (_job, _token, signal) => signal);
    const errorHandler = wrap((_error, _request, _response, _next) => {});

    expect([processor.length, errorHandler.length]).toEqual([3, 4]);
    expect(await processor("job", "token", "signal")).toBe("signal");
  });

  test("does not ask a test runner for a done callback", () => {
    expect([wrap((_options) => {}).length, wrap((_context, _options) => {}).length]).toEqual([0, 0]);
  });

  test("is async, but not by the check with which Fastify rejects a hook that declares done", () => {
    const hook = wrap((_request, _reply, _done) => {});

    expect([isAsyncFunction(hook), hook.constructor.name]).toEqual([true, "Function"]);
  });
});
