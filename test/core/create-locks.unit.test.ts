import { isAsyncFunction } from "node:util/types";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type Locks } from "../../src/index.ts";
import { instrument } from "../../src/otel.ts";
import { respond } from "../../src/respond.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { recordWaitUntil } from "../support/virtual/inspect.ts";
import { virtualLocks } from "../support/virtual/locks.ts";

/** The API without types, as it can be called from JavaScript or through a cast. */
type UntypedLocks = Record<keyof Locks, (...args: unknown[]) => Promise<unknown>>;

const untypedSingleFlight = singleFlight as (...args: unknown[]) => Promise<unknown>;
const traced = (locks: UntypedLocks) => instrument().traced(locks as never) as unknown as UntypedLocks;
const { signal } = new AbortController();
const callback = () => expect.unreachable("it was called without a lock");

test.each<[string, (locks: UntypedLocks) => unknown, RegExp]>([
  [
    "options after the callback",
    (locks) => locks.request("x", callback, { ttl: "1m" }),
    /request\(name, options, callback\)/,
  ],
  ["no callback", (locks) => locks.request("x"), /"callback" must be a function, but got undefined/],
  ["options without a callback", (locks) => locks.request("x", { ttl: "1m" }), /"callback" must be a function/],
  ["a callback for acquire", (locks) => locks.acquire("x", callback), /Use request\(/],
  ["a callback for tryAcquire", (locks) => locks.tryAcquire("x", callback), /Use request\(/],
  ["options and a callback for acquire", (locks) => locks.acquire("x", {}, callback), /Use request\(/],
  ["options and a callback for tryAcquire", (locks) => locks.tryAcquire("x", {}, callback), /Use request\(/],
  ["a callback for a traced acquire", (locks) => traced(locks).acquire("x", {}, callback), /Use request\(/],
  ["a callback for a traced tryAcquire", (locks) => traced(locks).tryAcquire("x", {}, callback), /Use request\(/],
  ["skipIfHeld for tryAcquire", (locks) => locks.tryAcquire("x", { skipIfHeld: true }), /"skipIfHeld". Remove it/],
  ['wait: "forever"', (locks) => locks.acquire("x", { wait: "forever" }), /or Infinity, but got "forever"/],
  ["an adapter that was not called", () => createLocks(memory as never), /pass its result.*durableObject.*memory\(\)/],
  ["a signal as the options", (locks) => locks.acquire("x", signal), /"options" must be an object.* type AbortSignal/],
  [
    "a Map as the options",
    (locks) => locks.acquire("x", new Map([["ttl", "1m"]])),
    /"options" must be an object.* type Map/,
  ],
  [
    "another library's id for restore",
    (locks) => locks.restore({ name: "x", token: "kW3bBzG8uO0v1q7cY5dRr2Zt" }),
    /^The token was not created by holdfast/,
  ],
  ["no token for restore", (locks) => locks.restore({ name: "x" }), /^"token" must be the token of a lease/],
  [
    "a callback for restore",
    (locks) => locks.restore({ name: "x", token: "t" }, callback),
    /"options" must be an object.* type Function/,
  ],
  ["no name", (locks) => locks.query(), /^The lock name must be .*"invoice:42", but got undefined/],
  ["an empty name", (locks) => locks.request("", callback), /1 to 1024 bytes.*"invoice:42", but got ""/],
  ["a lone surrogate in the name", (locks) => locks.acquire("\ud83d"), /must be a well-formed string/],
  [
    "an AbortController as the signal",
    (locks) => locks.acquire("x", { signal: new AbortController() }),
    /be an AbortSignal.*AbortController/,
  ],
  ["a signal that is false", (locks) => locks.acquire("x", { signal: false }), /be an AbortSignal, but got false/],
  [
    "another event target as the signal",
    (locks) => locks.acquire("x", { signal: new EventTarget() }),
    /be an AbortSignal.*EventTarget/,
  ],
  ["ifAvailable for acquire", (locks) => locks.acquire("x", { ifAvailable: true }), /Use tryAcquire\(\)/],
  [
    "an adapter for singleFlight",
    () => untypedSingleFlight(memory(), "x", { keep: "1m" }, callback),
    /result of createLocks\(adapter\)\.$/,
  ],
  ["an adapter for respond", () => respond(memory() as never, "x", callback), /result of createLocks\(adapter\)\.$/],
  [
    "singleFlight without options",
    (locks) => untypedSingleFlight(locks, "x", callback),
    /singleFlight\(locks, name, \{ keep/,
  ],
  [
    "singleFlight with options last",
    (locks) => untypedSingleFlight(locks, "x", callback, { keep: "1m" }),
    /go before the callback/,
  ],
  ["nothing to wrap", (locks) => locks.wrap({ name: "x" }, callback), /wrap\(\) must be a function, but got an object/],
  ["wrap without a name", (locks) => locks.wrap(callback), /^The lock name .* got undefined/],
])("%s is rejected with advice, and nothing is sent", async (_, call, message) => {
  const { locks, network } = virtualLocks();

  const error = await rejection((async () => call(locks as unknown as UntypedLocks))());

  expect(error).toMatchObject({ code: "OPTIONS", message: expect.stringMatching(message) });
  expect(network.calls).toEqual([]);
});

test.each([
  { held: { limit: 2 }, wanted: { limit: 2 }, isSuggested: false },
  { held: { limit: 2 }, wanted: {}, isSuggested: true },
  { held: {}, wanted: { limit: 2 }, isSuggested: true },
])("a timeout for $wanted behind $held suggests a nested call: $isSuggested", async ({ held, wanted, isSuggested }) => {
  const { clock, locks } = virtualLocks({ wait: "1s" });
  await locks.acquire("x", held);
  await locks.tryAcquire("x", held);

  const error = await clock.runUntilSettled(rejection(locks.acquire("x", wanted)));

  expect(error).toMatchObject({ code: "TIMEOUT" });
  expect(String(error).includes("not reentrant")).toBe(isSuggested);
});

test("a timeout suggests a nested call if this process holds the lock", async () => {
  const { clock, locks } = virtualLocks({ wait: "1s" });

  const call = locks.request("x", () => failsWith("TIMEOUT", locks.acquire("x")));
  const { message } = await clock.runUntilSettled(call);

  expect(message).toContain("not reentrant");
});

test.each([{ wait: 0 }, { maxAttempts: 1 }])(
  "a call that does not wait is not blamed for nesting: %j",
  async (options) => {
    const { locks } = virtualLocks();

    const { message } = await locks.request("x", () => failsWith("TIMEOUT", locks.acquire("x", options)));

    expect(message).not.toContain("not reentrant");
  },
);

test("a timeout suggests no nested call once this process only holds other locks", async () => {
  const { clock, locks, rival } = virtualLocks({ wait: "1s" });
  await clock.runUntilSettled(locks.request("x", () => rejection(locks.acquire("x"))));
  await rival.acquire("x");
  await locks.acquire("y");

  const { message } = await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire("x")));

  expect(message).not.toContain("not reentrant");
});

test("a nested wait rejects with the signal's reason unchanged", async () => {
  const { clock, locks } = virtualLocks();
  const controller = new AbortController();
  const reason = await clock.runUntilSettled(
    locks.request("x", () => rejection(locks.acquire("x", { wait: "100ms" }))),
  );

  const nested = locks.request("x", () => rejection(locks.acquire("x", { signal: controller.signal })));
  await clock.advance(100);
  controller.abort(reason);

  expect(await clock.runUntilSettled(nested)).toBe(reason);
});

describe("the check of waitUntil", () => {
  class Context {
    readonly #promises: unknown[] = [];
    waitUntil(promise: unknown): void {
      this.#promises.push(promise);
    }
  }
  const context = new Context();

  test("rejects an unbound method", () => {
    const { locks } = virtualLocks();

    expect(() => locks.withOptions({ waitUntil: context.waitUntil })).toThrow(/without its object.* waitUntil: ctx/);
  });

  test.each([
    ["an object", context],
    ["a bound method", context.waitUntil.bind(context)],
  ])("accepts %s", async (_, waitUntil) => {
    const { locks } = virtualLocks();

    const lease = await locks.withOptions({ waitUntil }).acquire("x");

    expect(await lease.release()).toBe(true);
  });

  test("does not call a standalone function", () => {
    const { locks } = virtualLocks();
    const { promises, waitUntil } = recordWaitUntil();

    locks.withOptions({ waitUntil });

    expect(promises).toEqual([]);
  });
});

test("createLocks points an array of adapters to quorum()", () => {
  expect(() => createLocks([memory(), memory()] as never)).toThrow(/quorum/);
});

test("a callback in place of the options is told where it belongs", () => {
  expect(() => virtualLocks().locks.withOptions((() => {}) as never)).toThrow("the last argument of request");
});

test("an array in place of an option's value is called an array", async () => {
  const { message } = await failsWith("OPTIONS", virtualLocks().locks.acquire("x", { ttl: ["1s"] as never }));

  expect(message).toContain("but got an array");
});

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

test("locks work if the global Promise lacks withResolvers, as Bluebird does", async () => {
  class OlderPromise extends Promise<unknown> {}
  vi.stubGlobal("Promise", Object.assign(OlderPromise, { withResolvers: undefined }));
  onTestFinished(() => void vi.unstubAllGlobals());
  const locks = createLocks(memory(), { waitUntil() {} });
  const compute = () => singleFlight(locks, "price", { keep: "1m" }, () => 5);

  const prices = await Promise.all([compute(), compute()]);
  const lease = await locks.acquire("job");
  const closed = locks.close({ grace: "1s" });

  expect(prices).toEqual([5, 5]);
  expect(await lease.release()).toBe(true);
  await closed;
});
