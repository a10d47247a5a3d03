import { equal, ok } from "../../../src/conformance/assert.ts";
import type { Commands } from "../../../src/conformance/index.ts";
import { sleep, startStopwatch, until } from "../../../src/conformance/time.ts";
import type { Wakeups } from "../../../src/index.ts";
import type { Fixture, Scenario, TimedScenario } from "./fixture.ts";
import { assumeInTime } from "./pace.ts";
import { createTap } from "./tap.ts";

const KEEP = { keep: "10m" } as const;

/** A computation that returns its run number. The first two runs block until `end` is called. */
function createCountedComputation(): { run: () => Promise<number>; begun: () => number; end: () => void } {
  let count = 0;
  let ended = 0;
  async function run(): Promise<number> {
    const mine = ++count;
    await until(() => mine > 2 || ended >= mine, `run ${mine} was not ended`);
    return mine;
  }
  return { run, begun: () => count, end: () => void ended++ };
}

/** Marks a call that is awaited later as handled, so that an early failure is not an unhandled rejection. */
function inBackground<T>(call: Promise<T>): Promise<T> {
  call.catch(() => {});
  return call;
}

function withoutHeartbeat(wakeups: Wakeups): Wakeups {
  return { ...wakeups, listen: (...args) => wakeups.listen(...args), interval: 3_600_000 };
}

/** One caller computes the result, and the others share it. */
export function testSingleFlight(scenario: Scenario, timed: TimedScenario): void {
  timed("fresh: callers ignore a run that started earlier, and share the next one", async (fixture, ms) => {
    await assertNextRunIsShared(fixture, ms(200), async () => {});
  });

  timed("a caller that stops waiting does not keep the others from being notified", async (fixture, ms) => {
    const { transport, open, otherLocks, singleFlight } = fixture;
    const { run, begun, end } = createCountedComputation();
    const { wakeups } = transport;
    // Without heartbeats or an expiring lock, only a notification can end a wait in time.
    const options = { ...KEEP, ttl: "5m", wait: "5m" } as const;
    const quiet = Object.assign(createTap(transport).transport, wakeups && { wakeups: withoutHeartbeat(wakeups) });

    const computing = inBackground(singleFlight(otherLocks, "x", options, run));
    await until(begun, "no computation started");

    // `fair: false` would turn notifications off.
    const waiter = () => open(quiet, { fair: undefined });
    const controller = new AbortController();
    const leaving = singleFlight(waiter(), "x", { ...options, signal: controller.signal }, run).catch(() => {});
    const staying = Promise.all([waiter(), waiter()].map((each) => singleFlight(each, "x", options, run)));
    let isSettled = false;
    staying.finally(() => (isSettled = true)).catch(() => {});
    await sleep(ms(100));

    controller.abort();
    await leaving;
    await sleep(ms(50));

    end();
    await computing;
    const elapsed = startStopwatch();
    await until(() => isSettled || elapsed() > ms(300), "the clock stopped");
    assumeInTime(isSettled, "the callers that kept waiting were not notified");
    equal((await staying).join(), "1,1", "the results of the callers that kept waiting");
  });

  scenario(
    "accept: a rejected result is recomputed once and never returned",
    async ({ locks, otherLocks, singleFlight }) => {
      await singleFlight(locks, "x", KEEP, () => "revoked");

      let refreshed = 0;
      const options = { ...KEEP, accept: (kept: string) => kept !== "revoked" };
      const refresh = async () => {
        await sleep(50);
        return `new ${++refreshed}`;
      };

      const calls = [locks, otherLocks, locks, otherLocks].map((each) => singleFlight(each, "x", options, refresh));
      equal((await Promise.all(calls)).join(), "new 1,new 1,new 1,new 1", "the results");
    },
  );

  scenario("deleteResult: the next caller computes", async ({ locks, otherLocks, singleFlight, deleteResult }) => {
    await singleFlight(locks, "x", KEEP, () => "old");
    await deleteResult(otherLocks, "x");
    // The deletion takes effect after a millisecond.
    await sleep(20);
    equal(await singleFlight(locks, "x", KEEP, () => "new"), "new", "the result after deleteResult()");
  });

  scenario("cached: a stale result is served during one refresh, whose result is fresh", async (fixture) => {
    const { locks, otherLocks, cached, waitUntil, cleanedUp } = fixture;
    const { run, begun, end } = createCountedComputation();
    // A slow machine must not bypass the cache, or lose the lock.
    const options = { ...KEEP, stale: "10m", ttl: "1m", maxOutage: "1m", waitUntil };
    await cached(locks, "x", options, () => 0);

    // The age only depends on the fencing token, so this also checks that it is the backend's time in microseconds.
    const stale = { ...options, keep: "20ms" };
    await until(async () => {
      const results = await Promise.all([locks, otherLocks].map((each) => cached(each, "x", stale, run)));
      equal(results.join(), "0,0", "the stale results");
      await sleep(20);
      return begun();
    }, "no refresh started");
    end();
    await cleanedUp();

    equal(await cached(otherLocks, "x", options, run), 1, "the refreshed result");
    await cleanedUp();
    equal(begun(), 1, "the number of refreshes");
  });
}

/** Tests `fresh` when Redis evicts the lock's record during a computation. */
export function testEvictedFlights(timed: TimedScenario, commands: Commands): void {
  timed("fresh: callers ignore an earlier run even if the lock's record is evicted", async (fixture, ms) => {
    await assertNextRunIsShared(fixture, ms(200), async () => {
      ok(await commands(["DEL", `fence.7t5:${fixture.prefix}x`]), "there was no record");
    });
  });
}

async function assertNextRunIsShared(
  { locks, otherLocks, singleFlight }: Fixture,
  timeToSend: number,
  meanwhile: () => Promise<void>,
): Promise<void> {
  const { run, begun, end } = createCountedComputation();
  const options = { ...KEEP, fresh: true };
  const firstCall = inBackground(singleFlight(locks, "x", options, run));
  await until(begun, "no computation started");
  await meanwhile();

  const later = [otherLocks, locks, otherLocks].map((each) => inBackground(singleFlight(each, "x", options, run)));
  // Give each of them time to send its first request.
  await sleep(timeToSend);

  end();
  equal(await firstCall, 1, "the result of the first caller");

  await until(() => begun() === 2, "no second computation started");
  end();
  const results = await Promise.all(later);
  ok(!results.includes(1), "a caller got the result of a run that had started before its call");
  // A caller whose first request arrives during the second run rightly waits for a third.
  assumeInTime(results.join() === "2,2,2", `the callers did not share the second run, but got ${results.join()}`);
}
