// `maxOutage` sets how long a call keeps trying while the backend is unavailable, whatever its `wait` is.
import { describe, expect, test, vi } from "vitest";
import { AdapterError } from "../../../src/backend/adapter-error.ts";
import { createLocks, type Locks, type LocksOptions } from "../../../src/index.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { failsWith, outcome, rejection } from "../../support/outcome.ts";
import { DOWN, LOADING, sleep } from "../../support/virtual/faults-and-timing.ts";
import { startStopwatch, tokensOf } from "../../support/virtual/inspect.ts";
import { lockKeys, virtualLocks, virtualLocksWithoutGetMany } from "../../support/virtual/locks.ts";
import { MODES, virtualQueue } from "../../support/virtual/queue.ts";
import { virtualQuorum } from "../../support/virtual/quorum.ts";
import { BLACK_HOLE, LOST_REPLY, type Treatment } from "../../support/virtual/wire.ts";

const RESET: Treatment = { throws: new Error("read ECONNRESET") };
const RATE_LIMITED: Treatment = { refuses: new Error("HTTP 429") };
const FAULTS = Object.entries({ DOWN, LOADING, BLACK_HOLE, LOST_REPLY, RESET, RATE_LIMITED });

/** Locks whose requests get `treatment` for the first `ms` milliseconds. */
function inOutage(ms: number, treatment: Treatment, options: LocksOptions) {
  const fixture = virtualLocks(options);
  const elapsed = startStopwatch(fixture.clock);
  fixture.network.treat = () => (elapsed() < ms ? treatment : undefined);
  return { ...fixture, elapsed };
}

describe("a call that does not wait", () => {
  test.each(FAULTS)("outlasts a shorter outage: %s", async (_, treatment) => {
    const { clock, locks } = inOutage(3000, treatment, { maxOutage: "10s" });

    expect(await clock.runUntilSettled(locks.tryAcquire("x"))).toMatchObject({ held: true });
  });

  test.each(FAULTS)("rejects after maxOutage, with few requests: %s", async (_, treatment) => {
    const { clock, locks, network, elapsed } = inOutage(Infinity, treatment, { maxOutage: "1m" });

    await clock.runUntilSettled(failsWith("BACKEND", locks.tryAcquire("x")));

    expect(elapsed()).toBeGreaterThanOrEqual(58_990);
    expect(elapsed()).toBeLessThanOrEqual(60_000);
    expect(network.sent("acquire")).toBeLessThanOrEqual(11);
  });

  test.each(Object.entries({ DOWN, RATE_LIMITED }))("leaves time for its last response: %s", async (_, treatment) => {
    const { clock, locks, network, elapsed } = inOutage(0, DOWN, { maxOutage: "5s" });
    network.treat = () => (elapsed() < 4480 ? treatment : { responseDelay: 300 });

    expect(await clock.runUntilSettled(locks.tryAcquire("x"))).toMatchObject({ held: true });
  });

  test("does not wait for a holder that it finds after the outage", async () => {
    const { clock, locks, rival, elapsed } = inOutage(100, DOWN, { maxOutage: "1m" });
    await rival.acquire("x");

    expect(await clock.runUntilSettled(locks.tryAcquire("x"))).toBeNull();
    expect(elapsed()).toBeLessThan(400);
  });

  test("cleans up a grant whose response was lost", async () => {
    const { clock, locks, store } = inOutage(Infinity, LOST_REPLY, { maxOutage: "2s" });

    await clock.runUntilSettled(failsWith("BACKEND", locks.tryAcquire("x")));
    await clock.advance(1);

    expect(lockKeys(store)).toEqual([]);
  });

  test.each<[string, Treatment, LocksOptions]>([
    ["an error that a retry cannot fix", { refuses: new Error("WRONGPASS invalid password") }, {}],
    ["maxAttempts", DOWN, { maxAttempts: 1 }],
  ])("still rejects immediately after %s", async (_, treatment, options) => {
    const { locks } = inOutage(Infinity, treatment, { maxOutage: "1m", ...options });

    await failsWith("BACKEND", locks.tryAcquire("x"));
  });

  test("does not mistake its own late grant for a holder", async () => {
    const { clock, locks, network } = virtualLocks({ maxOutage: "10s", ttl: "2s" });
    network.treat = ({ command, nth }) => {
      if (command === "acquire") return nth === 1 ? { requestDelay: 1850 } : undefined;
      return { requestDelay: 900 };
    };

    const call = locks.request("x", { skipIfHeld: true }, () => {});

    await clock.runUntilSettled(failsWith("BACKEND", call));
  });

  test("stops retrying when its signal aborts", async () => {
    const { clock, locks, elapsed } = inOutage(Infinity, DOWN, { maxOutage: Infinity });
    const controller = new AbortController();
    clock.timer(9000, () => controller.abort("stop"));

    expect(await clock.runUntilSettled(rejection(locks.tryAcquire("x", { signal: controller.signal })))).toBe("stop");
    expect(elapsed()).toBe(9000);
  });
});

