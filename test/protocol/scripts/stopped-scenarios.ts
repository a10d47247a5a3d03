// Uses of the locks that must work no matter after which write a script is stopped.
import { expect } from "vitest";
import type { Lease, LockEvent, Locks, LocksOptions } from "../../../src/index.ts";
import { MAX_LISTED } from "../../../src/protocol/formats.ts";
import { HOLDERS_PREFIX, RECORD_PREFIX } from "../../../src/protocol/keys.ts";
import { RESERVED } from "../../../src/protocol/token.ts";
import { deleteResult, singleFlight } from "../../../src/single-flight.ts";
import { outcome } from "../../support/outcome.ts";
import { until } from "../../support/until.ts";
import { type Run, SUFFIXES } from "./stopped-run.ts";

export type Scenario = (run: Run) => Promise<void>;

const SHARED = { mode: "shared" } as const;
const HEAVY = { limit: 5, weight: 3 };
const KEEP = { keep: "5m" };
const SEVERAL_NAMES = ["a", "b", "c"];

/** Acquires the lock with `options`, and hands it to a queued caller with `nextOptions`. */
async function handOver(run: Run, options: LocksOptions, nextOptions: LocksOptions): Promise<void> {
  const first = await run.locks({ fair: true, ...options }).acquire("a");
  let isReleasing = false;
  const waiting = run
    .locks({ fair: true, ...nextOptions })
    .acquire("a")
    .then((lease) => ({ lease, isEarly: !isReleasing }));
  await run.untilQueued(1);
  await run.expectHeld(first);

  isReleasing = true;
  expect(await first.release()).toBe(true);
  const { lease: next, isEarly } = await waiting;
  expect(isEarly).toBe(false);
  expect(next.fence).toBeGreaterThan(first.fence);
  await run.expectHeld(next);

  expect(await next.release()).toBe(true);
  await run.expectFree(next.fence);
}

/** Queues one call of each of `waiters` behind `holder`, and checks that they get the lock one at a time after `free`. */
async function serveWaiters(run: Run, holder: Lease, waiters: Locks[], free: () => Promise<unknown>): Promise<void> {
  let lastFence = holder.fence;
  let isInUse = true;
  async function work(lease: Lease): Promise<void> {
    expect(isInUse, "another holder is working").toBe(false);
    expect(lease.fence).toBeGreaterThan(lastFence);
    isInUse = true;
    lastFence = lease.fence;
    await run.expectHeld(lease);
    isInUse = false;
  }
  const calls = Promise.all(waiters.map((locks) => outcome(locks.request("a", work))));
  await run.untilQueued(waiters.length);

  isInUse = false;
  await free();
  for (const { error } of await calls) expect(error).toBeUndefined();
  await run.expectFree(lastFence);
}

async function handOverExpired(run: Run, waiterOptions: LocksOptions[]): Promise<void> {
  const holder = await run.locks({ fair: true }).acquire("a");
  const waiters = waiterOptions.map((options) => run.locks({ fair: true, ...options }));

  // A short TTL could end before the waiters are queued.
  await serveWaiters(run, holder, waiters, () => run.redis.pexpire(`${run.prefix}a`, 1));
}

async function handOverInProcess(run: Run, waiterCount: number): Promise<void> {
  const locks = run.inOneProcess();
  const holder = await locks.acquire("a");

  await serveWaiters(run, holder, Array(waiterCount).fill(locks), () => holder.release());
}

async function extendAndRelease(run: Run, options: LocksOptions): Promise<void> {
  const lease = await run.locks(options).acquire("a");
  await run.expectHeld(lease);

  await lease.extend("1h");
  await run.expectHeld(lease);

  expect(await lease.release()).toBe(true);
  await run.expectFree(options.fence === false ? 0 : lease.fence);
}

async function steal(run: Run, victimOptions: LocksOptions): Promise<void> {
  const events: LockEvent[] = [];
  const victim = await run.locks({ ...victimOptions, onEvent: (event) => void events.push(event) }).acquire("a");
  const thief = await run.locks().acquire("a", { steal: true });
  expect(thief.fence).toBeGreaterThan(victim.fence);
  expect(await victim.release(), "the victim's release").toBe(false);
  expect(events.at(-1)).toMatchObject({ type: "lost", reason: "taken" });
  await run.expectHeld(thief);

  expect(await thief.release()).toBe(true);
  await run.expectFree(thief.fence);
}

