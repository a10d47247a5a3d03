import { expect, test, vi } from "vitest";
import { createLocks, isLockError, type Locks, type Transport, type Wakeups } from "../../src/index.ts";
import { deleteResult, SingleFlightError, singleFlight } from "../../src/single-flight.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { lockKeys, type VirtualLocks, virtualLocks } from "../support/virtual/locks.ts";
import { callConcurrently, createCallers, KEEP, resultOf, settle, sleep } from "./support.ts";

const BROKEN = new Error("the source is down");

/** Creates a computation that fails on its first `times` calls. */
function failing(clock: Parameters<typeof sleep>[0], times: number) {
  let count = 0;
  return vi.fn(async () => {
    const mine = ++count;
    await sleep(clock, 500);
    if (mine <= times) throw BROKEN;
    return mine;
  });
}

test("a failed computation rejects with its original error and is not cached, so the next waiter computes", async () => {
  const world = virtualLocks();
  const compute = failing(world.clock, 2);
  const ends = await callConcurrently(6, world, KEEP, compute);
  expect(compute).toHaveBeenCalledTimes(3);
  const failed = ends.filter((end) => end.status === "rejected");
  expect(failed.map(({ reason }) => reason === BROKEN)).toEqual([true, true]);
  expect(ends.filter((end) => end.status === "fulfilled").map(({ value }) => value)).toEqual([3, 3, 3, 3]);
});

test('onFailure: "fail": waiters reject without computing', async () => {
  const world = virtualLocks();
  const compute = failing(world.clock, 1);
  const ends = await callConcurrently(6, world, { keep: "1m", onFailure: "fail" }, compute);
  expect(compute).toHaveBeenCalledTimes(1);
  const reasons = ends.map((end) => (end.status === "rejected" ? end.reason : undefined));
  expect(reasons.filter((reason) => reason === BROKEN)).toHaveLength(1);
  const told = reasons.filter((reason) => reason instanceof SingleFlightError);
  expect(told).toHaveLength(5);
  expect(told[0]).toMatchObject({ name: "SingleFlightError", code: "FAILED", lockName: "x" });
  expect(isLockError(told[0])).toBe(false);
  expect(resultOf(world.store, "x")?.value).toMatch(/^\d{16} !$/);
});

test('onFailure: "fail": a caller that arrives after the failure computes again', async () => {
  const { clock, store } = virtualLocks();
  const [one, two, three] = createCallers(3, store, clock) as [never, never, never];
  const compute = failing(clock, 1);
  const flight = (locks: never) => singleFlight(locks, "x", { keep: "1m", onFailure: "fail" }, compute);
  expect(await clock.runUntilSettled(rejection(flight(one)))).toBe(BROKEN);
  const ends = await settle(clock, [flight(two), flight(three)]);
  expect(ends).toEqual(Array(2).fill({ status: "fulfilled", value: 2 }));
});

test.each(["kept", "taken"])(
  'onFailure: "fail": a caller that arrives after the failure ignores it even if the lock is %s',
  async (how) => {
    const { clock, store } = virtualLocks();
    const [one, two, three, four] = createCallers(4, store, clock) as [Locks, Locks, Locks, Locks];
    const compute = failing(clock, 1);
    const options = { keep: "1m", onFailure: "fail", minHold: how === "kept" ? "3s" : 0 } as const;
    const flight = (locks: Locks) => singleFlight(locks, "x", options, compute);
    const first = rejection(flight(one));
    await clock.advance(100);
    const waited = rejection(flight(two));
    await clock.advance(400);
    if (how === "taken") void four.acquire("x", { ttl: "3s" });
    await clock.advance(500);
    const later = flight(three);
    expect(await clock.runUntilSettled(Promise.all([first, waited, later]))).toEqual([
      BROKEN,
      expect.any(SingleFlightError),
      2,
    ]);
  },
);