describe.each(MODES)("a %s waiter", (mode) => {
  async function behindHolder(options: LocksOptions) {
    const { clock, process } = await virtualQueue(mode, { fair: undefined });
    await process().locks.acquire("x", { ttl: "1h" });
    const { locks, network } = process(options);
    const calls = [1, 2, 3].map(() => outcome(locks.acquire("x")));
    await clock.advance(20_000);
    return { clock, network, outcomes: Promise.all(calls) };
  }
  const threeErrors = (code: string) => Array(3).fill({ error: { code } });

  test.each(FAULTS)("rejects in an outage that begins during the wait: %s", async (_, treatment) => {
    const { clock, network, outcomes } = await behindHolder({ maxOutage: "2s" });
    network.treat = () => treatment;
    const elapsed = startStopwatch(clock);

    expect(await clock.runUntilSettled(outcomes)).toMatchObject(threeErrors("BACKEND"));
    expect(elapsed()).toBeGreaterThan(1980);
    expect(elapsed()).toBeLessThanOrEqual(7000);
  });

  test("starts the count again after each response", async () => {
    const { clock, network, outcomes } = await behindHolder({ maxOutage: "4s", wait: "2m" });
    network.treat = ({ at }) => (at % 5000 < 2500 ? DOWN : undefined);

    expect(await clock.runUntilSettled(outcomes)).toMatchObject(threeErrors("TIMEOUT"));
  });

  test("times out if its wait ends first", async () => {
    const { clock, network, outcomes } = await behindHolder({ maxOutage: "1m", wait: "30s" });
    network.treat = () => DOWN;

    expect(await clock.runUntilSettled(outcomes)).toMatchObject(threeErrors("TIMEOUT"));
  });
});

