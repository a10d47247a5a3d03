import { Redis } from "ioredis";
import { afterAll, describe, expect, inject, onTestFinished, test } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, isLockError, type LocksOptions, type Transport } from "../../../src/index.ts";
import * as formats from "../../../src/protocol/formats.ts";
import { AUXILIARY_PREFIXES, flightChannelOf } from "../../../src/protocol/keys.ts";
import { KEPT, RESERVED } from "../../../src/protocol/token.ts";
import { quorum } from "../../../src/quorum.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import {
  FENCE,
  FURTHER_PERMITS,
  HOLDERS,
  LONGEST_PLACE,
  PLACES,
  QUEUE,
  RECORD,
  RECORDED,
  RESULT,
  SHARED,
  SHARED_BEFORE,
  SHARED_KEPT,
  SHARING,
  TAKEN,
  WEIGHTED,
} from "./keys.ts";

// These tests use real time, because the server's clock decides when a key expires. None of them asserts on latency.
const redis = new Redis(inject("redisUrl"));
const prefix = `${inject("redisPrefix")}keys:`;
afterAll(() => redis.disconnect());

const store = memory();
const places: [string, Transport][] = [
  ["Redis", { ...ioredis(redis), set: (key, value, { px }) => redis.set(key, value, "PX", px, "NX") }],
  ["memory", store],
];
let count = 0;
const name = () => `name-${++count}`;

describe.each(places)("keys that released versions left in %s", (_, transport) => {
  const locksWith = (options: LocksOptions = {}) => createLocks(transport, { prefix, wait: "1m", ...options });
  const locks = locksWith();
  const queued = locksWith({ fair: true });

  async function write(lock: string, keys: Record<string, string>, px = 60_000): Promise<void> {
    for (const [before, value] of Object.entries(keys)) {
      // The lock key expires before the auxiliary keys.
      const written = await transport.set(before + prefix + lock, value, { nx: true, px: before ? 60_000 : px });
      expect(written).toBe("OK");
    }
  }

  test.concurrent.each(Object.entries(TAKEN))("%s: the lock cannot be acquired before it expires", async (_, state) => {
    const lock = name();
    await write(lock, state.keys);
    for (const others of [locks, queued]) expect(await others.tryAcquire(lock)).toBeNull();
    expect(await locks.request(lock, { ifAvailable: true, fence: false }, (none) => none)).toBeNull();

    const snapshot = await locks.query(lock);
    expect(snapshot).toMatchObject({ name: lock, held: !state.kept, kept: !!state.kept });
    expect(Math.ceil(snapshot.remaining / 60_000)).toBe(1);
    if (state.lease) expect(snapshot.holders).toMatchObject([{ owner: state.owner, fence: state.lease.fence }]);
    const listed = [];
    for await (const each of locks.list()) listed.push(each.name);
    expect(listed).toContain(lock);
    expect(listed.filter((each) => !/^name-\d+$/.test(each))).toEqual([]);
  });

  test.concurrent.each(Object.entries(TAKEN))(
    "%s: waiters acquire the lock after it expires, with larger fencing tokens",
    async (_, state) => {
      const lock = name();
      await write(lock, state.keys, 300);
      const fences = await Promise.all([locks, queued].map((others) => others.request(lock, ({ fence }) => fence)));
      if (state.keys[RECORD]) expect(Math.min(...fences)).toBeGreaterThan(FENCE);
    },
  );

  const leases = Object.entries(TAKEN).filter(([, { lease }]) => lease);
  test.concurrent.each(leases)(
    "%s: only its own lease can verify, extend and release the lock",
    async (_, { keys, lease, owner }) => {
      const lock = name();
      await write(lock, keys);
      const stranger = locks.restore({ name: lock, token: "tAAAAAAAAAAAAAAAAAAAAAA", ttl: 30_000 });
      expect(await stranger.verify()).toBe(false);
      expect(await stranger.release()).toBe(false);
      const restored = locks.restore({ name: lock, ttl: 90_000, ...(lease as { token: string }) });
      expect(restored.owner).toBe(owner);
      expect(await restored.verify()).toBe(true);
      await restored.extend("2m");
      expect(Math.ceil((await locks.query(lock)).remaining / 60_000)).toBe(2);
      expect(await restored.release()).toBe(true);
      expect(await locks.tryAcquire(lock)).not.toBeNull();
    },
  );

  test.concurrent.each(Object.entries(TAKEN))("%s: forceRelease frees the lock", async (_, { keys, lease }) => {
    const lock = name();
    await write(lock, keys);
    const restored = lease && locks.restore({ name: lock, ttl: 30_000, ...lease });
    expect(await restored?.verify()).toBe(lease && true);
    expect(await locks.forceRelease(lock)).toBe(true);
    const lost = await restored?.extend().catch((error: unknown) => isLockError(error, "LOST") && error.reason);
    expect(lost).toBe(lease && "taken");
    expect(await locks.tryAcquire(lock)).not.toBeNull();
  });

  test.concurrent("fencing tokens continue from a stored record, and a force-released token stays revoked", async () => {
    const lock = name();
    await write(lock, { [RECORD]: RECORDED });
    const forced = locks.restore({ name: lock, token: "tOgfupilgO1UbYJUFxzI7DO", ttl: 30_000 });
    expect(await forced.release()).toBe(false);
    const first = await locks.acquire(lock);
    expect(first.fence).toBeGreaterThan(FENCE);
    expect(await first.release()).toBe(true);
    expect((await queued.acquire(lock)).fence).toBeGreaterThan(first.fence);
  });

  test.concurrent("a stored single-flight result is reused, but an earlier failure is not", async () => {
    const [made, failed] = [name(), name()];
    await write(made, { [RECORD]: `${FENCE}+twAusfujmev658oV6y9MA3q`, [RESULT]: `${FENCE} ={"made":1}` });
    await write(failed, { [RECORD]: `${FENCE}+tQTZjI8iwzINZtnG3wgDzDa`, [RESULT]: `${FENCE} !` });
    const fly = (lock: string) => singleFlight(locks, lock, { keep: "1m" }, () => ({ made: 2 }));
    expect([await fly(made), await fly(failed)]).toEqual([{ made: 1 }, { made: 2 }]);
  });
});

