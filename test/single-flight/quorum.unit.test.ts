import { expect, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type LockBackendError, type LockEvent, type Locks, type Transport } from "../../src/index.ts";
import { quorum } from "../../src/quorum.ts";
import { deleteResult, SingleFlightError, singleFlight } from "../../src/single-flight.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { holdersOf, onlyForCommand, setTreatments, virtualQuorum } from "../support/virtual/quorum.ts";
import { BLACK_HOLE, type Call } from "../support/virtual/wire.ts";
import { KEEP, settle, sleep } from "./support.ts";

/** Creates three servers that can each be made unreachable, and independent callers. */
function world() {
  const clock = virtualClock();
  const stores = [1, 2, 3].map(() => memory({ clock }));
  const down = new Set<number>();
  const silent = new Set<number>();
  const reach = (index: number): Transport => {
    /** Looks up the server on every call, because a test may replace it with an empty one. */
    const through = async <T>(send: (store: Transport) => Promise<T>): Promise<T> => {
      if (down.has(index)) throw new Error("connection refused");
      return silent.has(index) ? new Promise<T>(() => {}) : send(stores[index] as Transport);
    };
    return {
      set: (...args) => through((store) => store.set(...args)),
      eval: (...args) => through((store) => store.eval(...args)),
    };
  };
  const locks: Locks[] = Array.from({ length: 4 }, () =>
    createLocks(quorum([reach(0), reach(1), reach(2)]), { clock }),
  );
  const results = () => stores.map((store) => store.entries().find(({ key }) => key === "result.qdb:lock:x")?.value);
  return { clock, stores, down, silent, locks: locks as [Locks, Locks, Locks, Locks], results };
}

test.each(["up", "down", "silent"] as const)(
  "one caller computes, a majority caches the result, and all callers get it: one server of three is %s",
  async (how) => {
    const all = world();
    const { clock, locks, results } = all;
    if (how !== "up") all[how].add(1);
    const compute = vi.fn(() => sleep(clock, 2000).then(() => "made"));
    const ends = await settle(
      clock,
      locks.map((each) => singleFlight(each, "x", KEEP, compute)),
    );
    expect(ends.map((end) => end.status === "fulfilled" && end.value)).toEqual(Array(4).fill("made"));
    expect(compute).toHaveBeenCalledTimes(1);
    const made = expect.stringMatching(/^\d{16} ="made"$/);
    expect(results()).toEqual([made, how === "up" ? made : undefined, made]);
  },
);

test("with two of three servers down, the call rejects without computing", async () => {
  const { clock, locks, down } = world();
  down.add(0).add(2);
  const compute = vi.fn();
  const error = await clock.runUntilSettled(rejection(singleFlight(locks[0], "x", KEEP, compute)));
  expect(error).toMatchObject({ code: "BACKEND", errors: [{}, {}] });
  expect(compute).not.toHaveBeenCalled();
});

test("a result held by only a minority is computed again, and the newer result wins", async () => {
  const { clock, locks, down, stores, results } = world();
  await clock.runUntilSettled(singleFlight(locks[0], "x", KEEP, () => "first"));
  // One server loses its data and another is down, so only one still has the result.
  const [a] = results();
  stores[1] = memory({ clock });
  down.add(2);
  const again = await clock.runUntilSettled(singleFlight(locks[1], "x", KEEP, () => "second"));
  expect(again).toBe("second");
  expect(Number.parseInt(results()[0] as string, 10)).toBeGreaterThan(Number.parseInt(a as string, 10));
  down.clear();
  // Two servers have the second result, and one has the first.
  expect(await clock.runUntilSettled(singleFlight(locks[2], "x", KEEP, vi.fn()))).toBe("second");
});

test("a lease that has lost its majority does not cache a usable result", async () => {
  const { clock, locks, down, results } = world();
  const flight = singleFlight(locks[0], "x", KEEP, async () => {
    down.add(2);
    await clock.runUntilSettled(locks[1].forceRelease("x"));
    down.clear();
    return "forced";
  });
  expect(await clock.runUntilSettled(rejection(flight))).toMatchObject({ code: "LOST", result: "forced" });
  expect(results().filter(Boolean).length).toBeLessThanOrEqual(1);
  const compute = vi.fn(() => "mine");
  expect(await clock.runUntilSettled(singleFlight(locks[2], "x", KEEP, compute))).toBe("mine");
  expect(compute).toHaveBeenCalledTimes(1);
});