describe.each([
  ["a waiting call", { wait: "2m" }],
  ["a single attempt", { wait: 0 }],
])("when the event loop is blocked, %s", (_, options) => {
  test.each([1990, 2300, 20_000])("does not take %i ms of that for an outage", async (ms) => {
    const { clock, locks, network } = virtualLocks({ maxOutage: "2s", ...options });
    // The client only sends its request once the event loop runs again.
    network.treat = ({ nth }) => (nth === 1 ? BLACK_HOLE : { responseDelay: 100 });

    const call = locks.acquire("x");
    clock.block(ms);

    expect(await clock.runUntilSettled(call)).toMatchObject({ held: true });
  });

  test("outlasts several stalls in a row", async () => {
    const { clock, locks } = inOutage(6000, BLACK_HOLE, { maxOutage: "2s", ...options });

    const call = locks.acquire("x");
    for (let stalls = 0; stalls < 3; stalls++) {
      clock.block(2300);
      await clock.advance(10);
    }

    expect(await clock.runUntilSettled(call)).toMatchObject({ held: true });
  });

  test("still gives up on an outage after a tenth stall", async () => {
    const { clock, locks } = inOutage(Infinity, BLACK_HOLE, { maxOutage: "2s", ...options });
    const onRejected = vi.fn();

    locks.acquire("x").catch(onRejected);
    for (let stalls = 0; stalls < 10; stalls++) {
      clock.block(2300);
      await clock.advance(10);
    }

    expect(onRejected.mock.calls).toMatchObject([[{ code: "BACKEND" }]]);
  });

  test("joins the names of a multi-key lock afterward", async () => {
    const { clock, locks, network } = virtualLocksWithoutGetMany({ maxOutage: "2s", ...options });
    network.treat = ({ command, nth }) => (command === "join" && nth <= 2 ? BLACK_HOLE : undefined);

    const call = locks.acquire(["a", "b"]);
    await clock.advance(1);
    clock.block(2300);

    expect(await clock.runUntilSettled(call)).toMatchObject({ held: true });
  });
});

test("a stall does not let a scheduled run retry after another instance's minHold", async () => {
  const options = { skipIfHeld: true, maxOutage: "20s", minHold: "30s" };
  const { clock, locks, rival } = inOutage(1, DOWN, {});
  const job = vi.fn();
  await rival.request("x", options, job);

  const call = failsWith("BACKEND", locks.request("x", options, job));
  await clock.advance(1);
  clock.block(35_000);

  expect((await clock.runUntilSettled(call)).message).toContain("blocked event loop");
  expect(job).toHaveBeenCalledOnce();
});

describe("behind a guarded transaction", () => {
  const BLOCKED = { refuses: new AdapterError("the holder is in a guarded transaction", { kind: "blocked" }) };

  test("a waiting call keeps trying to steal", async () => {
    const { clock, locks } = inOutage(5000, BLOCKED, { maxOutage: "2s" });

    expect(await clock.runUntilSettled(locks.acquire("x", { steal: true }))).toMatchObject({ held: true });
  });

  test("a single attempt to steal rejects immediately", async () => {
    const { clock, locks, elapsed } = inOutage(5000, BLOCKED, { maxOutage: "1m" });

    await clock.runUntilSettled(failsWith("BACKEND", locks.acquire("x", { steal: true, wait: 0 })));

    expect(elapsed()).toBe(0);
  });
});

test("the error says when maxOutage may be too short for a round trip", async () => {
  const { clock, locks } = inOutage(Infinity, { responseDelay: 400 }, { maxOutage: "250ms" });

  const { message } = await clock.runUntilSettled(failsWith("BACKEND", locks.acquire("x")));

  expect(message).toContain('"maxOutage" may also be too short');
});

test("a pause before the first request does not shorten the adapter's timeout", async () => {
  const { clock, store } = virtualLocks();
  const send = vi.spyOn(store, "eval");
  const monotonic = () => {
    clock.block(10);
    return clock.monotonic();
  };

  await createLocks(store, { clock: { ...clock, monotonic } }).tryAcquire("x", { maxOutage: "20s" });

  const [, , , timeout] = send.mock.calls[0] ?? [];
  expect(timeout).toBe(5000);
});

test("a call leaves no timer behind", async () => {
  const { clock, locks } = inOutage(1000, DOWN, { maxOutage: "20s" });

  await clock.runUntilSettled(locks.request(["a", "b"], { wait: 0 }, () => {}));

  expect(clock.pending.count).toBe(0);
});

test.each([0, "5m"])("with wait: %s, a call makes a last repeat if its first repeat is lost too", async (wait) => {
  const { clock, locks, network } = inOutage(14_000, BLACK_HOLE, { maxOutage: "20s", wait });

  expect(await clock.runUntilSettled(locks.acquire("x", { renew: true }))).toMatchObject({ held: true });
  expect(network.sent("acquire")).toBe(3);
});

