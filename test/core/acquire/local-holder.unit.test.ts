// A polling caller omits most of its polls while its own instance holds the lock.
import { describe, expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { internalsOf } from "../../../src/core/context.ts";
import { type AcquireOptions, createLocks, type Lease, type Locks } from "../../../src/index.ts";
import { quorum } from "../../../src/quorum.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { virtualClock } from "../../../src/testing.ts";
import { failsWith, rejection } from "../../support/outcome.ts";
import { DOWN, sleep } from "../../support/virtual/faults-and-timing.ts";
import { startStopwatch } from "../../support/virtual/inspect.ts";
import { type VirtualLocks, virtualLocks } from "../../support/virtual/locks.ts";
import { type Wire, wire } from "../../support/virtual/wire.ts";

const nothing = () => {};

const pollsOn = ({ calls }: Wire) => calls.filter(({ command }) => command.endsWith("acquire"));

/** Lets a wait for "x" time out, and returns when its polls were sent, from its start. */
async function timeOut({ clock, network }: VirtualLocks, call: () => Promise<unknown>): Promise<number[]> {
  const began = clock.monotonic();
  network.calls.length = 0;

  await clock.runUntilSettled(failsWith("TIMEOUT", call()));
  return pollsOn(network).map(({ at }) => Math.round(at - began));
}

/** A default wait sends about 25 polls, or 10 if it omits them. */
const MOST_POLLS_IF_OMITTED = 12;

describe("behind a local holder", () => {
  test("a caller sends its first and last attempts, and about one poll a second", async () => {
    const all = virtualLocks();
    await all.locks.acquire("x");

    const times = await timeOut(all, () => all.locks.acquire("x"));

    const gaps = times.slice(1, -1).map((at, index) => at - (times[index] as number));
    expect([times[0], times.at(-1)]).toEqual([0, 9990]);
    expect(Math.min(...gaps)).toBeGreaterThanOrEqual(1000);
    expect(Math.max(...gaps)).toBeLessThanOrEqual(2000);
  });

  test("twenty callers share that poll", async () => {
    const all = virtualLocks();
    await all.locks.acquire("x");

    const times = await timeOut(all, () => Promise.all(Array.from({ length: 20 }, () => all.locks.acquire("x"))));

    expect(times.filter((at) => at > 0 && at < 9990)).toHaveLength(9);
  });

  test.each<[string, (locks: Locks) => Promise<unknown>]>([
    ["one name of a list", (locks) => locks.acquire(["w", "x"])],
    ["a lease of derived locks", (locks) => locks.withOptions({ owner: "other" }).acquire("x")],
    ["a restored lease", async (locks) => locks.restore((await locks.acquire("x")).handOver()).verify()],
  ])("that is %s, polls are omitted too", async (_, hold) => {
    const all = virtualLocks();
    await hold(all.locks);

    const times = await timeOut(all, () => all.locks.acquire("x"));

    expect(times.length).toBeLessThanOrEqual(MOST_POLLS_IF_OMITTED);
  });

  test("an omitted poll advances the backoff", async () => {
    const all = virtualLocks();
    const lease = await all.locks.acquire("x");
    const call = timeOut(all, () => all.locks.acquire("x", { wait: "20s" }));
    await all.clock.advance("10s");
    lease.handOver();

    const later = (await call).filter((at) => at > 10_000);

    // From the start of the backoff, there would be over 20.
    expect(later.length).toBeLessThan(14);
  });

  test("the attempt at the holder's expiry is sent", async () => {
    const { clock, locks } = virtualLocks();
    const lease = await locks.acquire("x", { ttl: "600ms" });
    const elapsed = startStopwatch(clock);
    const call = locks.request("x", elapsed);
    await clock.advance(1);
    // The caller only knows the earlier expiry, after which the lease has lost its lock.
    await lease.extend("1m");
    await locks.forceRelease("x");

    expect(await clock.runUntilSettled(call)).toBe(601);
  });

  test("a timeout names the holder in the caller's own response", async () => {
    const { clock, locks, rival } = virtualLocks();
    await locks.acquire("x", { owner: "local" });
    const call = failsWith("TIMEOUT", locks.acquire("x", { wait: "500ms" }));
    await clock.advance(1);
    await rival.acquire("x", { owner: "thief", steal: true });

    expect(await clock.runUntilSettled(call)).toMatchObject({ holder: "thief" });
  });

  test("an abort ends the wait after an omitted poll", async () => {
    const { clock, locks, network } = virtualLocks();
    await locks.acquire("x");
    const controller = new AbortController();
    const call = rejection(locks.acquire("x", { signal: controller.signal }));
    await clock.advance(500);

    controller.abort("stop");

    expect([await call, pollsOn(network).length]).toEqual(["stop", 2]);
  });

  test("close ends the wait after an omitted poll", async () => {
    const { clock, locks, network } = virtualLocks();
    await locks.acquire("x");
    const call = failsWith("CLOSED", locks.acquire("x"));
    await clock.advance(500);

    await clock.runUntilSettled(Promise.all([locks.close(), call]));

    expect([pollsOn(network).length, clock.pending.count]).toEqual([2, 0]);
  });
});

describe("every poll is sent", () => {
  test.each<AcquireOptions>([{ retry: { max: 999 } }, { maxAttempts: 100 }, { maxOutage: "5s" }, { fair: true }])(
    "by a caller with %o",
    async (options) => {
      const all = virtualLocks();
      await all.locks.acquire("x");

      const times = await timeOut(all, () => all.locks.acquire("x", options));

      expect(times.length).toBeGreaterThan(MOST_POLLS_IF_OMITTED);
    },
  );

  test.each<AcquireOptions>([{ fair: true }, { mode: "shared" }, { steal: true }])(
    "behind a lease with %o, even if it was granted after a plain response",
    async (options) => {
      const all = virtualLocks();
      const earlier = await all.rival.acquire("x");
      const call = timeOut(all, () => all.locks.acquire("x", { wait: "900ms" }));
      await all.clock.advance(1);
      await earlier.release();
      await all.locks.acquire("x", options);

      expect((await call).length).toBeGreaterThan(6);
    },
  );

  test("behind a holder whose release hands the lock over", async () => {
    const all = virtualLocks();
    all.network.wakeups = all.store.wakeups;
    await all.locks.acquire("x");

    const times = await timeOut(all, () => all.locks.acquire("x", { fair: false, wait: "900ms" }));

    expect(times.length).toBeGreaterThan(5);
  });

  test("by a shared caller, whose polls decide when it joins the queue", async () => {
    const all = virtualLocks();
    await all.locks.acquire("x");

    const times = await timeOut(all, () => all.locks.acquire("x", { mode: "shared", wait: "900ms" }));

    expect(times.length).toBeGreaterThan(5);
  });

  test("after a failure", async () => {
    const all = virtualLocks();
    await all.locks.acquire("x");
    all.network.treat = ({ command, nth }) => (command === "acquire" && nth > 2 ? DOWN : undefined);

    const times = await timeOut(all, () => all.locks.acquire("x"));

    expect(times.length).toBeGreaterThan(MOST_POLLS_IF_OMITTED);
  });

  test("by singleFlight", async () => {
    const all = virtualLocks();
    await all.locks.acquire("x");

    const times = await timeOut(all, () => singleFlight(all.locks, "x", { keep: "1m" }, nothing));

    expect(times.length).toBeGreaterThan(MOST_POLLS_IF_OMITTED);
  });

  test("on a quorum", async () => {
    const clock = virtualClock();
    const servers = [1, 2, 3].map(() => wire(memory({ clock }), clock));
    const locks = createLocks(quorum(servers), { clock });
    await locks.acquire("x");

    await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire("x")));

    expect(pollsOn(servers[0] as Wire).length).toBeGreaterThan(MOST_POLLS_IF_OMITTED);
  });
});

