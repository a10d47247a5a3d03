import { describe, expect, onTestFinished, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { type AcquireOptions, createLocks, type Locks, type LocksOptions } from "../../../src/index.ts";
import { quorum } from "../../../src/quorum.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { virtualClock } from "../../../src/testing/virtual-clock.ts";
import { failsWith, rejection } from "../../support/outcome.ts";
import { sleep } from "../../support/virtual/faults-and-timing.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";
import { MODES, startInOrder, virtualQueue } from "../../support/virtual/queue.ts";

/** Options for callers that do not set `fair`. */
const DEFAULT: LocksOptions = { fair: undefined };

test("minHold reserves the permit of a holder that has released", async () => {
  const all = await virtualQueue("polling", DEFAULT);
  const { locks } = all.process();
  await (await locks.acquire("x", { limit: 2, minHold: "10s" })).release();
  expect(await locks.query("x")).toMatchObject({ held: false, kept: true, holders: [] });
  const second = await locks.acquire("x", { limit: 2 });
  expect(await locks.tryAcquire("x", { limit: 2 })).toBe(null);
  await second.release();
  await all.clock.advance(10_001);
  await all.expectNoKeys();
});

test("steal acquires the lock immediately, and all previous holders learn that they lost it", async () => {
  const all = await virtualQueue("shared subscription", DEFAULT);
  const [old, thief, waiting] = [all.process(), all.process(), all.process()];
  const leases = [
    await old.locks.acquire("x", { mode: "shared", renew: true, owner: "first" }),
    await old.locks.acquire("x", { mode: "shared", renew: false, owner: "second" }),
  ];
  expect(leases.map(({ mode }) => mode)).toEqual(["shared", "shared"]);
  expect((await thief.locks.query("x")).holders.map(({ owner }) => owner).sort()).toEqual(["first", "second"]);
  const turn = waiting.locks.acquire("x");
  await all.clock.advance(100);
  const began = all.clock.monotonic();
  const stolen = await thief.locks.acquire("x", { steal: true });
  expect(all.clock.monotonic()).toBe(began);
  expect(stolen.fence).toBeGreaterThan(leases[0]!.fence);
  await all.clock.advance(10_000);
  expect(leases.map(({ signal }) => signal.reason?.code)).toEqual(["LOST", undefined]);
  expect(await leases[1]?.verify()).toBe(false);
  await stolen.release();
  await (await turn).release();
  await all.expectNoKeys();
});

test("a queued polling caller is admitted as a shared holder, not an exclusive one", async () => {
  const all = await virtualQueue("polling", DEFAULT);
  const { locks } = all.process();
  for (const held of [3000, 3250, 3500, 3750]) {
    const writer = await locks.acquire("x");
    const turn = locks.acquire("x", { limit: 2 });
    await all.clock.advance(held);
    await writer.release();
    const first = await all.clock.runUntilSettled(turn);
    const second = await locks.tryAcquire("x", { limit: 2 });
    expect(second?.fence).toBe(first.fence);
    expect(await first.verify()).toBe(true);
    await Promise.all([first.release(), second?.release()]);
  }
  await all.expectNoKeys();
});

test.each<[string, AcquireOptions, number]>([
  ["gives up", { wait: 500 }, 10],
  ["dies", {}, 3000],
])("a queued writer that %s delays readers only briefly: %o, at most %i ms", async (how, options, longest) => {
  for (const later of [100, 250, 400]) {
    const all = await virtualQueue("shared subscription", DEFAULT);
    await all.process().locks.acquire("x", { mode: "shared", ttl: "1m" });
    const writer = all.process();
    const gaveUp = writer.locks.acquire("x", options).catch(() => {});
    await all.clock.advance(later);
    const reader = all.process().locks.acquire("x", { mode: "shared" });
    if (how === "dies") writer.die();
    else await all.clock.runUntilSettled(gaveUp);
    const began = all.clock.monotonic();
    await all.clock.runUntilSettled(reader);
    expect(all.clock.monotonic() - began).toBeLessThanOrEqual(longest);
  }
});

test("a waiter that is first in Redis but not in its process acquires within 5 s if it misses its notification", async () => {
  const all = await virtualQueue("shared subscription", DEFAULT);
  const [holder, writer, process] = [all.process(), all.process(), all.process()];
  await holder.locks.acquire("x", { limit: 2, ttl: "10m" });
  const controller = new AbortController();
  const calls = [
    () => writer.locks.acquire("x", { signal: controller.signal }),
    () => process.locks.acquire("x", { limit: 2 }),
    () => process.locks.acquire("x"),
  ];
  process.network.treat = ({ nth, command }) =>
    command === "shared-acquire" && nth === 1 ? { responseDelay: 500 } : undefined;
  // The process receives no notifications.
  process.receive = () => {};
  const [left, first] = await startInOrder<unknown>(all.clock, calls);
  await all.clock.advance(1000);
  controller.abort("enough");
  expect(await rejection(left as Promise<unknown>)).toBe("enough");
  const began = all.clock.monotonic();
  await all.clock.runUntilSettled(first as Promise<unknown>);
  expect(all.clock.monotonic() - began).toBeLessThanOrEqual(5000);
});

test("the first waiter in a process sends a request every second, and the others every 5 s", async () => {
  const all = await virtualQueue("shared subscription");
  const { locks, network } = all.process();
  await locks.acquire("x", { ttl: "10m" });
  await startInOrder(all.clock, [() => locks.acquire("x"), () => locks.acquire("x")]);
  network.calls.length = 0;
  await all.clock.advance(10_000);
  expect(all.queued().map((each) => network.calls.filter(({ token }) => token === each).length)).toEqual([10, 2]);
});

test("a single attempt to steal gets a lock that is released between its requests", async () => {
  const { clock, locks, network, rival } = virtualLocks();
  const first = await rival.acquire("x");
  network.treat = ({ command }) => (command === "force" ? { requestDelay: 10 } : undefined);
  const stealing = locks.tryAcquire("x", { steal: true });
  await clock.advance(5);
  await first.release();
  expect(await clock.runUntilSettled(stealing)).not.toBeNull();
});

test("query does not take a semaphore whose last holder has just left for one that minHold keeps", async () => {
  const { clock, locks, network, rival } = virtualLocks();
  const lease = await rival.acquire("x", { limit: 2 });
  network.treat = () => ({ responseDelay: 50 });

  const snapshot = locks.query("x");
  await clock.advance(1);
  await lease.release();
  expect(await clock.runUntilSettled(snapshot)).toMatchObject({ held: false, kept: false, remaining: 0 });
});

test("query ends although a semaphore has lost its permits", async () => {
  const { locks, network, rival } = virtualLocks();
  await rival.acquire("x", { limit: 2 });
  network.treat = ({ command }) => (command === "shared-query" ? { replacementReply: [] } : undefined);

  expect(await locks.query("x")).toMatchObject({ held: false, kept: true });
  expect(network.sent("query")).toBe(2);
});

test("query ends although holders come and go in step with its requests", async () => {
  const { clock, locks, network, rival } = virtualLocks();
  network.treat = () => ({ responseDelay: 50 });
  let lease = await rival.acquire("x", { limit: 2 });

  const snapshot = locks.query("x");
  await clock.advance(25);
  await lease.release();
  await clock.advance(50);
  lease = await rival.acquire("x", { limit: 2 });
  await clock.advance(50);
  await lease.release();

  expect(await clock.runUntilSettled(snapshot)).toMatchObject({ held: true, holders: [{ fence: lease.fence }] });
  expect(network.sent("query")).toBe(2);
});

// Shows how an expired permit can return, as "Shared locks" in docs/internals/protocol.md describes.

/** A permit expires, the `successors` acquire its lock, and the backend's clock is then set back to before the expiry. */
async function afterClockStep(expiring: AcquireOptions, successors: AcquireOptions[]) {
  const clock = virtualClock();
  let setBack = 0;
  const locks = createLocks(memory({ clock: { now: () => clock.now() - setBack } }), {
    clock,
    ttl: "6s",
    renew: false,
  });

  const expired = await locks.acquire("x", { ...expiring, owner: "killed" });
  await clock.advance(8000);
  const holders = await Promise.all(successors.map((options) => locks.acquire("x", options)));
  setBack = 3900;

  return { clock, locks, expired, holders, restored: locks.restore({ name: "x", token: expired.token }) };
}

const READER = { mode: "shared" } as const;
const ONE_OF_TWO = { limit: 2 };

test("query lists an expired reader with the new fencing token, until it expires again", async () => {
  const { clock, locks, expired, holders } = await afterClockStep(READER, [READER]);
  const listed = async () => (await locks.query("x")).holders.find(({ owner }) => owner === "killed");

  expect(holders[0]?.fence).toBeGreaterThan(expired.fence);
  expect(await listed()).toMatchObject({ fence: holders[0]?.fence });

  await clock.advance(2000);
  expect(await listed()).toBeUndefined();
});

test("the lease of an expired permit stays lost", async () => {
  const { expired } = await afterClockStep(ONE_OF_TWO, [ONE_OF_TWO, ONE_OF_TWO]);

  expect(await expired.verify()).toBe(false);
});

test("restore can revive an expired permit beyond the limit", async () => {
  const { restored, holders } = await afterClockStep(ONE_OF_TWO, [ONE_OF_TWO, ONE_OF_TWO]);

  await restored.extend();

  expect(await Promise.all([restored, ...holders].map((lease) => lease.verify()))).toEqual([true, true, true]);
});

test("restore cannot revive an expired reader alongside a writer", async () => {
  const { restored } = await afterClockStep(READER, [{}]);

  expect(await restored.verify()).toBe(false);
});

const HEAVY = { limit: 5, weight: 3 };
const LIGHT = { limit: 5 };

/** Counts the permits of five that a newcomer can take. */
async function countFreePermits(locks: Locks): Promise<number> {
  const attempts = await Promise.all(Array.from({ length: 5 }, () => locks.tryAcquire("x", LIGHT)));
  const leases = attempts.filter((lease) => lease !== null);
  await Promise.all(leases.map((lease) => lease.release()));
  return leases.length;
}

describe("is rejected before any request", () => {
  test.each<[AcquireOptions, string]>([
    [{ limit: 5, weight: 6 }, 'at most "limit"'],
    [{ weight: 1 }, 'Add "limit"'],
    [{ mode: "shared", weight: 2 }, 'Add "limit"'],
    [{ limit: 1, weight: 1, steal: true }, 'Remove "weight"'],
    [{ limit: 1, weight: 1, mode: "exclusive" }, 'Remove "weight"'],
  ])("%j", async (options, advice) => {
    const { locks, network } = virtualLocks();

    const { message } = await failsWith("OPTIONS", locks.acquire("x", options));

    expect(message).toContain(advice);
    expect(network.calls).toEqual([]);
  });

  test.each<AcquireOptions>([LIGHT, { limit: 1, weight: 1 }, { mode: "shared" }])(
    "an array that repeats one name with %j",
    async (options) => {
      const { locks, network } = virtualLocks();

      const { message } = await failsWith("OPTIONS", locks.acquire(["x", "x"], options));

      expect(message).toContain('"weight"');
      expect(network.calls).toEqual([]);
    },
  );

  test("a weight in singleFlight", async () => {
    const { locks, network } = virtualLocks({ limit: 1, weight: 1 });
    const call = singleFlight(locks, "x", { keep: "1m" }, () => {});

    expect((await failsWith("OPTIONS", call)).message).toContain('"weight"');
    expect(network.calls).toEqual([]);
  });

  test("a weight on a quorum", async () => {
    const servers = [memory(), memory(), memory()];
    await using locks = createLocks(quorum(servers, { maxTtl: 0 }));

    const { message } = await failsWith("OPTIONS", locks.acquire("x", { limit: 1, weight: 1 }));

    expect(message).toContain('"weight"');
    expect(servers.flatMap((server) => server.entries())).toEqual([]);
  });
});

test.each<[AcquireOptions, string]>([
  [HEAVY, ":5*3"],
  [{ limit: 5, weight: 1 }, ":5"],
  [{ limit: 1, weight: 1 }, ":1*1"],
  [{ limit: Infinity, weight: 100 }, ":**100"],
])("the token for %j ends in %s", async (options, ending) => {
  const { token, mode } = await virtualLocks().locks.acquire("x", options);

  expect([token.slice(23), mode]).toEqual([ending, "shared"]);
});

test('mode: "exclusive" drops an inherited weight', async () => {
  const { locks } = virtualLocks({ limit: 1, weight: 1 });

  const lease = await locks.acquire("x", { mode: "exclusive" });

  expect(lease.mode).toBe("exclusive");
  expect(await countFreePermits(locks)).toBe(0);
});

test("a call emits the same events with and without a weight", async () => {
  const { locks, events } = virtualLocks();

  for (const options of [HEAVY, LIGHT]) await locks.request("x", options, () => {});

  expect(events.map(({ type }) => type)).toEqual(["acquired", "released", "acquired", "released"]);
});

describe("a heavy holder beside a light one", () => {
  async function setUp(options: AcquireOptions = {}) {
    const all = await virtualQueue("polling", { fair: undefined, renew: true });
    const [process, { locks }] = [all.process(), all.process()];
    const light = await locks.acquire("x", { ...LIGHT, owner: "light", ttl: "10s" });
    const heavy = await process.locks.acquire("x", { ...HEAVY, owner: "heavy", ...options });
    return { clock: all.clock, locks, process, light, heavy };
  }

  test("is one holder with its weight in query and list", async () => {
    const { locks } = await setUp();

    const snapshot = await locks.query("x");
    const listed = [];
    for await (const each of locks.list()) listed.push(each);

    expect(snapshot.holders).toMatchObject([{ owner: "heavy", weight: 3 }, { owner: "light" }]);
    expect(snapshot.holders[1]).not.toHaveProperty("weight");
    expect(listed).toEqual([snapshot]);
  });

  test("keeps its permits while it renews, and loses them all after a crash", async () => {
    const { clock, locks, process, light } = await setUp();

    await clock.advance(100_000);
    expect(await countFreePermits(locks)).toBe(1);

    process.die();
    await clock.advance(30_000);
    expect([await countFreePermits(locks), light.held]).toEqual([4, true]);
  });

  test("loses them all if it is forced out", async () => {
    const { locks, light, heavy } = await setUp();

    expect(await locks.forceRelease("x", { owner: "heavy" })).toBe(true);

    expect([await heavy.verify(), await light.verify()]).toEqual([false, true]);
    expect(await countFreePermits(locks)).toBe(4);
  });

  test("hands them all over, although the receiver names no weight", async () => {
    const { clock, locks, heavy } = await setUp();

    const restored = locks.restore(JSON.parse(JSON.stringify(heavy.handOver())));
    await restored.verify();
    await clock.advance(100_000);
    expect([await countFreePermits(locks), restored.mode]).toEqual([1, "shared"]);

    expect(await restored.release()).toBe(true);
    expect(await countFreePermits(locks)).toBe(4);
  });

  test("keeps them all for minHold", async () => {
    const { clock, locks, heavy } = await setUp({ minHold: "5s" });

    await heavy.release();
    expect(await countFreePermits(locks)).toBe(1);

    await clock.advance(5001);
    expect(await countFreePermits(locks)).toBe(4);
  });
});

describe("with more than 1,000 permits", () => {
  test("query, list and forceRelease find every weighted holder", async () => {
    const { clock, locks } = virtualLocks({ limit: 3000, weight: 100 });
    for (let job = 0; job < 30; job++) {
      await locks.acquire("x", { owner: `job-${job}` });
      await clock.advance(1);
    }

    expect((await locks.query("x")).holders).toHaveLength(30);
    expect((await Array.fromAsync(locks.list()))[0]?.holders).toHaveLength(30);
    expect(await locks.forceRelease("x", { owner: "job-0" })).toBe(true);
    expect((await locks.query("x")).holders).toHaveLength(29);
  });

  test("those that minHold keeps do not hide a holder", async () => {
    const { locks } = virtualLocks({ limit: 2000, weight: 100 });
    await locks.acquire("x", { owner: "job" });
    for (let count = 0; count < 10; count++) await locks.request("x", { minHold: "1h" }, () => {});

    expect(await locks.query("x")).toMatchObject({ held: true, kept: false, holders: [{ owner: "job" }] });
  });
});

describe.each(MODES)("%s", (mode) => {
  test("the weights stay within the limit if every request arrives twice", async () => {
    const all = await virtualQueue(mode, { fair: undefined, limit: 5, ttl: "3s" });
    let inUse = 0;
    let most = 0;
    async function work(weight: number): Promise<void> {
      inUse += weight;
      most = Math.max(most, inUse);
      await sleep(all.clock, 1500);
      inUse -= weight;
    }

    const calls = [3, 3, 1, 2, 5, 1, 4, 2].map((weight) => {
      const { locks, network } = all.process();
      network.treat = () => ({ twice: true });
      return locks.request("x", { weight }, () => work(weight));
    });
    await all.clock.runUntilSettled(Promise.all(calls));

    expect(most).toBe(5);
    await all.expectNoKeys();
  });

  test("those behind a heavy waiter proceed when it gives up", async () => {
    const all = await virtualQueue(mode);
    const holder = await all.process().locks.acquire("x", { ...HEAVY, ttl: "10m" });
    const controller = new AbortController();
    await startInOrder<unknown>(all.clock, [
      () => all.process().locks.acquire("x", { ...HEAVY, signal: controller.signal }),
      () => all.turn(all.process(), "first", 60_000, LIGHT),
      () => all.turn(all.process(), "second", 60_000, LIGHT),
    ]);
    await all.clock.advance(2000);
    expect(all.served).toEqual([]);

    controller.abort();
    await all.clock.advance(mode === "polling" ? 5000 : 1);

    expect([all.served.sort(), holder.held]).toEqual([["first", "second"], true]);
  });

  test("a stream of light calls with minHold does not starve a heavy one", async () => {
    const all = await virtualQueue(mode, { fair: undefined, limit: 5, minHold: "2s" });
    const { locks } = all.process();
    await locks.request("x", () => {});

    const turn = all.turn(all.process(), "heavy", 0, { weight: 5 });
    for (let passed = 0; passed < 6000; passed += 10) {
      await locks.request("x", { skipIfHeld: true }, () => {});
      await all.clock.advance(10);
    }

    expect(all.served).toEqual(["heavy"]);
    await turn;
  });

  test("a limit can go from 1 to 5 and back, and waiters keep their limit and their place", async () => {
    const all = await virtualQueue(mode, { weight: 1, limit: 1, renew: true });
    const { locks } = all.process();
    const first = await locks.acquire("x");
    const joined = await locks.acquire("x", { limit: 5 });
    expect(joined.fence).toBe(first.fence);

    await startInOrder(all.clock, [
      () => all.turn(all.process(), "limit 1", 20_000),
      () => all.turn(all.process(), "limit 5", 20_000, { limit: 5 }),
      () => all.turn(all.process(), "limit 1 again"),
    ]);
    await first.release();
    await all.clock.advance(10_000);
    expect(all.served).toEqual([]);

    await joined.release();
    await all.clock.advance(15_000);
    expect(all.served.sort()).toEqual(["limit 1", "limit 5"]);

    await all.clock.advance(30_000);
    expect(all.served).toHaveLength(3);
    await all.expectNoKeys();
  });
});

test("a reader joins a permit with a limit of 1, but not a lock with that limit alone", async () => {
  const { locks } = virtualLocks({ limit: 1 });
  await locks.acquire("permit", { weight: 1 });
  await locks.acquire("lock");

  const [joined, refused] = await Promise.all(["permit", "lock"].map((name) => locks.tryAcquire(name, LIGHT)));

  expect([joined?.held, refused]).toEqual([true, null]);
});

test("a Worker's heavy caller stays queued throughout a long wait", async () => {
  vi.stubGlobal("navigator", { userAgent: "Cloudflare-Workers" });
  onTestFinished(() => void vi.unstubAllGlobals());
  const all = await virtualQueue("polling", { fair: undefined });
  const { locks } = all.process();
  await locks.acquire("x", { ...HEAVY, ttl: "1h" });

  const waiting = failsWith("TIMEOUT", all.process().locks.acquire("x", { ...HEAVY, wait: "15m" }));
  await all.clock.advance(5000);
  for (let second = 5; second < 300; second++) {
    expect(await locks.tryAcquire("x", LIGHT), `a newcomer after ${second} s`).toBeNull();
    await all.clock.advance(1000);
  }

  await all.clock.runUntilSettled(waiting);
});
