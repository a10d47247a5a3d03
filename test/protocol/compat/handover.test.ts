/**
 * A waiter of ab04b0e starts its work as soon as a message says that it has the lock, and confirms with Redis later. So
 * when a later version hands it a lock, that version must publish `<id> <fence>` with a new highest fencing token, and
 * must keep the lock key alive at least until the waiter's queue entry expires.
 */
import { Redis } from "ioredis";
import { afterAll, expect, inject, test } from "vitest";
import type { Lease, Transport } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing/virtual-clock.ts";
import { until } from "../../support/until.ts";
import { FENCE, LONGEST_PLACE, QUEUE, RECORD } from "./keys.ts";
import { RELEASED, today, type Version } from "./versions.ts";

const redis = new Redis(inject("redisUrl"));
const prefix = `${inject("redisPrefix")}hand-over:`;
afterAll(() => redis.disconnect());

const ab04b0e = RELEASED.ab04b0e as Version;
const options = { prefix, wait: "1m", ttl: "1m" };
const now = today.createLocks(today.ioredis(redis), options);

/** Wraps a transport to record the messages that it receives and count its requests. */
function observed(transport: Transport) {
  const process = { messages: [] as string[], requests: 0, isListening: false };
  const listen: NonNullable<Transport["wakeups"]>["listen"] = async (channel, onMessage) => {
    const end = await transport.wakeups?.listen(channel, (message) => {
      process.messages.push(message);
      onMessage(message);
    });
    process.isListening = true;
    return () => end?.();
  };
  const run: Transport["eval"] = (...args) => {
    process.requests++;
    return transport.eval(...args);
  };
  return Object.assign(process, { transport: { ...transport, eval: run, wakeups: { listen } } });
}

/** Holds a lock until `finish` is called. */
function working(begin: (work: (lease: Lease) => Promise<string>) => Promise<string>) {
  let end = () => {};
  const ended = new Promise<string>((resolve) => {
    end = () => resolve("done");
  });
  let work: Promise<string> | undefined;
  const lease = new Promise<Lease>((resolve, reject) => {
    work = begin((granted) => {
      resolve(granted);
      return ended;
    });
    work.catch(reject);
  });
  // Avoids an unhandled rejection. A test that awaits the lease still gets the error.
  lease.catch(() => {});
  const finish = async () => {
    end();
    return work;
  };
  return { lease, finish };
}

/** Returns the lock's value and its expiry on the server's clock. */
async function stored(name: string): Promise<{ value: string | null; time: number; expires: number }> {
  const replies = await redis.multi().time().pttl(`${prefix}${name}`).get(`${prefix}${name}`).exec();
  const [clock, left, value] = (replies ?? []).map(([, reply]) => reply) as [[number, number], number, string | null];
  const time = Number(clock[0]) * 1000 + Math.floor(Number(clock[1]) / 1000);
  return { value, time, expires: time + left };
}

/** Gives every queue entry the maximum TTL, so that none expires on a busy machine. Returns the new expiry. */
async function prolongPlaces(name: string): Promise<number> {
  const queue = `${QUEUE}${prefix}${name}`;
  const lapses = (await stored(name)).time + LONGEST_PLACE;
  // Queue entries have small scores, and expiry times have large ones.
  const times = await redis.zrangebyscore(queue, 1e12, "+inf", "WITHSCORES");
  for (let at = 0; at < times.length; at += 2)
    await redis.zadd(queue, `${lapses + (Number(times[at + 1]) % 1)}`, times[at] as string);
  return lapses;
}

let seed = 0;

/**
 * Starts a waiter of ab04b0e at the head of the queue. Its clock does not advance, so it sends nothing more until it is
 * notified. The server's clock keeps running, so its queue entry is extended.
 */
async function nextInLine(name: string) {
  const clock = virtualClock(++seed);
  const process = observed(ab04b0e.ioredis(redis));
  const locks = ab04b0e.createLocks(process.transport, { ...options, clock });
  const worker = working((work) => locks.request(name, work));
  const last = () => redis.zrange(`${QUEUE}${prefix}${name}`, "-1", "-1", "WITHSCORES");
  // An integer score means that the waiter has subscribed.
  await until(async () => /^\d{13}$/.test((await last())[1] ?? ""), "nobody listens");
  const lapses = await prolongPlaces(name);
  return { ...worker, process, clock, lapses };
}

/**
 * The ways in which the current version hands over a lock. Each acquires it and returns a function that hands it over.
 */
const WAYS: Record<string, (name: string) => Promise<() => Promise<unknown>>> = {
  "a release": async (name) => {
    const lease = await now.acquire(name);
    return () => lease.release();
  },
  "the last release of a shared lock": async (name) => {
    const leases = [await now.acquire(name, { mode: "shared" }), await now.acquire(name, { limit: 2 })];
    return () => Promise.all(leases.map((lease) => lease.release()));
  },
  "a single-flight call that stores its result": async (name) => {
    const { lease, finish } = working((work) => today.singleFlight(now, name, { keep: "1m" }, work));
    await lease;
    return finish;
  },
  "a forced release": async (name) => {
    await now.acquire(name);
    return () => now.forceRelease(name);
  },
  "a caller that finds the lock free": async (name) => {
    await now.acquire(name);
    return async () => {
      await redis.del(`${prefix}${name}`);
      expect(await now.tryAcquire(name, { fair: true })).toBeNull();
    };
  },
};