type Ending = (lease: Lease, all: VirtualLocks) => Promise<unknown>;

describe.each([1, 20])("%i waiters get their turns", (waiters) => {
  test.each<[string, Ending, number]>([
    ["released", (lease) => lease.release(), 250],
    ["handed over and released", (lease, { rival }) => rival.restore(lease.handOver()).release(), 250],
    ["forced", (_, { rival }) => rival.forceRelease("x"), 1200],
    ["stolen and released", (_, { rival }) => rival.request("x", { steal: true }, nothing), 1200],
    ["left to expire", async () => {}, 1701],
  ])("once the local lease is %s", async (_, end, firstTurnWithin) => {
    const all = virtualLocks();
    const { clock, locks } = all;
    const lease = await locks.acquire("x", { ttl: "2s" });
    const turns: number[] = [];
    const calls = Array.from({ length: waiters }, () =>
      locks.request("x", () => {
        turns.push(clock.monotonic());
        return sleep(clock, 20);
      }),
    );
    await clock.advance(300);
    const endedAt = clock.monotonic();

    await end(lease, all);
    await clock.runUntilSettled(Promise.all(calls));

    const [first = Infinity] = turns;
    expect(first - endedAt).toBeLessThanOrEqual(firstTurnWithin);
    // A lease that has not noticed its loss must not slow down the later turns.
    expect(clock.monotonic() - first).toBeLessThan(3000);
  });
});

describe("the lease of a Worker request that has ended", () => {
  /** No timer of that request fires again. */
  async function acquireInEndedRequest() {
    const clock = virtualClock();
    const request = { hasEnded: false };
    const stopsTimers = Object.assign(Object.create(clock), {
      timer: (ms: number, callback: () => void) => clock.timer(ms, request.hasEnded ? callback : nothing),
    });
    const locks = createLocks(wire(memory({ clock }), clock), { clock: stopsTimers });
    const { signal } = await locks.acquire("x", { ttl: "2s", renew: true });
    request.hasEnded = true;
    return { clock, locks, signal };
  }

  test("delays nobody beyond its expiry, and its signal is left alone", async () => {
    const { clock, locks, signal } = await acquireInEndedRequest();
    const elapsed = startStopwatch(clock);

    const waited = await clock.runUntilSettled(locks.request("x", elapsed));

    expect([waited, signal.aborted]).toEqual([2001, false]);
  });

  test("is forgotten by a later call for another lock", async () => {
    const { clock, locks } = await acquireInEndedRequest();
    await clock.advance("2m");

    await locks.request("y", nothing);

    expect(internalsOf(locks, "the test").context.localHolders.size).toBe(0);
  });
});
