// The release ignores the history's `repeatable`, and so do its scripts.
import { Redis } from "ioredis";
import { expect, inject, onTestFinished, test, vi } from "vitest";
import type { Locks } from "../../../src/index.ts";
import { virtualObject } from "../../support/virtual/object.ts";
import { released, today } from "./versions.ts";

type Settle = <T>(promise: Promise<T>) => Promise<T>;

async function expectHistoryShared(ours: Locks, theirs: Locks, now: number, settle: Settle, read: () => unknown) {
  const options = { at: new Date(now - (now % 1000)), repeatable: true, owner: "web-1" };
  await expect(settle(today.runScheduled(ours, "x", options, () => Promise.reject(new Error("no"))))).rejects.toThrow(
    "no",
  );
  expect(await read()).toContain("repeatable");

  // Each version's call would replace a result that the scripts did not recognize as a history.
  await settle(released.singleFlight(theirs, "x", { fresh: true, keep: "10s" }, () => "synced"));
  await settle(today.singleFlight(ours, "x", { fresh: true, keep: "10s" }, () => "synced"));

  expect(await settle(released.lastRun(theirs, "x"))).toMatchObject({ owner: "web-1", failedAt: expect.any(Date) });
  expect(await settle(released.runScheduled(theirs, "x", options, vi.fn()))).toBe(true);
  expect(await settle(today.runScheduled(ours, "x", options, vi.fn()))).toBe(false);
}

test("on Redis", async () => {
  const redis = new Redis(inject("redisUrl"));
  const prefix = `${inject("redisPrefix")}${crypto.randomUUID()}:`;
  const findKeys = (kind: string) => redis.keys(`${kind}*${prefix}x`);
  const ours = today.createLocks(today.ioredis(redis, { wakeups: false }), { prefix });
  const theirs = released.createLocks(released.ioredis(redis, { wakeups: false }), { prefix });
  onTestFinished(async () => {
    await today.deleteResult(ours, "x");
    await Promise.all([ours.close(), theirs.close()]);
    redis.disconnect();
  });
  const read = async () => String(await redis.mget(await findKeys("result")));

  await expectHistoryShared(ours, theirs, Date.now(), (promise) => promise, read);
});

test("in a Durable Object of the release", async () => {
  const { clock, connect, entries } = virtualObject(released);
  const ours = today.createLocks(connect({}, today).transport, { clock });
  const theirs = released.createLocks(connect({}, released).transport, { clock });
  const settle: Settle = (promise) => clock.runUntilSettled(promise);

  await expectHistoryShared(ours, theirs, Math.floor(clock.now()), settle, () => JSON.stringify([...entries]));
});