const countPermits = (run: Run): Promise<number> =>
  run.redis.zcount(`${HOLDERS_PREFIX}${run.prefix}a`, Date.now(), "+inf");

async function keepForMinHold(run: Run, options: LocksOptions): Promise<void> {
  await run.locks(options).request("a", { minHold: "4m" }, () => {});

  const { held, kept } = await run.locks().query("a");
  expect(held || kept).toBe(true);
  // The lock key alone does not keep a permit.
  if (options.limit) expect(await countPermits(run)).toBe(options.weight ?? 1);
}

/** A single attempt is not repeated, so only its cleanup follows a stop. */
async function tryOnce(run: Run, options: LocksOptions): Promise<void> {
  const { value: lease } = await outcome(run.locks(options).tryAcquire("a"));
  if (lease) expect(await lease.release()).toBe(true);
  await run.expectFree(lease?.fence ?? 0);
}

async function holdSeveralNames(run: Run, locks: Locks): Promise<void> {
  const lease = await locks.acquire(SEVERAL_NAMES);
  for (const name of SEVERAL_NAMES) await run.expectHeld(lease, name);

  expect(await lease.release()).toBe(true);
  for (const name of SEVERAL_NAMES) await run.expectFree(lease.fence, name);
}

async function computeOnce(first: Locks, second: Locks): Promise<void> {
  let computations = 0;
  const compute = () => ++computations;
  const results = await Promise.all([first, second].map((locks) => singleFlight(locks, "a", KEEP, compute)));
  expect(results).toEqual([1, 1]);

  await deleteResult(first, "a");
  await outcome(singleFlight(first, "a", KEEP, () => Promise.reject(new Error("failed"))));
  expect(await singleFlight(second, "a", KEEP, compute)).toBe(2);
}

/** A caller gives up while its request is in transit, and its cleanup overtakes that request. */
export async function arriveAfterCleanup(run: Run): Promise<void> {
  const controller = new AbortController();
  const isCleanedUp = async () => (await run.redis.exists(`${RECORD_PREFIX}${run.prefix}a`)) === 1;
  const executed = run.server.delayNextRequest(async () => {
    controller.abort();
    await until(isCleanedUp, "the token was not released");
  });

  await outcome(run.locks().acquire("a", { signal: controller.signal }));
  await executed;
}