test.concurrent.for(Object.entries(WAYS))(
  "%s: a waiter of ab04b0e starts on the notification alone and keeps the lock",
  async ([name, take], { expect }) => {
    const record = `${RECORD}${prefix}${name}`;
    await redis.set(record, `${FENCE}`, "PX", 60_000);
    const letGo = await take(name);
    const { process, clock, lapses, ...worker } = await nextInLine(name);
    const before = { requests: process.requests, fence: Number.parseInt((await redis.get(record)) ?? "", 10) };

    await letGo();
    await expect.poll(() => process.messages.length, { message: "no message" }).toBeGreaterThan(0);
    expect(process.messages).toEqual([expect.stringMatching(/^t[\w-]{22} [1-9]\d*$/)]);
    const lease = await worker.lease;
    expect(process.requests).toBe(before.requests);
    expect(process.messages).toEqual([`${lease.token.slice(0, 23)} ${lease.fence}`]);
    expect(lease.fence).toBeGreaterThan(before.fence);
    // Redis rounds to milliseconds, which the waiter allows for.
    expect((await stored(name)).expires).toBeGreaterThanOrEqual(lapses - 2);

    // A waiter of the current version respects the lock, and the first renewal extends it to the full TTL.
    const later = now.request(name, ({ fence }) => fence);
    await expect.poll(async () => (await now.query(name)).waiting, { message: "nobody waits" }).toBe(1);
    expect(await now.tryAcquire(name)).toBeNull();
    expect(await now.query(name)).toMatchObject({ held: true, holders: [{ fence: lease.fence }] });
    const { time } = await stored(name);
    await clock.advance(1000);
    await expect.poll(async () => (await stored(name)).value === lease.token, { message: "no renewal" }).toBe(true);
    expect((await stored(name)).expires).toBeGreaterThanOrEqual(time + 60_000);
    expect(await lease.verify()).toBe(true);
    expect(await worker.finish()).toBe("done");
    expect(await later).toBeGreaterThan(lease.fence);
  },
);

test.concurrent("a waiter of ab04b0e does not start on any other message", async ({ expect }) => {
  const name = "kept";
  const first = await now.acquire(name, { minHold: "1m" });
  const waiter = await nextInLine(name);
  let hasBegun = false;
  void waiter.lease.then(() => {
    hasBegun = true;
  });
  expect(await first.release()).toBe(true);
  // Anything that the release published arrives before this message.
  const [place = ""] = await redis.zrange(`${QUEUE}${prefix}${name}`, "0", "0");
  await redis.publish(place.split(" ")[0] as string, "the last");
  await expect.poll(() => waiter.process.messages, { message: "no message" }).toContain("the last");
  expect(hasBegun).toBe(false);
  expect(await now.query(name)).toMatchObject({ held: false, kept: true, waiting: 1 });
  await now.forceRelease(name);
  await waiter.lease;
  expect(await waiter.finish()).toBe("done");
});

test.concurrent("a polling caller of ab04b0e joins the queue and is handed the lock", async ({ expect }) => {
  const name = "polled";
  const first = await now.acquire(name);
  const locks = ab04b0e.createLocks(ab04b0e.ioredis(redis, { wakeups: false }), options);
  const waiter = working((work) => locks.request(name, work));
  // It joins the queue only because the current version's token contains a colon.
  await expect.poll(async () => (await now.query(name)).waiting, { message: "no waiter is queued" }).toBe(1);
  const later = now.request(name, ({ fence }) => fence);
  await expect.poll(async () => (await now.query(name)).waiting, { message: "nobody behind" }).toBe(2);
  await prolongPlaces(name);
  expect(await first.release()).toBe(true);
  const lease = await waiter.lease;
  expect(lease.fence).toBeGreaterThan(first.fence);
  expect(await waiter.finish()).toBe("done");
  expect(await later).toBeGreaterThan(lease.fence);
});

test.concurrent("the current version can restore a lock that a waiter of ab04b0e has not confirmed", async () => {
  for (const ask of ["verify", "extend"] as const) {
    const name = `${ask} by another`;
    const first = await now.acquire(name);
    const waiter = await nextInLine(name);
    await first.release();
    const lease = await waiter.lease;
    expect((await stored(name)).value).toBe(`?${lease.token}`);
    const restored = now.restore(lease.handOver());
    expect(await restored[ask]()).toBeTruthy();
    expect((await stored(name)).value).toBe(lease.token);
    expect(await restored.release()).toBe(true);
    await waiter.finish();
    expect((await now.query(name)).held).toBe(false);
  }
});

test.concurrent("ab04b0e hands the lock to a waiter of the current version, which is notified and keeps it", async ({
  expect,
}) => {
  const name = "to today's";
  const locks = ab04b0e.createLocks(ab04b0e.ioredis(redis), options);
  const first = await locks.acquire(name);
  const process = observed(today.ioredis(redis));
  const waiter = working((work) => today.createLocks(process.transport, options).request(name, work));
  await expect
    .poll(async () => process.isListening && (await locks.query(name)).waiting === 1, { message: "nobody listens" })
    .toBe(true);
  const later = locks.request(name, ({ fence }) => fence);
  await expect.poll(async () => (await locks.query(name)).waiting, { message: "nobody waits behind" }).toBe(2);
  await prolongPlaces(name);
  expect(await first.release()).toBe(true);
  const lease = await waiter.lease;
  expect(lease.fence).toBeGreaterThan(first.fence);
  await expect.poll(() => process.messages.length, { message: "no message" }).toBeGreaterThan(0);
  expect(process.messages).toEqual([`${lease.token.slice(0, 23)} ${lease.fence}`]);
  // No queue entry lasts 15 s, so a longer TTL means that the lock was confirmed.
  const isItsOwn = async () => {
    const { value, time, expires } = await stored(name);
    return value === lease.token && expires > time + 15_000;
  };
  await until(isItsOwn, "the lock is not confirmed");
  expect(await locks.tryAcquire(name)).toBeNull();
  expect(await waiter.finish()).toBe("done");
  expect(await later).toBeGreaterThan(lease.fence);
});
