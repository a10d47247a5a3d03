import { setImmediate as nextTurn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { virtualLocks } from "../support/virtual/locks.ts";

setFlagsFromString("--expose-gc");
const gc: () => void = runInNewContext("gc");

async function collectGarbage(): Promise<void> {
  await nextTurn();
  gc();
  // Finalizers run in a later turn.
  await nextTurn();
  await nextTurn();
}

test("a lease that was garbage collected is still renewed until maxHold", async () => {
  const { clock, locks, rival } = virtualLocks({ ttl: "9s", maxHold: "1m" });
  const { signal, weakLease } = await locks
    .acquire("x", { renew: true })
    .then((lease) => ({ signal: lease.signal, weakLease: new WeakRef(lease) }));
  await collectGarbage();
  expect(weakLease.deref()).toBeUndefined();

  await clock.advance("59s");
  expect(await rival.tryAcquire("x")).toBeNull();

  await clock.advance("1s");
  expect(signal.reason).toMatchObject({ code: "LOST", reason: "max-hold" });
});