test("a holder keeps its lock through a longer outage", async () => {
  const { clock, locks, network } = virtualLocks({ maxOutage: "1s" });

  const call = locks.request("x", async () => {
    network.treat = () => DOWN;
    await sleep(clock, 15_000);
    network.treat = () => undefined;
    await sleep(clock, 60_000);
  });

  expect(await clock.runUntilSettled(outcome(call))).toEqual({ value: undefined });
});

test.each([
  [{ wait: "2m", maxOutage: "2s" }, 2000],
  [{ wait: 0, maxOutage: "20s" }, 20_000],
])("with %o, a multi-key call gives up on joining its names after %i ms", async (options, ms) => {
  const { clock, locks, network, elapsed } = inOutage(0, DOWN, options);
  delete network.getMany;
  network.treat = ({ command }) => (command === "join" ? BLACK_HOLE : undefined);

  await clock.runUntilSettled(failsWith("BACKEND", locks.acquire(["a", "b"])));

  expect(elapsed()).toBe(ms);
});

describe("a single attempt at a multi-key lock", () => {
  test.each(["acquire", "join"])("has only one maxOutage if a later %s fails too", async (failing) => {
    const { clock, locks, network, elapsed } = inOutage(0, DOWN, { maxOutage: "20s", ttl: "2m" });
    delete network.getMany;
    let successes = 0;
    network.treat = ({ command }) => {
      if (elapsed() < 10_000) return DOWN;
      return successes++ > 0 && command === failing ? BLACK_HOLE : undefined;
    };

    await clock.runUntilSettled(failsWith("BACKEND", locks.tryAcquire(["a", "b"])));

    expect(elapsed()).toBeCloseTo(20_000);
  });

  test.each([
    ["is slow", { responseDelay: 1500 }],
    ["gets no response", BLACK_HOLE],
  ])("has only one maxOutage if the cleanup between two steps %s", async (_, cleanup) => {
    const { clock, locks, network, elapsed } = inOutage(0, DOWN, { maxOutage: "20s", ttl: "2m" });
    network.treat = ({ command }) => {
      if (elapsed() < 5000) return DOWN;
      if (command === "list-acquire") return { throws: new Error("ERR Error running script: execution timed out") };
      return command === "release" ? cleanup : BLACK_HOLE;
    };

    await clock.runUntilSettled(failsWith("BACKEND", locks.tryAcquire(["a", "b"])));

    expect(elapsed()).toBeCloseTo(20_000);
  });

  test("does not count the round trips to a healthy backend", async () => {
    const { clock, locks, network } = inOutage(Infinity, { responseDelay: 300 }, { maxOutage: "2s" });
    delete network.getMany;
    const names = Array.from({ length: 30 }, (_, index) => `account:${index}`);

    expect(await clock.runUntilSettled(locks.tryAcquire(names))).toMatchObject({ held: true });
  });
});

describe("callers that share a flight", () => {
  const flight = (locks: Locks, maxOutage: string | undefined, compute = () => "rates") =>
    singleFlight(locks, "x", { keep: "1m", wait: "2m", share: true, maxOutage }, compute);

  test("reject together, instead of one after another", async () => {
    const { clock, locks, elapsed } = inOutage(Infinity, DOWN, {});

    await clock.runUntilSettled(Promise.all([1, 2, 3].map(() => failsWith("BACKEND", flight(locks, "2s")))));

    expect(elapsed()).toBeCloseTo(2000, -2);
  });

  test("each keep their own maxOutage, and compute once", async () => {
    const { clock, locks } = inOutage(5000, DOWN, {});
    const compute = vi.fn(() => "rates");

    const calls = [undefined, "1s", "20s", "2s"].map((maxOutage) =>
      flight(locks, maxOutage, compute).catch((error) => error.code),
    );

    expect(await clock.runUntilSettled(Promise.all(calls))).toEqual(["rates", "BACKEND", "rates", "BACKEND"]);
    expect(compute).toHaveBeenCalledOnce();
  });
});