export const SCENARIOS: Record<string, Scenario> = {
  "an exclusive lock": (run) => extendAndRelease(run, {}),
  "a lock without a fencing token": (run) => extendAndRelease(run, { fence: false }),
  "a lock that becomes its own receipt": (run) => tryOnce(run, { ttl: "30s" }),
  "a fair lock that becomes its own receipt": (run) => tryOnce(run, { ttl: "30s", fair: true }),
  "a shared lock": (run) => extendAndRelease(run, SHARED),
  "a single attempt": (run) => tryOnce(run, {}),
  "a single attempt at a shared lock": (run) => tryOnce(run, SHARED),
  "a handover between writers": (run) => handOver(run, {}, {}),
  "a handover from a writer to a reader": (run) => handOver(run, {}, SHARED),
  "a handover from a reader to a writer": (run) => handOver(run, SHARED, {}),
  "a handover between subscribed writers": (run) => handOver(run.withPubSub(), {}, {}),
  "a handover to a subscribed reader": (run) => handOver(run.withPubSub(), {}, SHARED),
  "a handover from a reader to a subscribed writer": (run) => handOver(run.withPubSub(), SHARED, {}),
  "a handover of an expired lock": (run) => handOverExpired(run, [{}, {}]),
  "a handover of an expired lock to a semaphore": (run) => handOverExpired(run, [{ limit: 2 }]),
  "a handover within one process": (run) => handOverInProcess(run, 2),
  "subscribed single-flight calls": (run) => computeOnce(run.withPubSub().locks(), run.locks()),
  "stealing an exclusive lock": (run) => steal(run, {}),
  "stealing a shared lock": (run) => steal(run, SHARED),
  "minHold on an exclusive lock": (run) => keepForMinHold(run, { fair: true }),
  "minHold on a semaphore": (run) => keepForMinHold(run, { limit: 2 }),
  "minHold on several permits": (run) => keepForMinHold(run, HEAVY),
  "a multi-key lock": (run) => holdSeveralNames(run, run.locks()),
  "a multi-key lock that is joined": (run) => holdSeveralNames(run, run.withoutGetMany()),
  "single-flight calls": (run) => computeOnce(run.locks(), run.locks()),
  "fair single-flight calls": (run) => computeOnce(run.locks({ fair: true }), run.locks({ fair: true })),

  async "an extension before Redis 7"(run) {
    run.server.lacksExpireOptions = true;
    await extendAndRelease(run, {});
  },

  async "minHold while Redis is out of memory"(run) {
    await run.locks().request("a", { minHold: "4m" }, () => {
      run.server.isOutOfMemory = true;
    });

    expect(await run.locks().query("a")).toMatchObject({ kept: true });
  },

  async "a release while Redis is out of memory"(run) {
    const lease = await run.locks().acquire("a");

    run.server.isOutOfMemory = true;
    expect(await lease.release()).toBe(true);
    run.server.isOutOfMemory = false;

    await run.expectFree(lease.fence);
  },

  async "the release of an evicted lock while Redis is out of memory"(run) {
    const lease = await run.locks().acquire("a");
    await run.redis.del(`${run.prefix}a`, `${RECORD_PREFIX}${run.prefix}a`);

    run.server.isOutOfMemory = true;
    await lease.release();
    run.server.isOutOfMemory = false;

    await run.expectFree(lease.fence);
  },

  async "a result that Redis rejects"(run) {
    const locks = run.locks();
    await singleFlight(locks, "a", KEEP, () => "old");

    await singleFlight(locks, "a", { ...KEEP, fresh: true }, () => {
      run.server.isOutOfMemory = true;
      return "rejected";
    });
    run.server.isOutOfMemory = false;

    expect(await singleFlight(run.locks(), "a", KEEP, () => "new")).toBe("new");
  },

  async "a request that arrives after its cleanup"(run) {
    await arriveAfterCleanup(run);

    // stopped.test.ts has this limit.
    if (run.server.stops.some(({ line }) => line.includes("'NX'"))) return;
    await run.expectFree(0);
  },

  async "an extension after a failover has lost the confirmation of a reservation"(run) {
    const lease = await run.locks().acquire("a");
    const key = `${run.prefix}a`;
    await run.redis.set(key, RESERVED + (await run.redis.get(key)), "KEEPTTL");

    await lease.extend("1h");
    await run.expectHeld(lease);
    expect(await lease.release()).toBe(true);
  },

  async "the release of a permit after a failover has lost the confirmation of its reservation"(run) {
    const lease = await run.locks(HEAVY).acquire("a");
    await run.redis.set(`${run.prefix}a`, RESERVED + lease.token, "KEEPTTL");
    await run.redis.del(`${HOLDERS_PREFIX}${run.prefix}a`);

    expect(await lease.release()).toBe(true);
    await run.expectFree(lease.fence);
  },

  async "a full semaphore"(run) {
    const permit = () => run.locks({ limit: 2, fair: true }).acquire("a");
    const [first, second] = [await permit(), await permit()];
    let holders = 2;
    const waiting = permit().then((lease) => ({ lease, holders: ++holders }));
    await run.untilQueued(1);

    holders--;
    expect(await first.release()).toBe(true);
    const third = await waiting;
    expect(third.holders).toBe(2);
    await run.expectHeld(second);
    await run.expectHeld(third.lease);

    await second.release();
    await third.lease.release();
    await run.expectFree(third.lease.fence);
  },

  async "several permits that pass to a waiter beside another holder"(run) {
    const light = await run.locks({ limit: 5 }).acquire("a");
    const first = await run.locks(HEAVY).acquire("a");
    const waiting = run.locks({ ...HEAVY, fair: true }).acquire("a");
    await run.untilQueued(1);
    await first.extend("1h");
    expect(await countPermits(run)).toBe(4);

    expect(await first.release()).toBe(true);
    const second = await waiting;
    expect(await countPermits(run)).toBe(4);
    await run.expectHeld(second);

    await second.release();
    expect(await countPermits(run)).toBe(1);
    await light.release();
    await run.expectFree(light.fence);
  },

  async "a waiter that gives up while it confirms a shared lock"(run) {
    const holder = await run.locks({ fair: true }).acquire("a");
    const controller = new AbortController();
    const waiting = outcome(run.locks({ ...HEAVY, fair: true }).acquire("a", { signal: controller.signal }));
    await run.untilQueued(1);

    // Only its cleanup follows the stop.
    run.server.onStop = async () => controller.abort();
    await holder.release();
    await (await waiting).value?.release();
    await run.expectFree(holder.fence);
  },

  async "a waiter that gives up"(run) {
    const holder = await run.locks({ fair: true }).acquire("a");
    const controller = new AbortController();
    const waiting = outcome(run.locks({ fair: true }).acquire("a", { signal: controller.signal }));
    await run.untilQueued(1);

    controller.abort();
    await waiting;
    await run.expectHeld(holder);
    await holder.release();
    await run.expectFree(holder.fence);
  },

  async "forceRelease by fencing token"(run) {
    const victim = await run.locks().acquire("a");

    expect(await run.locks().forceRelease("a", { fence: victim.fence })).toBe(true);
    expect(await victim.release(), "the victim's release").toBe(false);
    await run.expectFree(victim.fence);
  },

  async "forceRelease of a permit"(run) {
    const victim = await run.locks({ limit: 2, owner: "stuck" }).acquire("a");

    expect(await run.locks().forceRelease("a", { owner: "stuck" })).toBe(true);
    expect(await victim.release(), "the victim's release").toBe(false);
    await run.expectFree(victim.fence);
  },

  async "a single attempt at a multi-key lock"(run) {
    const { value: lease } = await outcome(run.locks().tryAcquire(SEVERAL_NAMES));
    if (lease) expect(await lease.release()).toBe(true);

    for (const name of SEVERAL_NAMES) await run.expectFree(lease?.fence ?? 0, name);
  },

  async "a quorum"(run) {
    const [locks, rival] = [run.onQuorum(), run.onQuorum()];
    const lease = await locks.acquire("a");
    const keys = SUFFIXES.map((suffix) => `${run.prefix}a${suffix}`);
    const repair = () =>
      until(async () => {
        await lease.extend();
        return (await run.redis.exists(keys)) === keys.length;
      }, "the lock was not restored on every server");

    await repair();
    await run.redis.del(keys[0] as string);
    await repair();
    expect(await outcome(rival.tryAcquire("a"))).not.toMatchObject({ value: { held: true } });

    expect(await lease.release()).toBe(true);
    await run.expectFree(lease.fence, "a", rival);
  },

  async "a single-flight call on a quorum"(run) {
    const locks = run.onQuorum();

    expect(await singleFlight(locks, "a", KEEP, () => "first")).toBe("first");
    await run.expectFree(0, "a", locks);
  },

  async "verify after an extension of a shared lock has failed"(run) {
    const lease = await run.locks(SHARED).acquire("a");
    run.server.failsAfterStop = run.server.stops.length === 0;
    await outcome(lease.extend("1h"));
    run.server.failsAfterStop = false;

    expect(await lease.verify()).toBe(true);
    await run.expectHeld(lease);

    // Unlike the lease whose extension failed, a restored one adopts whatever expiry it reads.
    const restored = run.locks(SHARED).restore(lease.handOver());
    expect(await restored.verify()).toBe(true);
    await run.expectHeld(restored);
  },
};

/** This scenario has too many writes to stop after each of them. */
export async function replaceManyLostHolders(run: Run): Promise<void> {
  const key = `${HOLDERS_PREFIX}${run.prefix}a`;
  const expiry = Date.now() + 300_000;
  const holders = Array.from({ length: MAX_LISTED + 1 }, (_, index) => [expiry, `t${index}:*`]);
  await run.redis.zadd(key, ...holders.flat());
  await run.redis.pexpireat(key, expiry);

  await extendAndRelease(run, SHARED);
}