/** Writes a wait queue in the released format: the entries in order of arrival, then their expiry times. */
async function stand(lock: string, lasting: number): Promise<void> {
  const [seconds, micros] = await redis.time();
  const until = Number(seconds) * 1000 + Math.floor(Number(micros) / 1000) + lasting;
  const listening = "holdfast:wJ7qx59i/dIZzMusCLrK";
  const polling = "tXJsZ31lcSFKz1bfz1ogRxb";
  await redis.zadd(QUEUE + prefix + lock, 1, `${listening} ttiX7780v98jyyrWyla73Ja w1`, 2, `${polling} ${polling}`);
  await redis.zadd(QUEUE + prefix + lock, until, listening, until, polling);
  await redis.pexpire(QUEUE + prefix + lock, 60_000);
}

test.concurrent("a new waiter queues behind the stored entries until they expire", async () => {
  const queued = createLocks(ioredis(redis), { prefix, fair: true, wait: "1m" });
  const lock = name();
  await stand(lock, LONGEST_PLACE);
  expect(await queued.query(lock)).toMatchObject({ held: false, waiting: 2 });
  expect(await queued.tryAcquire(lock)).toBeNull();
  // The lock was handed to a stored waiter. Simulate the crash of that waiter and of the rest of the queue.
  expect((await redis.get(prefix + lock))?.[0]).toBe("?");
  await redis.del(prefix + lock);
  await stand(lock, -1);
  expect(await (await queued.acquire(lock)).release()).toBe(true);

  const left = name();
  await stand(left, -1);
  expect(await (await createLocks(ioredis(redis), { prefix, wait: "1m" }).acquire(left)).release()).toBe(true);
});

test.concurrent("a quorum lock is held if a majority of servers has the key, but not if only one does", async () => {
  const [held, rest] = [name(), name()];
  const servers = [1, 2, 3].map(() => memory());
  const value = "t0rcTwNsk0xVkJha33RdBwH";
  for (const [index, server] of servers.entries()) {
    const fence = FENCE + (index === 0 ? 5 : 0);
    await server.set(`${RECORD}${prefix}${held}`, `${fence}+${value}`, { nx: true, px: 60_000 });
    if (index > 0) await server.set(prefix + held, value, { nx: true, px: 60_000 });
  }
  await servers[0]?.set(prefix + rest, value, { nx: true, px: 60_000 });
  const locks = createLocks(quorum(servers), { prefix, wait: "1m" });
  expect(await locks.tryAcquire(held)).toBeNull();
  expect(await locks.query(held)).toMatchObject({ held: true, holders: [{ fence: FENCE }] });
  expect(await locks.restore({ name: held, token: value, fence: FENCE, ttl: 30_000 }).release()).toBe(true);
  expect((await locks.acquire(held)).fence).toBeGreaterThan(FENCE);
  expect(await (await locks.acquire(rest)).release()).toBe(true);
});

