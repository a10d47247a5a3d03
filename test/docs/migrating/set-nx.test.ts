/** Runs docs/migrating/index.md alongside a hand-written lock, on a real Redis. */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import { expect, inject, onTestFinished, test } from "vitest";
import { clientOptions, ioredis } from "../../../adapters/ioredis.ts";
import { createLocks, type Locks, type LocksOptions, type Transport } from "../../../src/index.ts";
import { AsyncFunction, sampleBody } from "../../support/docs/samples.ts";
import { SET_NX_PAGE } from "./ports/page.ts";

/** Both kinds of instance, under a prefix of their own. The old code's key is `oldKey`. */
async function startInstances(oldKey: string) {
  const testPrefix = `${inject("redisPrefix")}${randomUUID()}:`;
  const oldClient = new Redis(inject("redisUrl"), { keyPrefix: testPrefix });
  const lockClient = new Redis(inject("redisUrl"), clientOptions);

  const createWithPrefix = (transport: Transport, { prefix }: LocksOptions) =>
    createLocks(transport, { prefix: testPrefix + prefix });
  const setUp = new AsyncFunction(
    "createLocks",
    "ioredis",
    "redis",
    `${sampleBody(SET_NX_PAGE, "createLocks(")} return locks;`,
  );
  const locks: Locks = await setUp(createWithPrefix, ioredis, lockClient);

  const releaseOldLock = () => oldClient.del(oldKey);
  onTestFinished(async () => {
    await Promise.all([locks.close(), releaseOldLock()]);
    for (const client of [oldClient, lockClient]) client.disconnect();
  });
  return { locks, releaseOldLock, acquireOldLock: () => oldClient.set(oldKey, randomUUID(), "EX", 1800, "NX") };
}

async function checkKey(oldKey: string): Promise<void> {
  const { locks, acquireOldLock } = await startInstances(oldKey);

  await new AsyncFunction("locks", "acquireOldLock", sampleBody(SET_NX_PAGE, "acquireOldLock"))(locks, acquireOldLock);
}

test("the check of the key passes if the keys match", async () => {
  await expect(checkKey("lock:cache")).resolves.toBeUndefined();
});

test("the check of the key notices a keyPrefix of the old client", async () => {
  await expect(checkKey("app:lock:cache")).rejects.toThrow("different keys");
});

test("in the first deploy, waiting callers never overlap with old ones, and both kinds get the lock", async () => {
  const { locks, acquireOldLock, releaseOldLock } = await startInstances("lock:cache");
  let running = 0;
  let mostAtOnce = 0;
  async function rebuildCache(): Promise<void> {
    mostAtOnce = Math.max(mostAtOnce, ++running);
    await sleep(10);
    running--;
  }

  async function runOldCaller(): Promise<void> {
    while (!(await acquireOldLock())) await sleep(10);
    await rebuildCache();
    await releaseOldLock();
  }

  const runNewCaller = () => locks.request("cache", { wait: "2m" }, rebuildCache);

  await Promise.all(Array.from({ length: 10 }, () => [runOldCaller(), runNewCaller()]).flat());

  expect(mostAtOnce).toBe(1);
});