test("the result is stored before the lock is released, and the next holder checks for it again", async () => {
  const { clock, locks, stores } = world();
  const compute = vi.fn(() => sleep(clock, 50).then(() => "made"));
  // The second caller checks before the first has stored its result, and requests the lock afterward.
  const first = singleFlight(locks[0], "x", KEEP, compute);
  await clock.advance(0);
  const slow = stores.map((store) => ({ store, send: store.eval }));
  for (const { store, send } of slow) {
    store.eval = async (...args) => {
      if (!args[0].includes("run_id")) return send(...args);
      await sleep(clock, 90);
      return send(...args);
    };
  }
  const second = singleFlight(locks[1], "x", { ...KEEP, ttl: "30s" }, compute);
  expect(await clock.runUntilSettled(Promise.all([first, second]))).toEqual(["made", "made"]);
  expect(compute).toHaveBeenCalledTimes(1);
  for (const { store, send } of slow) store.eval = send;
  await clock.advance(1000);
  expect((await clock.runUntilSettled(locks[2].query("x"))).held).toBe(false);
});

test("the lock is released only after a majority has the result", async () => {
  const { clock, locks, stores, results } = world();
  for (const store of stores.slice(1)) {
    const send = store.eval;
    store.eval = async (...args) => {
      // Delay the result on two of the three servers, so that later requests could overtake it.
      if (args[2][3]?.includes('="made"')) await sleep(clock, 50);
      return send(...args);
    };
  }
  expect(await clock.runUntilSettled(singleFlight(locks[0], "x", KEEP, () => "made"))).toBe("made");
  await clock.advance(1000);
  expect(results().filter(Boolean).length).toBeGreaterThanOrEqual(2);
});

test.each(["up", "down", "silent"] as const)(
  "fresh: one new run serves all callers that arrived during the previous one: one server of three is %s",
  async (how) => {
    const all = world();
    const { clock, locks } = all;
    if (how !== "up") all[how].add(1);
    await clock.runUntilSettled(singleFlight(locks[0], "x", KEEP, () => 0));
    const compute = vi.fn(() => sleep(clock, 2000).then(() => compute.mock.calls.length));
    const fresh = { ...KEEP, fresh: true, wait: "1m" } as const;
    const under = singleFlight(locks[0], "x", fresh, compute);
    await clock.advance(1000);
    const later = locks.slice(1).map((each) => singleFlight(each, "x", fresh, compute));
    await clock.advance(500);
    expect(await clock.runUntilSettled(singleFlight(locks[0], "x", KEEP, compute))).toBe(0);
    expect(await clock.runUntilSettled(Promise.all([under, ...later]))).toEqual([1, 2, 2, 2]);
  },
);

test("accept recomputes a rejected result once, and deleteResult removes it from a majority", async () => {
  const { clock, locks } = world();
  await clock.runUntilSettled(singleFlight(locks[0], "x", KEEP, () => "revoked"));
  const refresh = vi.fn(() => sleep(clock, 300).then(() => "new"));
  const options = { ...KEEP, accept: (kept: string) => kept !== "revoked" } as const;
  const calls = locks.map((each) => singleFlight(each, "x", options, refresh));
  expect(await clock.runUntilSettled(Promise.all(calls))).toEqual(Array(4).fill("new"));
  expect(refresh).toHaveBeenCalledTimes(1);
  await clock.runUntilSettled(deleteResult(locks[1], "x"));
  await clock.advance(2);
  expect(await clock.runUntilSettled(singleFlight(locks[2], "x", KEEP, () => "newest"))).toBe("newest");
});