/** Writes a sorted set whose scores are times on the server's clock. `times` are offsets from now. */
async function writeTimes(key: string, times: Record<string, number>): Promise<void> {
  const [seconds, micros] = await redis.time();
  const now = Number(seconds) * 1000 + Math.floor(Number(micros) / 1000);
  await redis.zadd(key, ...Object.entries(times).flatMap(([member, time]) => [`${now + time}`, member]));
  await redis.pexpire(key, 90_000);
}

describe("a shared lock held by callers of ab04b0e", () => {
  const locks = createLocks(ioredis(redis), { prefix, wait: "1m" });
  const queued = locks.withOptions({ fair: true });

  async function share(times: Record<string, number>, px = 60_000): Promise<string> {
    const lock = name();
    for (const [before, value] of Object.entries(SHARED))
      await redis.set(before + prefix + lock, value, "PX", before ? 60_000 : px);
    await writeTimes(HOLDERS + prefix + lock, times);
    return lock;
  }
  const restore = (lock: string, tokens: Record<string, number>) =>
    Object.keys(tokens).map((token) => locks.restore({ name: lock, token, fence: FENCE, ttl: 30_000 }));

  test.concurrent("admits other shared callers up to their limits, but no exclusive caller", async () => {
    const lock = await share({ ...SHARING, ...SHARED_KEPT, ...SHARED_BEFORE });
    for (const others of [locks, queued]) {
      expect(await others.tryAcquire(lock)).toBeNull();
      expect(await others.tryAcquire(lock, { fence: false })).toBeNull();
      expect(await others.tryAcquire(lock, { limit: 4 })).toBeNull();
    }
    const snapshot = await locks.query(lock);
    expect(snapshot).toMatchObject({ held: true, kept: false });
    const holders = snapshot.holders.map(({ owner, fence, mode }) => ({ owner, fence, mode }));
    expect(holders).toEqual(["r1", "r2", "l3"].map((owner) => ({ owner, fence: FENCE, mode: "shared" })));
    const listed = [];
    for await (const each of locks.list()) listed.push(each.name);
    expect(listed).toContain(lock);

    const fifth = await locks.tryAcquire(lock, { limit: 5 });
    expect(fifth?.fence).toBe(FENCE);
    expect(await locks.tryAcquire(lock, { limit: 5 })).toBeNull();
    expect((await locks.tryAcquire(lock, { mode: "shared" }))?.fence).toBe(FENCE);
    expect(await fifth?.release()).toBe(true);
  });

  test.concurrent("only its own lease can verify, extend and release each permit, and `minHold` keeps a permit in use", async () => {
    const lock = await share({ ...SHARING, ...SHARED_KEPT, ...SHARED_BEFORE });
    for (const lease of restore(lock, SHARED_BEFORE)) {
      expect(await lease.verify()).toBe(false);
      expect(await lease.release()).toBe(false);
    }
    const leases = restore(lock, SHARING);
    for (const [index, lease] of leases.entries()) {
      expect(await lease.verify()).toBe(true);
      await lease.extend("2m");
      expect(Math.ceil((await locks.query(lock)).remaining / 60_000)).toBe(2);
      expect(await lease.release()).toBe(true);
      expect((await locks.query(lock)).holders).toHaveLength(leases.length - index - 1);
    }
    expect(await locks.query(lock)).toMatchObject({ held: false, kept: true });
    expect(await locks.tryAcquire(lock)).toBeNull();
  });

  test.concurrent("the permits of a weighted holder count, and end with its lease", async () => {
    const lock = await share({ ...WEIGHTED, ...FURTHER_PERMITS });
    expect((await locks.query(lock)).holders).toMatchObject([{ owner: "heavy", weight: 3 }, { mode: "shared" }]);
    expect(await locks.tryAcquire(lock, { limit: 4 })).toBeNull();

    for (const lease of restore(lock, WEIGHTED)) expect(await lease.release()).toBe(true);

    expect(await locks.query(lock)).toMatchObject({ held: false, kept: false });
  });

  test.concurrent("forceRelease revokes every holder", async () => {
    const lock = await share(SHARING);
    const leases = restore(lock, SHARING);
    expect(await Promise.all(leases.map((lease) => lease.verify()))).toEqual([true, true, true]);
    expect(await locks.forceRelease(lock)).toBe(true);
    expect((await locks.acquire(lock, { limit: 3 })).fence).toBeGreaterThan(FENCE);
    for (const lease of leases)
      expect(await lease.extend().catch((error: unknown) => isLockError(error, "LOST") && error.reason)).toBe("taken");
    expect((await locks.query(lock)).holders).toHaveLength(1);
  });

  test.concurrent("waiters acquire it once every holder has expired", async () => {
    const lock = await share(Object.fromEntries(Object.keys(SHARING).map((token) => [token, 300])), 300);
    const fences = await Promise.all([locks, queued].map((others) => others.request(lock, ({ fence }) => fence)));
    expect(Math.min(...fences)).toBeGreaterThan(FENCE);
  });
});

