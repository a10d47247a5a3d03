// A process may exit on the line after `close()`, which must therefore have reported every release that it gave up on.
import { expect, test } from "vitest";
import type { LockEvent } from "../../src/index.ts";
import { DOWN, sleep } from "../support/virtual/faults-and-timing.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { BLACK_HOLE } from "../support/virtual/wire.ts";

const failuresIn = (events: LockEvent[]): LockEvent[] => events.filter(({ type }) => type === "failed");

test("close() reports no failure for a slow release that succeeds", async () => {
  const { clock, locks, network, events } = virtualLocks();
  const lease = await locks.acquire("job");
  lease.signal.addEventListener("abort", () => lease.release());
  network.treat = () => ({ responseDelay: 4000 });

  await clock.runUntilSettled(locks.withOptions({ commandTimeout: "1s" }).close());

  expect(failuresIn(events)).toEqual([]);
  expect(events.at(-1)).toMatchObject({ type: "released" });
});

test.for([
  ["is silent", BLACK_HOLE, /did not respond/],
  ["refuses connections", DOWN, /ECONNREFUSED/],
] as const)("close() reports once, before it resolves, that the backend %s", async ([, treatment, cause]) => {
  const { clock, locks, network, events } = virtualLocks();
  const job = locks.request("job", () => sleep(clock, 2000));
  await clock.advance("1s");
  network.treat = () => treatment;

  const failuresAtExit = await clock.runUntilSettled(locks.close({ grace: "10s" }).then(() => failuresIn(events)));
  await clock.runUntilSettled(job);
  await clock.advance("1m");

  expect(failuresAtExit).toMatchObject([{ during: "release", error: { message: expect.stringMatching(cause) } }]);
  expect(failuresIn(events)).toEqual(failuresAtExit);
});

test("close() names the real cause for a release() that was already being retried", async () => {
  const { clock, locks, network, events } = virtualLocks();
  const lease = await locks.acquire("job");
  network.treat = () => DOWN;
  lease.release().catch(() => {});

  const failuresAtExit = await clock.runUntilSettled(locks.close().then(() => failuresIn(events)));

  expect(failuresAtExit).toMatchObject([{ error: { message: expect.stringContaining("ECONNREFUSED") } }]);
});

test("close() with a shorter timeout leaves a release that has just started its own", async () => {
  const { clock, locks, network } = virtualLocks({ commandTimeout: "1s" });
  const lease = await locks.acquire("job", { commandTimeout: "5s" });
  network.treat = () => ({ responseDelay: 4000 });

  const [hasReleased] = await clock.runUntilSettled(Promise.all([lease.release(), locks.close()]));

  expect(hasReleased).toBe(true);
});
