/** A Worker spreads the polls of a long wait, so that it stays within the free plan's subrequests. */
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { type AcquireOptions, createLocks, type LocksOptions } from "../../../src/index.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { failsWith } from "../../support/outcome.ts";
import { sleep } from "../../support/virtual/faults-and-timing.ts";
import { type VirtualLocks, virtualLocks } from "../../support/virtual/locks.ts";
import { type Wire, wire } from "../../support/virtual/wire.ts";

/** A wait must leave some of the 50 subrequests for the work and its release. */
const MOST_REQUESTS = 45;
const SEEDS = [1, 2, 3, 4, 5];

/** A queue entry outlasts a delay of this length, in milliseconds. */
const LONGEST_COVERED_PAUSE = 9000;

const setUserAgent = (userAgent: string) => void vi.stubGlobal("navigator", { userAgent });
beforeEach(() => setUserAgent("Cloudflare-Workers"));
afterEach(() => void vi.unstubAllGlobals());

const delaysOf = (times: number[]): number[] =>
  times.slice(1).map((at, index) => Math.round(at - (times[index] as number)));
const timesOf = ({ calls }: Wire): number[] => calls.map(({ at }) => at);

/** Returns when each request was sent, from the start of a wait that times out behind a renewing holder. */
async function timeOut(options: AcquireOptions, { seed = 1, holder = {}, listens = false } = {}): Promise<number[]> {
  const { clock, store, network, locks, rival } = virtualLocks({}, seed);
  if (listens) network.wakeups = store.wakeups;
  await rival.acquire("x", { renew: true, maxHold: "1h", ...holder });
  const began = clock.monotonic();

  await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire("x", options)));
  return timesOf(network).map((at) => at - began);
}

async function timeOutInNode(...args: Parameters<typeof timeOut>): Promise<number[]> {
  setUserAgent("Node.js/24");
  return timeOut(...args);
}

/** Another request's locks, which poll. */
function createWorker({ store, clock }: VirtualLocks, options: LocksOptions = {}) {
  const network = wire(store, clock, () => ({ requestDelay: 10, responseDelay: 10 }));
  return { network, locks: createLocks(network, { clock, onEvent() {}, ...options }) };
}

describe("a long wait", () => {
  test.each([30_000, 60_000, 300_000, 960_000])(
    "of %i ms fits the free plan, and polls until its end",
    async (wait) => {
      for (const seed of SEEDS) {
        const times = await timeOut({ wait }, { seed });

        expect(times.length).toBeLessThanOrEqual(MOST_REQUESTS);
        expect(times.at(-1)).toBeGreaterThan(wait - 100);
      }
    },
  );

  test("polls as usual for two seconds", async () => {
    const early = (times: number[]) => times.filter((at) => at < 2000);

    expect(early(await timeOut({ wait: "5m" }))).toEqual(early(await timeOutInNode({ wait: "5m" })));
  });

  test("never sleeps for more than half of the time that it has waited", async () => {
    const times = (await timeOut({ wait: "15m" })).filter((at) => at >= 2000);

    const shares = delaysOf(times).map((delay, index) => delay / (times[index] as number));
    expect(Math.max(...shares)).toBeLessThanOrEqual(0.5);
  });

  test("has jitter", async () => {
    const delays = delaysOf(await timeOut({ wait: "5m" })).slice(-12, -2);

    expect(Math.max(...delays) - Math.min(...delays)).toBeGreaterThan(2000);
  });

  test("does not return at each expiry of a holder that renews", async () => {
    const times = await timeOut({ wait: "5m" }, { holder: { ttl: "2s" } });

    expect(times.length).toBeLessThanOrEqual(MOST_REQUESTS);
  });

  test.each<[string, AcquireOptions, { listens?: boolean }]>([
    ["the default wait", {}, {}],
    ["a wait of over 16 minutes", { wait: 960_001 }, {}],
    ["its own retry", { wait: "1m", retry: { max: 1000 } }, {}],
    ["pub/sub", { wait: "1m", fair: false }, { listens: true }],
  ])("is not spread with %s", async (_, options, setup) => {
    expect(await timeOut(options, setup)).toEqual(await timeOutInNode(options, setup));
  });

  test("is not spread outside workerd", async () => {
    const delays = delaysOf(await timeOutInNode({ wait: "1m" }));

    expect(Math.max(...delays)).toBeLessThanOrEqual(1000);
  });
});

