// Uses fake timers, because on a busy machine a real waiter can sleep through the moment at which a lock is wrongly free.
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { conformance } from "../../src/conformance/index.ts";
import type { Transport } from "../../src/index.ts";
import { QUEUE_RELEASE } from "../../src/protocol/queue-scripts.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Runs the test with this name, or all tests, and returns the message of each failure. */
async function failures(transport: Transport, only?: string): Promise<string[]> {
  const running: Promise<unknown>[] = [];
  const failed: string[] = [];
  conformance({
    test: (name, fn) => (only ?? name) === name && running.push(fn().catch((error) => failed.push(error.message))),
    transport: () => transport,
  });
  expect(running.length, `tests called ${only}`).toBeGreaterThan(0);
  let isDone = false;
  void Promise.all(running).then(() => (isDone = true));
  while (!isDone) await vi.advanceTimersByTimeAsync(1000);
  return failed;
}

/** Passes each script call to `intercept`, along with the number of the test's run, which starts at 1. */
function intercepted(
  intercept: (send: () => Promise<unknown>, run: number) => Promise<unknown>,
  inner: Transport = memory(),
): Transport {
  // Each run has its own prefix, which ends with its number.
  const runOf = ([key = ""]: string[]) => Number(/^conformance:\w+:(\d+):/.exec(key)?.[1]);
  return {
    set: inner.set,
    eval: (script, keys, args) => intercept(() => inner.eval(script, keys, args), runOf(keys)),
  };
}

/** A backend whose clock jumps ahead after the first request of a run, so that the first lock expires early. */
function expiringEarly(ms: (run: number) => number): Transport {
  let ahead = 0;
  const runs = new Set<number>();
  return intercepted(
    async (send, run) => {
      const reply = await send();
      if (!runs.has(run)) ahead += ms(run);
      runs.add(run);
      return reply;
    },
    memory({ clock: { now: () => Date.now() + ahead } }),
  );
}

/** Delays the responses for which `ms` is positive. `request` starts at 1 in each run. */
function delaying(ms: (run: number, request: number) => number): Transport {
  const counts = new Map<number, number>();
  return intercepted(async (send, run) => {
    const request = (counts.get(run) ?? 0) + 1;
    counts.set(run, request);
    const reply = await send();
    const delay = ms(run, request);
    if (delay > 0) await new Promise((resolve) => setTimeout(resolve, delay));
    return reply;
  });
}

const CRASHED = "basics: a crashed holder's lock expires after its TTL";
const RENEWED = "keeping: a lock is renewed for as long as the callback runs";
const MIN_HOLD = "release: minHold keeps the lock after its holder crashes";

test.each([
  ["basics: an expired lock can be acquired, but only after its lease has ended", /expected false, got true/],
  [
    "loss: a lease has ended and aborted its signal before another caller acquires the lock",
    /expected false, got true/,
  ],
  [CRASHED, /expected 988 or more, got 920/],
])("a backend that expires locks 80 ms early fails %j", async (name, message) => {
  const transport = expiringEarly(() => 80);
  expect(await failures(transport, name)).toEqual([expect.stringMatching(message)]);
});

test.each([
  ["basics: an expired lock can be acquired, but only after its lease has ended", /expected false, got true/],
  [CRASHED, /should be held, but was acquired again/],
  [MIN_HOLD, /should be held, but was acquired again/],
  [RENEWED, /expected true, got false/],
])("a backend that drops a held lock only in the first run fails %j", async (name, message) => {
  const transport = expiringEarly((run) => (run === 1 ? 10_000 : 0));
  expect(await failures(transport, name)).toEqual([expect.stringMatching(message)]);
});

test.each([
  RENEWED,
  "loss: one failed renewal does not lose the lock",
  "operators: a restored lease can be renewed",
  "waiting: a wait times out with an error that names the holder",
])("%j runs again if its first run is too slow", async (name) => {
  let runs = 0;
  const transport = delaying((run, request) => {
    runs = run;
    return run === 1 && request > 1 ? 3000 : 0;
  });
  expect(await failures(transport, name)).toEqual([]);
  expect(runs).toBe(2);
});

test("a test that is too slow at every pace fails with the reason for each run", async () => {
  const transport = delaying((_, request) => (request > 1 ? 10_000 : 0));
  expect(await failures(transport, RENEWED)).toEqual([expect.stringMatching(/1x: held.*3x: held.*9x: held/)]);
});

test.each([
  ["waiting: maxAttempts bounds the requests", 3000],
  ["fair: a lock handed to a waiter shows up in query and can be force-released", 2500],
  ["operators: a wrong token cannot verify, extend or release a lock", 3000],
  ["replays: late duplicates do not affect the next holder, with fencing", 3000],
])("%j tolerates responses that take %i ms", async (name, ms) => {
  const transport = delaying(() => ms);
  expect(await failures(transport, name)).toEqual([]);
});

test("the test of a slow response tolerates one that takes seconds", async () => {
  const transport = delaying((_, request) => (request === 1 ? 5000 : 0));
  expect(await failures(transport, "stragglers: a slow answer reduces the lease's remaining time")).toEqual([]);
});

test("the test of tryAcquire tolerates a waiter that finishes before it asks again", async () => {
  const inner = memory();
  const transport: Transport = {
    ...inner,
    async eval(script, keys, args) {
      const reply = await inner.eval(script, keys, args);
      if (script === QUEUE_RELEASE) await new Promise((resolve) => setTimeout(resolve, 1000));
      return reply;
    },
  };

  expect(await failures(transport, "fair: tryAcquire neither joins the queue nor overtakes a waiter")).toEqual([]);
});

test("the test of leaving the queue waits for slow cleanups", async () => {
  const start = Date.now();
  let isDelayed = false;
  const inner = memory();
  const transport: Transport = {
    set: inner.set,
    async eval(script, keys, args) {
      // This is the cleanup of the short wait, which ends after about 400 ms.
      if (!isDelayed && script === QUEUE_RELEASE && Date.now() - start > 350) {
        isDelayed = true;
        await new Promise((resolve) => setTimeout(resolve, 1000));
      }
      return inner.eval(script, keys, args);
    },
  };
  expect(await failures(transport, "fair: a waiter that aborts or times out leaves the queue")).toEqual([]);
  expect(isDelayed).toBe(true);
});

test("a transport that always fails leaves no unhandled rejection", async () => {
  const leaked: unknown[] = [];
  const record = (reason: unknown) => void leaked.push(reason);
  process.on("unhandledRejection", record);
  onTestFinished(() => void process.off("unhandledRejection", record));
  const fail = () => Promise.reject(Object.assign(new Error("unavailable"), { definitive: true }));
  expect((await failures({ set: fail, eval: fail })).length).toBeGreaterThan(100);
  expect(leaked).toEqual([]);
});