test("deleteResult retries a failure that arrives, with a server's refusal, before the last confirmation", async () => {
  const setup = virtualQuorum();
  const { clock, locks, members } = setup;
  const read = (value: string) => clock.runUntilSettled(singleFlight(locks, "x", KEEP, () => value));
  await read("old");

  // Another caller has the third server's vote.
  await members[2]?.set("lock:x", "rival", { nx: true, px: 1000 });
  const failsOnce = ({ command, nth }: Call) =>
    command === "flight-store" && nth === 2 ? { refuses: new Error("connection reset") } : undefined;
  setTreatments(setup, failsOnce, onlyForCommand("flight-store", { responseDelay: 5 }));

  await clock.runUntilSettled(deleteResult(locks, "x"));
  expect(await read("new")).toBe("new");
});

test("a caller that arrives during an outage ignores a failure that was stored before it arrived", async () => {
  const { clock, locks, down } = world();
  const flight = (each: Locks, compute: () => Promise<string>) =>
    singleFlight(each, "x", { ...KEEP, onFailure: "fail" }, compute);
  await clock.runUntilSettled(rejection(flight(locks[0], () => Promise.reject(new Error("broken")))));
  const computing = flight(locks[1], () => sleep(clock, 2000).then(() => "made"));
  await clock.advance(100);
  down.add(0).add(2);
  const later = vi.fn();
  const waiting = flight(locks[2], later);
  await clock.advance(100);
  down.clear();
  const ends = await settle(clock, [computing, waiting]);
  expect(ends).toEqual(Array(2).fill({ status: "fulfilled", value: "made" }));
  expect(later).not.toHaveBeenCalled();
});

test("events contain no result, even if every client includes the command in its errors", async () => {
  const { clock, stores } = world();
  const events: LockEvent[] = [];
  const says = stores.map(
    (store): Transport => ({
      set: store.set,
      async eval(script, keys, args) {
        if (args.some((arg) => arg.includes('="hush"'))) throw new Error(`NOAUTH: ${args.join(" ")}`);
        return store.eval(script, keys, args);
      },
    }),
  );
  const locks = createLocks(quorum(says), { clock, onEvent: (event) => void events.push(event) });
  expect(await clock.runUntilSettled(singleFlight(locks, "x", KEEP, () => "hush"))).toBe("hush");
  const shown = JSON.stringify(
    events.map(({ error }) => [error?.message, (error as LockBackendError)?.errors?.map(String)]),
  );
  expect(shown).toContain("NOAUTH");
  expect(shown).not.toContain("hush");
});

const SHARING_FAILURES = { keep: "1m", onFailure: "fail" } as const;

test('onFailure: "fail": a waiter rejects without computing, and a later caller computes', async () => {
  const { clock, locks, rival } = virtualQuorum();
  const fail = () => new Promise((_, reject) => clock.timer(500, () => reject(new Error("broken"))));

  const first = rejection(singleFlight(rival, "x", SHARING_FAILURES, fail));
  await clock.advance(100);
  expect(await clock.runUntilSettled(rejection(singleFlight(locks, "x", SHARING_FAILURES, vi.fn())))).toBeInstanceOf(
    SingleFlightError,
  );
  await first;

  expect(await clock.runUntilSettled(singleFlight(locks, "x", SHARING_FAILURES, () => "made"))).toBe("made");
});

test('onFailure: "fail": a caller that never found the lock held computes', async () => {
  const setup = virtualQuorum();
  const { clock, locks, rival } = setup;
  setTreatments(setup, ...Array(3).fill(onlyForCommand("quorum-acquire", { requestDelay: 100 })));

  const flight = singleFlight(locks, "x", SHARING_FAILURES, () => "made");
  await clock.advance(10);
  await clock.runUntilSettled(
    rejection(singleFlight(rival, "x", SHARING_FAILURES, () => Promise.reject(new Error("broken")))),
  );

  expect(await clock.runUntilSettled(flight)).toBe("made");
});

test.for([{}, { wait: 0, maxOutage: "10s" }])(
  "singleFlight releases the lock and retries if it cannot read the result after the grant: %j",
  async (options) => {
    const setup = virtualQuorum();
    const second = ({ command, nth }: Call) =>
      command === "flight-query" && nth === 2 ? { refuses: new Error("connection refused") } : undefined;
    setTreatments(setup, second, second);
    const compute = vi.fn((lease) => lease.verify());

    expect(await setup.clock.runUntilSettled(singleFlight(setup.locks, "x", { keep: "1m", ...options }, compute))).toBe(
      true,
    );
    expect(compute).toHaveBeenCalledTimes(1);
    expect(holdersOf(setup)).toEqual(["", "", ""]);
  },
);

