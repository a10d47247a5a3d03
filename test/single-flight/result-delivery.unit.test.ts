// Each test covers one thing that can go wrong when a finished computation notifies its waiters over pub/sub.
import { expect, test, vi } from "vitest";
import { createLocks, type Locks, type Transport, type Wakeups } from "../../src/index.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { failsWith } from "../support/outcome.ts";
import { lockKeys, type VirtualLocks, virtualLocks } from "../support/virtual/locks.ts";
import { createCallers, KEEP, sleep } from "./support.ts";

/** Returns an adapter with pub/sub, on which each request and each response takes `ms` milliseconds. */
function away({ store, network }: VirtualLocks, ms: number, wakeups: Partial<Wakeups> = {}): Transport {
  network.treat = () => ({ requestDelay: ms, responseDelay: ms });
  return { ...network, wakeups: { ...(store.wakeups as Wakeups), ...wakeups } };
}

/** Another process computes for `ms` milliseconds. Its result is the time at which it finishes. */
function computeElsewhere({ store, clock }: VirtualLocks, ms: number): Promise<number> {
  const compute = () => sleep(clock, ms).then(() => clock.monotonic());
  return singleFlight(createLocks(store, { clock }), "x", { ...KEEP, fresh: true }, compute);
}

/** Returns the milliseconds between the next result being stored and a waiting caller receiving it. */
async function delayOf(world: VirtualLocks, locks: Locks, ms: number): Promise<number> {
  const { clock } = world;
  const began = clock.monotonic();
  void computeElsewhere(world, ms);
  const call = singleFlight(locks, "x", { ...KEEP, accept: (landed: number) => landed > began }, () => 0);
  const landed = await clock.runUntilSettled(call);
  return clock.monotonic() - landed;
}

test("100 callers get the result one round trip after it is stored, and send one request per second", async () => {
  const world = virtualLocks();
  const { clock, network, store } = world;
  const landed = computeElsewhere(world, 3000);
  const calls = createCallers(100, away(world, 25), clock).map((locks) => singleFlight(locks, "x", KEEP, () => 0));
  expect(new Set(await clock.runUntilSettled(Promise.all(calls)))).toEqual(new Set([await landed]));
  expect(clock.monotonic() - (await landed)).toBe(50);
  // The first request, one after subscribing, two heartbeats, and one for the result.
  expect(network.calls.map(({ command }) => command)).toEqual(Array(500).fill("flight-acquire"));
  expect(lockKeys(store)).toEqual([]);
});

test("a call with wait: 0 does not subscribe", async () => {
  const world = virtualLocks();
  const { clock } = world;
  const listen = vi.fn(async () => () => {});
  const locks = createLocks(away(world, 10, { listen }), { clock });
  const landed = computeElsewhere(world, 3000);

  const call = singleFlight(locks, "x", { ...KEEP, wait: 0 }, () => 0);
  await clock.runUntilSettled(Promise.all([failsWith("TIMEOUT", call), landed]));

  expect(listen).not.toHaveBeenCalled();
});

test("the lock is free once all calls have returned, whenever the result is stored", async () => {
  for (let ms = 1; ms < 80; ms += 3) {
    const world = virtualLocks();
    expect(await delayOf(world, createLocks(away(world, 10), { clock: world.clock }), ms)).toBeLessThanOrEqual(30);
    expect(lockKeys(world.store)).toEqual([]);
  }
});

test("a cache under steady load is computed once per expiry", async () => {
  const world = virtualLocks();
  const { clock } = world;
  const compute = vi.fn(() => sleep(clock, 25));
  const until = clock.monotonic() + 10_000;
  const readers = createCallers(4, away(world, 10), clock).map(async (locks) => {
    while (clock.monotonic() < until) {
      await singleFlight(locks, "x", { keep: "1s" }, compute);
      await sleep(clock, 40 * clock.random());
    }
  });
  await clock.runUntilSettled(Promise.all(readers));
  expect(compute).toHaveBeenCalledTimes(10);
});