describe("a queued caller", () => {
  test("of a semaphore fits the free plan behind holders that renew", async () => {
    const world = virtualLocks();
    const holder = { limit: 2, ttl: "2s", renew: true };
    await Promise.all([world.rival.acquire("x", holder), world.rival.acquire("x", holder)]);

    await world.clock.runUntilSettled(failsWith("TIMEOUT", world.locks.acquire("x", { limit: 2, wait: "5m" })));

    expect(world.network.calls.length).toBeLessThanOrEqual(MOST_REQUESTS);
  });

  test("sleeps for more than a second in a slow queue", async () => {
    const world = virtualLocks();
    const { clock, store } = world;
    const service = createLocks(store, { clock, wait: "5m" });
    const turns = Array.from({ length: 50 }, () => service.request("x", () => sleep(clock, 1000)));
    await clock.advance(1);
    const { locks, network } = createWorker(world);

    await clock.runUntilSettled(Promise.all([...turns, locks.request("x", { wait: "5m" }, () => {})]));

    expect(network.calls.length).toBeLessThanOrEqual(60);
  });

  test("shortens its delay, so that a semaphore serves a crowd in time", async () => {
    const world = virtualLocks();
    const work = () => sleep(world.clock, 1000).then(() => "served");
    const calls = Array.from({ length: 100 }, () =>
      createWorker(world).locks.request("x", { limit: 3, wait: "1m" }, work),
    );

    expect(await world.clock.runUntilSettled(Promise.all(calls))).toEqual(Array(100).fill("served"));
  });

  test("that is exclusive keeps its entry, so that readers cannot starve it", async () => {
    const times = await timeOut({ wait: "15m" }, { holder: { mode: "shared" } });

    expect(Math.max(...delaysOf(times))).toBe(LONGEST_COVERED_PAUSE);
  });

  test("of a semaphore gets a permit that is released during its last long sleep", async () => {
    for (const seed of SEEDS) {
      for (const releasedAt of [840_000, 860_000, 880_000, 890_000]) {
        const world = virtualLocks({}, seed);
        const { clock, rival } = world;
        const holder = { limit: 2, ttl: "1h" };
        const [first] = await Promise.all([rival.acquire("x", holder), rival.acquire("x", holder)]);
        clock.timer(releasedAt, () => void first.release());

        const call = createWorker(world).locks.request("x", { limit: 2, wait: "15m" }, () => "served");

        expect(await clock.runUntilSettled(call)).toBe("served");
      }
    }
  });
});

describe("singleFlight", () => {
  async function timeOutBehindComputation(keep: string): Promise<number[]> {
    const { clock, network, locks, rival } = virtualLocks();
    const computation = singleFlight(rival, "x", { keep }, () => sleep(clock, 70_000));
    await clock.advance(1);

    await clock.runUntilSettled(
      failsWith(
        "TIMEOUT",
        singleFlight(locks, "x", { keep, wait: "1m" }, () => {}),
      ),
    );
    await clock.runUntilSettled(computation);
    return timesOf(network);
  }

  test("spreads its polls", async () => {
    expect((await timeOutBehindComputation("1h")).length).toBeLessThanOrEqual(MOST_REQUESTS);
  });

  test("still polls twice per keep", async () => {
    expect(Math.max(...delaysOf(await timeOutBehindComputation("2s")))).toBeLessThanOrEqual(1000);
  });
});