test.each([
  [{ keep: 30 }, /"keep" must be "30s" or "30ms"/],
  [{ keep: "31 days" }, /"keep" must be .* got "31 days"/],
  [{}, /"keep" is required/],
  [{ keep: "1m", encode: 1 }, /"encode" must be a function/],
  [{ keep: "1m", onFailure: "throw" }, /"onFailure" must be "retry" or "fail"/],
  [{ keep: "1m", share: 1 }, /"share" must be a boolean/],
  [{ keep: "1m", keeps: 1 }, /Unknown option "keeps".*keep, encode/],
  [{ keep: "1m", fence: false }, /does not support fence: false/],
  [{ keep: "1m", fair: true }, /remove the option/],
])("invalid options are rejected: %j", async (options, message) => {
  const { locks, network } = virtualLocks();
  const call = singleFlight(locks, "x", options as never, () => 1);
  expect(await rejection(call)).toMatchObject({ code: "OPTIONS", message: expect.stringMatching(message) });
  expect(network.calls).toEqual([]);
});

test("an invalid name, computation or locks argument is rejected", async () => {
  const { locks } = virtualLocks();
  const code = "OPTIONS";
  expect(await rejection(singleFlight(locks, "", KEEP, () => 1))).toMatchObject({ code });
  expect(await rejection(singleFlight(locks, "x", KEEP, 1 as never))).toMatchObject({ code });

  const others = [
    [undefined, "must be the result of createLocks"],
    [{}, "must be the result of createLocks"],
    [{ request() {} }, "the same version of holdfast"],
  ] as const;
  for (const [other, text] of others) {
    const error = await rejection(singleFlight(other as never, "x", KEEP, () => 1));
    expect(error).toMatchObject({ code, message: expect.stringContaining(text) });
  }
});

/** Starts another caller's computation, which takes `ms` milliseconds. */
function elsewhere({ clock, rival }: ReturnType<typeof virtualLocks>, ms: number): Promise<string> {
  return singleFlight(rival, "x", KEEP, async () => {
    await sleep(clock, ms);
    return "theirs";
  });
}

test("a call that exceeds wait rejects with TIMEOUT, without computing or leaving anything behind", async () => {
  const world = virtualLocks();
  const { clock, locks, network } = world;
  const theirs = elsewhere(world, 20_000);
  await clock.advance(0);
  const compute = vi.fn();
  const error = await clock.runUntilSettled(rejection(singleFlight(locks, "x", { ...KEEP, wait: "3s" }, compute)));
  expect(error).toMatchObject({ code: "TIMEOUT", lockName: "x", waited: expect.any(Number) });
  expect((error as { waited: number }).waited).toBeLessThanOrEqual(3000);
  expect(compute).not.toHaveBeenCalled();
  await clock.runUntilSettled(theirs);
  expect(network.sent("release")).toBe(1);
});

test("an abort ends the wait with the signal's reason, and the cleanup is passed to waitUntil", async () => {
  const world = virtualLocks();
  const { clock, locks } = world;
  void elsewhere(world, 20_000);
  await clock.advance(0);
  const controller = new AbortController();
  const waitUntil = vi.fn();
  const call = rejection(singleFlight(locks, "x", { ...KEEP, signal: controller.signal, waitUntil }, vi.fn()));
  await clock.advance(500);
  controller.abort("enough");
  expect(await call).toBe("enough");
  // One promise for the call and one for its cleanup.
  expect(waitUntil).toHaveBeenCalledTimes(2);
  await clock.runUntilSettled(Promise.all(waitUntil.mock.calls.flat()));
});

test("singleFlight polls with the same delays and number of requests as acquire", async () => {
  const sent: number[][] = [];
  for (const waiting of ["acquire", "singleFlight"] as const) {
    const world = virtualLocks();
    const { clock, locks, network } = world;
    await world.rival.acquire("x", { ttl: "1h" });
    const call =
      waiting === "acquire" ? locks.acquire("x") : singleFlight(locks, "x", { ...KEEP, keep: "1h" }, () => 1);
    await clock.runUntilSettled(rejection(call));
    sent.push(network.calls.filter(({ command }) => command !== "release").map(({ at }) => at));
  }
  expect(sent[0]?.length).toBeGreaterThan(10);
  expect(sent[1]).toEqual(sent[0]);
});

