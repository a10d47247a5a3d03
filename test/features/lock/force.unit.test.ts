import { expect, test } from "vitest";
import { rejection } from "../../support/outcome.ts";
import { lockKeys, virtualLocks } from "../../support/virtual-locks.ts";
import { BLACK_HOLE, LOST_REPLY } from "../../support/wire.ts";

test("forceRelease gives up after one command timeout if the lock keeps changing holders", async () => {
  const { clock, locks, rival, network } = virtualLocks({ commandTimeout: "1s" });
  network.treat = ({ command }) => {
    // The lock gets a new holder between the query and the takeover.
    if (command === "force") void rival.forceRelease("x").then(() => rival.acquire("x"));
    return { arrives: 20, answers: 20 };
  };
  await rival.acquire("x");
  const began = clock.monotonic();
  const error = await clock.runUntilSettled(rejection(locks.forceRelease("x")));
  expect(error).toMatchObject({ code: "TIMEOUT", lockName: "x" });
  expect(clock.monotonic() - began).toBeLessThan(1200);
  await clock.advance(60_000);
  expect(clock.pending.count).toBe(0);
});

test.each([
  ["its release gets no response", "release", LOST_REPLY],
  ["its release does not arrive", "release", BLACK_HOLE],
  ["the takeover is executed but its response is lost", "force", LOST_REPLY],
] as const)("forceRelease leaves no orphaned lock when %s", async (_, command, treatment) => {
  const { clock, locks, rival, network, store } = virtualLocks({ commandTimeout: "1s" });
  await rival.acquire("x", { ttl: "10m" });
  network.treat = (call) => (call.command === command ? treatment : undefined);
  expect(await clock.runUntilSettled(rejection(locks.forceRelease("x")))).toMatchObject({ code: "BACKEND" });
  network.treat = () => undefined;
  await clock.advance(5000);
  expect(lockKeys(store)).toEqual([]);
});

test("the previous holder of a force-released lock is told that forceRelease may be the cause", async () => {
  const { clock, locks, rival } = virtualLocks();
  const lease = await locks.acquire("x");
  await clock.runUntilSettled(rival.forceRelease("x"));
  expect(await clock.runUntilSettled(rejection(lease.extend()))).toMatchObject({
    reason: "taken",
    message: 'Lost lock "x": it was taken by another caller or force-released.',
  });
});
