// What a stopped script leaves behind until it is repeated, or if it never is. See "Stopped scripts" in
// docs/internals/protocol.md.
import { Redis } from "ioredis";
import { afterAll, expect, inject, test } from "vitest";
import type { LocksOptions } from "../../../../src/index.ts";
import { HOLDERS_PREFIX, QUEUE_PREFIX } from "../../../../src/protocol/keys.ts";
import { failsWith, outcome } from "../../../support/outcome.ts";
import { Run } from "./stopped-run.ts";
import { arriveAfterCleanup } from "./stopped-scenarios.ts";

const redis = new Redis(inject("redisUrl"));
afterAll(() => redis.disconnect());

const NO_TTL = -1;
const SHARED = { mode: "shared" } as const;

/** A new waiter tries to set the TTL, adds its address, removes expired addresses and adds its entry. */
const WRITES_TO_ADDRESS = 2;
const WRITES_TO_ENTRY = 4;
/** A shared lock's first grant writes the record and adds its holder. */
const WRITES_TO_HOLDER = 2;
/** The cleanup writes the record, and the late request then writes the lock key. */
const WRITES_TO_LATE_LOCK = 2;

const ttlOf = (run: Run, auxiliary: string): Promise<number> => redis.pttl(`${auxiliary}${run.prefix}a`);

/** Stops a caller's first request, and lets neither a repeat nor a cleanup through. */
async function stopWithoutRepeat(run: Run, writes: number, options: LocksOptions): Promise<void> {
  const locks = run.locks(options);
  await run.server.stopAfter(writes);
  run.server.failsAfterStop = true;

  await failsWith("BACKEND", locks.acquire("a"));
  await locks.close();
  run.server.failsAfterStop = false;
}

async function leaveQueueWithoutTtl(run: Run): Promise<void> {
  await run.locks().request("a", () => stopWithoutRepeat(run, WRITES_TO_ADDRESS, { fair: true }));
}

test("a reader does not overtake a writer whose wait queue has no TTL", async () => {
  await using run = new Run(redis);
  await run.locks(SHARED).acquire("a");
  await stopWithoutRepeat(run, WRITES_TO_ENTRY, { fair: true });
  expect(await ttlOf(run, QUEUE_PREFIX)).toBe(NO_TTL);

  expect(await run.locks(SHARED).tryAcquire("a")).toBeFalsy();
});

test("a wait queue stays without a TTL while the lock is uncontended", async () => {
  await using run = new Run(redis);
  await leaveQueueWithoutTtl(run);

  for (const options of [{}, { fair: true }, SHARED]) await run.locks(options).request("a", () => {});

  expect(await ttlOf(run, QUEUE_PREFIX)).toBe(NO_TTL);
});

test("a wait queue gets its missing TTL when the next caller is queued", async () => {
  await using run = new Run(redis);
  await leaveQueueWithoutTtl(run);
  const holder = await run.locks().acquire("a");

  const waiting = outcome(run.locks({ fair: true }).request("a", () => {}));
  await run.untilQueued(1);
  expect(await ttlOf(run, QUEUE_PREFIX)).toBeGreaterThan(0);

  await holder.release();
  await waiting;
});

test("a set of holders stays without a TTL until the lock is next shared", async () => {
  await using run = new Run(redis);
  await stopWithoutRepeat(run, WRITES_TO_HOLDER, SHARED);

  await run.locks().request("a", () => {});
  expect(await ttlOf(run, HOLDERS_PREFIX)).toBe(NO_TTL);

  await run.locks(SHARED).request("a", () => {});
  expect(await ttlOf(run, HOLDERS_PREFIX)).toBeGreaterThan(0);
});

test("a request that is stopped after its own cleanup leaves the lock held until its TTL ends", async () => {
  await using run = new Run(redis);
  await run.server.stopAfter(WRITES_TO_LATE_LOCK);

  await arriveAfterCleanup(run);

  expect(await run.locks().tryAcquire("a")).toBeFalsy();
  expect(await redis.pttl(`${run.prefix}a`)).toBeGreaterThan(0);
});