test("a computing caller emits acquired, and a caller that receives another's result emits only waiting", async () => {
  const world = virtualLocks();
  const { clock, locks, events } = world;
  const theirs = elsewhere(world, 1000);
  await clock.advance(0);
  const mine = singleFlight(locks, "x", KEEP, vi.fn());
  expect(await clock.runUntilSettled(mine)).toBe("theirs");
  expect(events.map(({ type }) => type)).toEqual(["waiting"]);
  await theirs;
  await singleFlight(locks, "y", KEEP, () => 1);
  expect(events.map(({ type }) => type)).toEqual(["waiting", "acquired", "released"]);
});

// Many callers wait for computations that store nothing, so each has to compute in turn.

const CALLERS = 100;

/** Returns an adapter with pub/sub, on which each request and each response takes `ms` milliseconds. */
function remote({ store, network }: VirtualLocks, ms: number, wakeups = store.wakeups as Wakeups): Transport {
  network.treat = () => ({ requestDelay: ms, responseDelay: ms });
  return { ...network, wakeups };
}

function fail(): never {
  throw new Error("the origin is down");
}

const CALLS: Record<string, (locks: Locks) => Promise<unknown>> = {
  deleteResult: (locks) => deleteResult(locks, "x"),
  "a computation that throws": (locks) => singleFlight(locks, "x", { ...KEEP, share: false }, fail).catch(() => {}),
  "keep: 0": (locks) => singleFlight(locks, "x", { keep: 0, share: false }, () => 1),
};

test.each(Object.keys(CALLS).flatMap((call) => [[call, false] as const, [call, true] as const]))(
  "%s costs each caller a few requests and messages (sharesProcess: %s)",
  async (call, sharesProcess) => {
    const world = virtualLocks();
    const { clock, network, store } = world;
    let messages = 0;
    const listen: Wakeups["listen"] = (channel, onMessage) =>
      (store.wakeups as Wakeups).listen(channel, (message) => {
        messages++;
        onMessage(message);
      });
    const locks = createLocks({ ...remote(world, 1, { listen, independent: true }), sharesProcess }, { clock });
    await clock.runUntilSettled(Promise.all(Array.from({ length: CALLERS }, () => CALLS[call]?.(locks))));
    expect(network.calls.length).toBeLessThan(10 * CALLERS);
    expect(messages).toBeLessThan(5 * CALLERS);
    expect(lockKeys(store)).toEqual([]);
  },
);

test.each([false, true])(
  "a result reaches all queued callers in one round trip (sharesProcess: %s)",
  async (shares) => {
    const world = virtualLocks();
    const { clock, store } = world;
    const locks = createLocks({ ...remote(world, 10), sharesProcess: shares }, { clock });
    let runs = 0;
    const compute = () => sleep(clock, 50).then(() => (++runs < 6 ? fail() : clock.monotonic()));
    const calls = Array.from({ length: 30 }, () =>
      singleFlight(locks, "x", { ...KEEP, share: false }, compute).then(
        (computed) => clock.monotonic() - computed,
        () => 0,
      ),
    );
    // The release takes 10 ms to arrive.
    expect(Math.max(...(await clock.runUntilSettled(Promise.all(calls))))).toBe(10 + 20);
    expect(runs).toBe(6);
    await clock.advance(20);
    expect(lockKeys(store)).toEqual([]);
  },
);