test("each of many fresh calls finishes within two runs", async () => {
  const world = virtualLocks();
  const { clock } = world;
  const triggers = createCallers(3, { ...away(world, 1), sharesProcess: true }, clock).flatMap((locks) =>
    Array.from({ length: 100 }, async () => {
      await sleep(clock, 1000 * clock.random());
      const began = clock.monotonic();
      await singleFlight(locks, "x", { ...KEEP, fresh: true }, () => sleep(clock, 50));
      return clock.monotonic() - began;
    }),
  );
  expect(Math.max(...(await clock.runUntilSettled(Promise.all(triggers))))).toBeLessThan(2 * 50 + 15);
  expect(lockKeys(world.store)).toEqual([]);
});

test("a notification that overtakes the response still wakes its caller", async () => {
  const world = virtualLocks();
  const { clock, network } = world;
  const locks = createLocks({ ...away(world, 0), sharesProcess: true }, { clock });
  await delayOf(world, locks, 500);
  // The first response has the old result. The second reports a running computation, which finishes while that response
  // is in flight.
  network.treat = () => ({ responseDelay: 20 });
  expect(await delayOf(world, locks, 30)).toBe(30);
});

test("a subscription that silently receives nothing costs one heartbeat, and is then replaced", async () => {
  const world = virtualLocks();
  const { clock, store } = world;
  const listen = vi.fn((store.wakeups as Wakeups).listen);
  const unsubscribe = vi.fn();
  listen.mockResolvedValueOnce(unsubscribe);
  const locks = createLocks({ ...away(world, 0, { listen }), sharesProcess: true }, { clock });
  expect([await delayOf(world, locks, 300), await delayOf(world, locks, 300)]).toEqual([700, 0]);
  expect(unsubscribe.mock.calls).toEqual([[true]]);
});

test.each(["throws", "releases its lease", "loses its lock by force", "is granted after its caller gave up"])(
  "if the computation %s, the next caller computes without waiting for a heartbeat",
  async (how) => {
    const world = virtualLocks();
    const { clock, store, network, rival } = world;
    const transport = away(world, 0, { interval: 30_000 });
    const controller = new AbortController();
    const began = clock.monotonic();
    if (how.endsWith("gave up")) network.treat = ({ nth }) => ({ responseDelay: nth === 1 ? 5000 : 0 });
    clock.timer(2000, () => controller.abort());
    const options = { ...KEEP, signal: controller.signal };
    const first = singleFlight(createLocks(transport, { clock }), "x", options, async (lease) => {
      await sleep(clock, 2000);
      if (how === "throws") throw new Error("broken");
      await (how.endsWith("force") ? rival.forceRelease("x") : lease.release());
    }).catch(() => {});
    const next = singleFlight(createLocks(transport, { clock }), "x", KEEP, () => clock.monotonic() - began);
    expect(await clock.runUntilSettled(next)).toBeLessThan(2200);
    await clock.runUntilSettled(first);
    expect(lockKeys(store)).toEqual([]);
  },
);

test("the caller polls if it waits for a plain lock, whose release does not notify it", async () => {
  const world = virtualLocks();
  const { clock, store } = world;
  const freed = clock.monotonic() + 5000;
  void createLocks(store, { clock }).request("x", () => sleep(clock, 5000));
  const locks = createLocks(away(world, 0, { interval: 30_000 }), { clock });
  const began = await clock.runUntilSettled(singleFlight(locks, "x", KEEP, () => clock.monotonic()));
  expect(began - freed).toBeLessThanOrEqual(1000);
});

test.each(["30 s", "close()"])("a shared subscription ends after %s", async (how) => {
  const world = virtualLocks();
  const unsubscribe = vi.fn();
  const listen: Wakeups["listen"] = (...args) =>
    (world.store.wakeups as Wakeups).listen(...args).then(() => unsubscribe);
  const locks = createLocks({ ...away(world, 0, { listen }), sharesProcess: true }, { clock: world.clock });
  await delayOf(world, locks, 100);
  expect(unsubscribe).not.toHaveBeenCalled();
  await (how === "30 s" ? world.clock.advance(30_000) : locks.close());
  expect(unsubscribe).toHaveBeenCalledOnce();
});