test.concurrent.each(Object.entries(PLACES))("a waiter of ab04b0e %s", async (_, { who, token, lapses, isNext }) => {
  const locks = createLocks(ioredis(redis), { prefix });
  const lock = name();
  const lease = await locks.acquire(lock);
  await redis.zadd(QUEUE + prefix + lock, 1, `${who} ${token}`);
  await writeTimes(QUEUE + prefix + lock, { [who]: lapses });
  expect(await lease.release()).toBe(true);
  expect(await redis.get(prefix + lock)).toBe(isNext ? `?${token}` : null);
  expect((await locks.query(lock)).waiting).toBeUndefined();
});

// The Lua scripts and their JavaScript ports share these values, so comparing the two cannot notice a change to them.

test("the stored formats are those that released versions read", () => {
  expect({ ...formats }).toEqual({
    FENCE_LENGTH: 16,
    RECORD_ITEM_LENGTH: 24,
    FULL_RECORD_LENGTH: 192,
    OLDER_ITEMS_LENGTH: 168,
    LAST_GRANT: "+",
    SPENT: ".",
    FORCED_OUT: "!",
    RELEASED: ",",
    RECEIPT_ID_LENGTH: 8,
    RECEIPT_TTL: 30_000,
    RECEIPT_ITEM_LENGTH: 21,
    FULL_RECEIPTS_LENGTH: 672,
    QUEUE_EPOCH: 1_700_000_000_000,
    MAX_ENTRY_SCORE: 1_000_000_000_000,
    ENTRY_TTL: 3000,
    MAX_ENTRY_TTL: 11_000,
    IMPOSSIBLE_ENTRY_TTL: 12_000,
    QUEUE_TTL: 60_000,
    MAX_SKIPPED: 200,
    TOMBSTONE_TTL: 20_000,
    UNCONFIRMED_FRACTION: 0.5,
    LOST_FRACTION: 0.25,
    MAX_ADMITTED: 64,
    MAX_LISTED: 1000,
    FLIGHT_CHANNEL: "holdfast:flight.",
    FLIGHT_ENDED: "ended",
    FLIGHT_STORED: "stored",
    HASH_BASE: 257,
    HASH_MODULUS: 2 ** 31 - 1,
  });
  expect({ KEPT, RESERVED }).toEqual({ KEPT: ".", RESERVED: "?" });
  expect(AUXILIARY_PREFIXES).toEqual(["fence.7t5:", "queue.b0v5:", "result.qdb:", "shared.nla:"]);
  expect(flightChannelOf("ab")).toBe(`holdfast:flight.${97 * 257 + 98}`);
});

test.each([undefined, false])("Redis stores a fencing token and the last eight token ids; fair: %s", async (fair) => {
  const redis = new Redis(inject("redisUrl"));
  const prefix = `${inject("redisPrefix")}formats ${fair}:`;
  const record = `fence.7t5:${prefix}a`;
  onTestFinished(() => redis.del(record).then(() => redis.disconnect()));
  await using locks = createLocks(ioredis(redis), { prefix, fair });
  const ids: string[] = [];
  let fence = 0;
  for (let turn = 0; turn < 10; turn++)
    await locks.request("a", (lease) => {
      ids.unshift(lease.token.slice(0, 23));
      fence = lease.fence;
    });
  expect(await redis.get(record)).toBe(`${fence}+${ids.slice(0, 8).join(".")}`);
});

test("Redis skips a queue entry that expires in 12 s or more, because its clock must have been set back", async () => {
  const redis = new Redis(inject("redisUrl"));
  const prefix = `${inject("redisPrefix")}formats:`;
  const keys = ["", "fence.7t5:", "queue.b0v5:"].map((auxiliary) => `${auxiliary}${prefix}a`) as [
    string,
    string,
    string,
  ];
  onTestFinished(() => redis.del(keys).then(() => redis.disconnect()));
  await using locks = createLocks(ioredis(redis), { prefix, fair: true });
  const lease = await locks.acquire("a");
  const [skipped, next] = ["x", "y"].map((letter) => `t${letter.repeat(22)}:`);
  const now = Number((await redis.time())[0]) * 1000;
  await redis.zadd(keys[2], 1, `far ${skipped}`, 2, `near ${next}`, now + 60_000, "far", now + 11_000, "near");
  await lease.release();
  expect(await redis.get(keys[0])).toBe(`?${next}`);
});
