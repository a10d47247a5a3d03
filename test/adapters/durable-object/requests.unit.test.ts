// The requests that a Worker sends to a Durable Object. A waiter's are counted in virtual time.
import { expect, test, vi } from "vitest";
import { durableObject } from "../../../adapters/durable-object.ts";
import { createLocks } from "../../../src/index.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { outcome } from "../../support/outcome.ts";
import { sleep } from "../../support/virtual/faults-and-timing.ts";
import { virtualObject } from "../../support/virtual/object.ts";

const ATTEMPT = "line-acquire/2";
/** A waiter joins the queue, subscribes, and checks what it missed. */
const START = [ATTEMPT, "listen/1", ATTEMPT];

test("a one-minute wait costs only a few requests at any queue position", async () => {
  const { clock, invocation } = virtualObject();
  await clock.runUntilSettled(invocation().locks.acquire("x", { ttl: "30m" }));
  const waiters = [1, 2, 3].map(() => invocation());
  const waits = [];
  for (const { locks } of waiters) {
    waits.push(outcome(locks.acquire("x")));
    await clock.advance(1000);
  }
  await clock.advance(120_000);
  expect(await Promise.all(waits)).toMatchObject(Array(3).fill({ error: { code: "TIMEOUT" } }));
  // Each sends a heartbeat after 30 s, tries once more at the end, and leaves the queue.
  const first = [...START, ATTEMPT, ATTEMPT, "line-release/1"];
  // The others are also notified when they become first.
  const later = [...START, ATTEMPT, ATTEMPT, ATTEMPT, "line-release/1"];
  expect(waiters.map(({ sent }) => sent)).toEqual([first, later, later]);
});

test("a waiter stays idle until it is notified, then sends one request", async () => {
  const { clock, invocation } = virtualObject();
  const lease = await clock.runUntilSettled(invocation().locks.acquire("x", { ttl: "5m" }));
  const { locks, sent } = invocation();
  const waiting = locks.acquire("x");
  await clock.advance(29_000);
  expect(sent).toEqual(START);
  await Promise.all([lease.release(), clock.advance(10)]);
  expect(sent).toEqual([...START, ATTEMPT]);
  expect((await waiting).held).toBe(true);
});

test("with wakeups: false, a waiter polls until it gets the lock", async () => {
  const { clock, invocation } = virtualObject();
  await clock.runUntilSettled(invocation().locks.acquire("x", { ttl: "5s" }));
  const { locks, sent } = invocation({ wakeups: false });

  expect(await clock.runUntilSettled(locks.request("x", () => "ran"))).toBe("ran");
  expect(sent).not.toContain("listen/1");
});

test("callers whose computations all fail stay far below the free plan's 50 subrequests", async () => {
  const { clock, invocation } = virtualObject();
  const callers = Array.from({ length: 50 }, () => invocation());
  const fail = () => sleep(clock, 10).then(() => Promise.reject(new Error("the origin is down")));
  const calls = callers.map(({ locks }) => outcome(singleFlight(locks, "x", { keep: "1m" }, fail)));
  const outcomes = await clock.runUntilSettled(Promise.all(calls));
  expect(outcomes).toMatchObject(Array(50).fill({ error: { message: "the origin is down" } }));
  expect(Math.max(...callers.map(({ sent }) => sent.length))).toBe(12);
});

// Bytes would break a custom binding, and a binary type makes workerd warn on each request.
test("a request is JSON text with a +json content type", async () => {
  const fetch = vi.fn(async () => Response.json(["free", -1, "", "=", 0]));
  const locks = createLocks(durableObject({ idFromName: () => ({}), get: () => ({ fetch }) }));

  await locks.query("x");

  expect(fetch).toHaveBeenCalledWith(expect.any(String), {
    method: "POST",
    headers: { "content-type": "application/vnd.holdfast+json" },
    body: expect.stringContaining('"lock:x"'),
  });
});

test("an alarm wakes no waiter while the lock is still held", async () => {
  const { clock, invocation, state } = virtualObject();
  const holder = await clock.runUntilSettled(invocation().locks.acquire("x", { ttl: "30m" }));
  const { locks, sent } = invocation();
  const wait = locks.request("x", () => {});
  await clock.advance(1000);

  await state.storage.setAlarm(clock.now() + 1000);
  await clock.advance(2000);

  expect(sent).toEqual(START);
  await clock.runUntilSettled(Promise.all([holder.release(), wait]));
});