test("a caller that arrives while others are queued is notified when the last of them gives up", async () => {
  const world = virtualLocks();
  const { clock, store } = world;
  const controller = new AbortController();
  // This adapter's callers queue immediately, and are slow to learn that the lock is reserved for them.
  const deaf = createLocks({ ...store, wakeups: { listen: async () => () => {} } }, { clock });
  const locks = createLocks(remote(world, 0, { ...(store.wakeups as Wakeups), interval: 30_000 }), { clock });
  const began = clock.monotonic();
  clock.timer(200, () => controller.abort());
  const [, , last] = await settle(clock, [
    singleFlight(locks, "x", KEEP, () => sleep(clock, 100).then(fail)),
    sleep(clock, 10).then(() => singleFlight(deaf, "x", { ...KEEP, signal: controller.signal }, fail)),
    sleep(clock, 150).then(() => singleFlight(locks, "x", KEEP, () => clock.monotonic() - began)),
  ]);
  expect(last).toEqual({ status: "fulfilled", value: 200 });
});

test("a queued caller whose lock is taken just after the handover queues again", async () => {
  const world = virtualLocks();
  const { clock, network, rival } = world;
  const locks = createLocks({ ...remote(world, 10), sharesProcess: true }, { clock });
  let runs = 0;
  const compute = async () => {
    await sleep(clock, 50);
    if (++runs === 3) clock.timer(15, () => void rival.request("x", { steal: true }, () => sleep(clock, 3000)));
  };
  const calls = Array.from({ length: 4 }, () => singleFlight(locks, "x", { keep: 0, share: false }, compute));
  await clock.runUntilSettled(Promise.all(calls));
  expect(network.calls.length).toBeLessThan(40);
});

test("a failure resumes only one of the callers that share a wait", async () => {
  const { clock, store } = virtualLocks();
  const timer = vi.fn(clock.timer);
  const locks = createLocks({ ...store, sharesProcess: true }, { clock: { ...clock, timer } });
  const compute = vi.fn(fail);
  await settle(
    clock,
    Array.from({ length: CALLERS }, () => singleFlight(locks, "x", KEEP, compute)),
  );
  expect(compute).toHaveBeenCalledTimes(CALLERS);
  expect(timer.mock.calls.length).toBeLessThan(10 * CALLERS);
});

test("the next caller computes if the one whose turn it is has just been aborted", async () => {
  const { clock, store } = virtualLocks();
  // One run for each point at which the abort can come, counted in microtasks after the failure.
  for (let turns = 0; turns < 60; turns++) {
    const locks = createLocks({ ...store, sharesProcess: true }, { clock, prefix: `${turns}:` });
    const controller = new AbortController();
    const began = clock.monotonic();
    async function abortSoon(): Promise<void> {
      for (let turn = 0; turn < turns; turn++) await undefined;
      controller.abort();
    }
    await settle(clock, [
      singleFlight(locks, "x", KEEP, () => {
        void abortSoon();
        fail();
      }),
      singleFlight(locks, "x", { ...KEEP, signal: controller.signal }, fail),
      singleFlight(locks, "x", KEEP, () => 1),
    ]);
    expect(clock.monotonic() - began).toBeLessThan(1000);
  }
});

test("callers that share a computation take over if it releases its lease and then throws", async () => {
  const { clock, store } = virtualLocks();
  const locks = createLocks({ ...store, sharesProcess: true }, { clock });
  const began = clock.monotonic();
  const later = () => singleFlight(locks, "x", KEEP, () => sleep(clock, 200).then(() => clock.monotonic() - began));
  const first = singleFlight(locks, "x", KEEP, async (lease) => {
    await sleep(clock, 10);
    await lease.release();
    await sleep(clock, 90);
    fail();
  }).catch(() => "failed");
  const calls = Promise.all([first, later(), later(), sleep(clock, 50).then(later)]);
  expect(await clock.runUntilSettled(calls)).toEqual(["failed", 250, 250, 250]);
});

test("separate processes compute in turn without waiting for a heartbeat", async () => {
  const world = virtualLocks();
  const { clock } = world;
  const began = clock.monotonic();
  const processes = createCallers(20, { ...remote(world, 1), sharesProcess: true }, clock);
  await clock.runUntilSettled(Promise.all(processes.map((locks) => deleteResult(locks, "x"))));
  expect(clock.monotonic() - began).toBeLessThan(20 * 10);
});

// What can go wrong when a finished computation notifies its waiters over pub/sub.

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