test("an abort while singleFlight reads the result after the grant releases the lock", async () => {
  const setup = virtualQuorum();
  const second = ({ command, nth }: Call) => (command === "flight-query" && nth === 2 ? BLACK_HOLE : undefined);
  setTreatments(setup, second, second);
  const controller = new AbortController();

  const flight = rejection(singleFlight(setup.locks, "x", { keep: "1m", signal: controller.signal }, vi.fn()));
  await setup.clock.advance(100);
  controller.abort("stop");
  expect(await flight).toBe("stop");
  await setup.clock.advance(1);

  expect(holdersOf(setup)).toEqual(["", "", ""]);
});

test("a computation that has lost its majority reports the loss, and no outage", async () => {
  const { clock, locks, members, events } = virtualQuorum();
  const compute = () => Promise.all(members.slice(1).map((member) => member.force("x", 30_000)));

  await failsWith("LOST", clock.runUntilSettled(singleFlight(locks, "x", { keep: "1m" }, compute)));
  expect(events.map(({ type }) => type)).toEqual(["acquired", "lost"]);
});

test('onFailure: "fail": a waiter does not compute if it only learns of the failure after its grant', async () => {
  const all = virtualQuorum();
  const { clock, locks, rival } = all;
  const options = { keep: "1m", onFailure: "fail" } as const;
  const failing = rejection(
    singleFlight(rival, "x", options, () => sleep(clock, 500).then(() => Promise.reject("broken"))),
  );
  await clock.advance(10);
  const compute = vi.fn();
  const waiting = rejection(singleFlight(locks, "x", options, compute));
  await clock.advance(10);

  setTreatments(all, ...Array(3).fill(onlyForCommand("quorum-acquire", { requestDelay: 1000 })));
  await clock.runUntilSettled(Promise.all([failing, waiting]));

  expect(compute).not.toHaveBeenCalled();
});

test.each([false, true])("retrying the store leaves a short lease time for its release: fresh %s", async (fresh) => {
  const setup = virtualQuorum({ ttl: "5s" });
  const { clock, locks, members } = setup;
  // Another caller has the third server's vote, so the lock is on a bare majority.
  await members[2]?.set("lock:x", "rival", { nx: true, px: 60_000 });

  const computed = singleFlight(locks, "x", { ...KEEP, fresh }, () => {
    setTreatments(setup, { refuses: new Error("connection refused") }, { requestDelay: 70 }, { requestDelay: 90 });
    return "made";
  });

  expect(await clock.runUntilSettled(computed)).toBe("made");
});

test("a result is stored on a majority although one server has lost the lock and another fails once", async () => {
  const all = virtualQuorum();
  const failsOnce = ({ command, nth }: Call) =>
    command === "flight-store" && nth === 1 ? { refuses: new Error("connection refused") } : undefined;
  setTreatments(all, undefined, failsOnce, onlyForCommand("flight-store", { responseDelay: 50 }));

  const flight = singleFlight(all.locks, "x", KEEP, async () => {
    await all.members[0]?.remove("x");
    return "first";
  });
  expect(await all.clock.runUntilSettled(flight)).toBe("first");

  expect(await all.clock.runUntilSettled(singleFlight(all.rival, "x", KEEP, () => "second"))).toBe("first");
});

test('onFailure: "fail": a later caller ignores a failure that it first saw on a minority', async () => {
  const { clock, down, locks } = world();
  const [failing, holder, later] = locks;
  down.add(0);
  const fail = () => Promise.reject(new Error("broken"));
  await clock.runUntilSettled(rejection(singleFlight(failing, "x", SHARING_FAILURES, fail)));
  const lease = await clock.runUntilSettled(holder.acquire("x"));
  down.clear();
  down.add(1);
  await clock.advance(10_000);

  const call = singleFlight(later, "x", SHARING_FAILURES, () => "made");
  await clock.advance(100);
  down.clear();
  const [outcome] = await settle<unknown>(clock, [call, sleep(clock, 5000).then(() => lease.release())]);

  expect(outcome).toEqual({ status: "fulfilled", value: "made" });
});