describe("on a quorum, a call that does not wait", () => {
  test("does not mistake its own failed attempt for a holder", async () => {
    const { clock, locks, wires } = virtualQuorum({ maxOutage: "20s" });
    const elapsed = startStopwatch(clock);
    for (const network of wires) {
      network.treat = ({ command, nth }) => {
        if (command === "quorum-acquire") return nth === 1 ? RESET : undefined;
        return elapsed() < 1000 ? DOWN : undefined;
      };
    }

    expect(await clock.runUntilSettled(locks.tryAcquire("x"))).toMatchObject({ held: true });
  });

  describe.each([
    ["with a vote", ["a", "b"]],
    ["without a vote", ["a", "b", "c"]],
  ])("%s among tokens that other callers have left behind", (_, letters) => {
    async function behindLeftovers(ms: number) {
      const { clock, locks, members } = virtualQuorum({ maxOutage: "20s" });
      for (const [server, letter] of letters.entries()) {
        await members[server]?.set("lock:x", `t${letter.repeat(22)}`, { nx: true, px: ms });
      }
      return { clock, locks };
    }

    test("gets the lock once they are gone", async () => {
      const { clock, locks } = await behindLeftovers(10_000);

      expect(await clock.runUntilSettled(locks.tryAcquire("x"))).toMatchObject({ held: true });
    });

    test("rejects if they outlast its maxOutage", async () => {
      const { clock, locks } = await behindLeftovers(60_000);

      const { message } = await clock.runUntilSettled(failsWith("BACKEND", locks.tryAcquire("x")));

      expect(message).toContain("the votes were split");
    });
  });

  test("repeats a split vote without the backoff of an outage", async () => {
    const { clock, locks, members } = virtualQuorum({ maxOutage: "1m" });
    // These tokens sort last, so the call gets the head start.
    for (const [server, letter] of ["a", "b"].entries()) {
      await members[server]?.set("lock:x", `t${letter.padStart(22, "z")}`, { nx: true, px: 1 });
    }
    const elapsed = startStopwatch(clock);

    const lease = await clock.runUntilSettled(locks.tryAcquire("x"));

    expect(lease).toMatchObject({ held: true });
    expect(elapsed()).toBeLessThan(125);
  });

  test("releases its last token if it is aborted after finding an earlier one", async () => {
    const { clock, locks, wires } = virtualQuorum({ maxOutage: "20s" });
    const controller = new AbortController();
    for (const network of wires) {
      network.treat = ({ command, nth }) => {
        if (command !== "quorum-acquire") return DOWN;
        if (nth === 2) clock.timer(1, () => controller.abort());
        return nth === 1 ? RESET : undefined;
      };
    }

    await clock.runUntilSettled(rejection(locks.tryAcquire("x", { signal: controller.signal })));
    await clock.advance(1);

    const network = wires[0]!;
    const lastToken = tokensOf(network, "quorum-acquire").at(-1);
    expect(network.calls.at(-1)).toMatchObject({ command: "quorum-release", token: lastToken });
  });

  test("still retries a split vote after several failures", async () => {
    const { clock, locks, members, wires } = virtualQuorum({ maxOutage: "1m" });
    // Two servers refuse four attempts, and then each has another caller's token.
    for (const [server, letter] of ["a", "b"].entries()) {
      wires[server]!.treat = ({ command, nth }) => {
        if (command !== "quorum-acquire" || nth > 5) return undefined;
        if (nth < 5) return LOADING;
        void members[server]?.set("lock:x", `t${letter.repeat(22)}`, { nx: true, px: 50 });
        return undefined;
      };
    }

    expect(await clock.runUntilSettled(locks.tryAcquire("x"))).toMatchObject({ held: true });
  });
});
