// A caller that acquires one lock again and again leaves it free for only a round trip, which polls rarely hit.
import { expect, test } from "vitest";
import { type AcquireOptions, createLocks, type LocksOptions, type Transport } from "../../src/index.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { failsWith } from "../support/outcome.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { virtualQuorum } from "../support/virtual/quorum.ts";

const HINT = 'give that loop "fair: true"';

const withoutPubSub = (store: Transport): Transport => ({ set: store.set, eval: store.eval });

async function waitBehindLoop(options: LocksOptions): Promise<string> {
  const { clock, locks, rival } = virtualLocks(options);
  let isOver = false;
  async function loop(): Promise<void> {
    while (!isOver) await locks.request("a", () => sleep(clock, 300));
  }
  const looping = loop();
  await clock.advance(100);

  const result = await clock.runUntilSettled(rival.request("a", () => "ran").catch(String));
  isOver = true;
  await clock.runUntilSettled(looping);
  return result;
}

test("a polling caller that times out behind a loop is told the cure", async () => {
  expect(await waitBehindLoop({})).toContain(HINT);
});

test("a polling caller gets its turn from a fair loop", async () => {
  expect(await waitBehindLoop({ fair: true })).toBe("ran");
});

test.for<[string, (store: Transport) => Transport, AcquireOptions]>([
  ["with pub/sub", (store) => store, {}],
  ["of a semaphore", withoutPubSub, { limit: 2 }],
  ["with a short wait", withoutPubSub, { wait: 500 }],
])("a caller %s gets no hint about loops", async ([, connect, options]) => {
  const { clock, store, rival } = virtualLocks();
  await rival.acquire("a");

  const { message } = await clock.runUntilSettled(
    failsWith("TIMEOUT", createLocks(connect(store), { clock }).acquire("a", options)),
  );

  expect(message).not.toContain(HINT);
});

test("a caller of a quorum gets no hint about loops", async () => {
  const { clock, locks, rival } = virtualQuorum();
  await clock.runUntilSettled(rival.acquire("a"));

  const { message } = await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire("a")));

  expect(message).not.toContain(HINT);
});

test("singleFlight, which does not support fair, gets no hint about loops", async () => {
  const { clock, locks, rival } = virtualLocks();
  await rival.acquire("a");

  const { message } = await clock.runUntilSettled(
    failsWith(
      "TIMEOUT",
      singleFlight(locks, "a", { keep: "1m" }, () => 1),
    ),
  );

  expect(message).not.toContain(HINT);
});
