// Many callers wait for computations that store nothing, so each has to compute in turn.
import { expect, test, vi } from "vitest";
import { createLocks, type Locks, type Transport, type Wakeups } from "../../src/index.ts";
import { deleteResult, singleFlight } from "../../src/single-flight.ts";
import { lockKeys, type VirtualLocks, virtualLocks } from "../support/virtual/locks.ts";
import { createCallers, KEEP, settle, sleep } from "./support.ts";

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
