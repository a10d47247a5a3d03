// Which cached result a call gets: `fresh`, `accept` and `deleteResult`.
/**
 * Covers what can go wrong between a trigger and the run that it requests:
 *
 * - A run that has read the old data is in progress when the call starts. Neither its result nor its failure applies to
 *   this caller.
 * - A result is already cached when the call starts.
 * - The run ends between the caller's first and second requests.
 * - Redis executes the first request but the response is lost, so the caller only learns later which run was the last.
 * - Many callers want a new run at the same time. One of them computes, and the others get its result.
 * - The computing caller crashes.
 * - Callers in one process share a wait that one of them started before the others arrived.
 */
import { describe, expect, test, vi } from "vitest";
import { createLocks, type Locks } from "../../src/index.ts";
import { deleteResult, singleFlight } from "../../src/single-flight.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { LOST_REPLY } from "../support/virtual/wire.ts";
import { createCallers, KEEP, resultOf, settle, sleep } from "./support.ts";

const FRESH = { ...KEEP, fresh: true } as const;

/** Creates a computation that takes `ms` milliseconds and records when each run starts. */
function runs({ clock }: Pick<ReturnType<typeof virtualLocks>, "clock">, ms = 1000) {
  const began: number[] = [];
  const run = vi.fn(async () => {
    const mine = began.push(clock.monotonic());
    await sleep(clock, ms);
    return mine;
  });
  return { began, run };
}

test("a fresh call ignores the cached result, which other callers keep getting in the meantime", async () => {
  const world = virtualLocks();
  const { clock, store } = world;
  const [one, two, three] = createCallers(3, store, clock) as [Locks, Locks, Locks];
  const { run } = runs(world);
  expect(await clock.runUntilSettled(singleFlight(one, "x", KEEP, run))).toBe(1);
  const fresh = singleFlight(two, "x", FRESH, run);
  await clock.advance(500);
  expect(await singleFlight(three, "x", KEEP, run)).toBe(1);
  expect(await clock.runUntilSettled(fresh)).toBe(2);
  expect(await singleFlight(three, "x", KEEP, run)).toBe(2);
});

test("a fresh call ignores a run that started earlier, and one new run serves all callers that arrived during it", async () => {
  const world = virtualLocks();
  const { clock, store } = world;
  const { run } = runs(world);
  const [first, ...others] = createCallers(20, store, clock) as [Locks, ...Locks[]];
  const under = singleFlight(first, "x", FRESH, run);
  await clock.advance(500);
  const later = others.map((locks) => singleFlight(locks, "x", FRESH, run));
  expect(await clock.runUntilSettled(under)).toBe(1);
  expect(await clock.runUntilSettled(Promise.all(later))).toEqual(Array(19).fill(2));
  expect(run).toHaveBeenCalledTimes(2);
});

test("a fresh call ignores a run that ends between two of its requests", async () => {
  const world = virtualLocks();
  const { clock, locks, rival, network } = world;
  const { run } = runs(world);
  const under = singleFlight(rival, "x", KEEP, run);
  await clock.advance(990);
  network.treat = ({ nth }) => ({ responseDelay: nth === 1 ? 20 : 0 });
  const later = singleFlight(locks, "x", FRESH, run);
  expect(await clock.runUntilSettled(Promise.all([under, later]))).toEqual([1, 2]);
});

test("a fresh call ignores an earlier run even if its first response is lost", async () => {
  const world = virtualLocks();
  const { clock, locks, rival, network } = world;
  const { began, run } = runs(world, 4000);
  const under = singleFlight(rival, "x", KEEP, run);
  await clock.advance(100);
  network.treat = ({ nth }) => (nth === 1 ? LOST_REPLY : undefined);
  const called = clock.monotonic();
  const later = singleFlight(locks, "x", { ...FRESH, commandTimeout: "1s", wait: "1m" }, run);
  const [, mine] = await clock.runUntilSettled(Promise.all([under, later]));
  expect(began[mine - 1]).toBeGreaterThanOrEqual(called);
});

test("if the computing caller crashes, the next one computes after its TTL", async () => {
  const world = virtualLocks();
  const { clock, store } = world;
  const { run } = runs(world);
  const [dead, ...others] = createCallers(4, store, clock) as [Locks, ...Locks[]];
  void singleFlight(dead, "x", { ...FRESH, ttl: "5s", renew: false }, () => new Promise(() => {})).catch(() => {});
  await clock.advance(0);
  const later = others.map((locks) => singleFlight(locks, "x", { ...FRESH, wait: "1m" }, run));
  expect(await clock.runUntilSettled(Promise.all(later))).toEqual([1, 1, 1]);
});

describe("a run that fails", () => {
  const BROKEN = new Error("broken");

  /** One run is in progress when the other callers arrive. It fails, and so does the next run if `both` is set. */
  async function failing(onFailure: "retry" | "fail", both: boolean) {
    const { clock, store } = virtualLocks();
    const [first, ...others] = createCallers(5, store, clock) as [Locks, ...Locks[]];
    const run = vi.fn(async () => {
      const mine = run.mock.calls.length;
      await sleep(clock, 1000);
      if (mine === 1 || (both && mine === 2)) throw BROKEN;
      return mine;
    });
    const options = { ...FRESH, onFailure } as const;
    const under = singleFlight(first, "x", options, run);
    await clock.advance(500);
    const ends = await settle(clock, [under, ...others.map((locks) => singleFlight(locks, "x", options, run))]);
    return ends.map((end) => (end.status === "fulfilled" ? end.value : end.reason.name)).sort();
  }

  test.each(["retry", "fail"] as const)(
    "does not fail callers that arrived after it started: onFailure %j",
    async (how) => {
      expect(await failing(how, false)).toEqual([2, 2, 2, 2, "Error"]);
    },
  );

  test("fails the callers that waited for it, or is retried, depending on onFailure", async () => {
    const told = Array(3).fill("SingleFlightError");
    expect(await failing("fail", true)).toEqual(["Error", "Error", ...told]);
    expect(await failing("retry", true)).toEqual([3, 3, 3, "Error", "Error"]);
  });

  test("leaves the older result cached for callers without these options", async () => {
    const { clock, locks, rival } = virtualLocks();
    await singleFlight(rival, "x", KEEP, () => "old");
    expect(await rejection(singleFlight(locks, "x", FRESH, () => Promise.reject(BROKEN)))).toBe(BROKEN);
    await clock.advance(10);
    expect(await singleFlight(rival, "x", KEEP, () => "new")).toBe("old");
  });
});

test("a fresh run with keep: 0 deletes the older result", async () => {
  const { clock, locks, rival } = virtualLocks();
  await singleFlight(rival, "x", KEEP, () => "old");
  expect(await singleFlight(locks, "x", { keep: 0, fresh: true }, () => "unkept")).toBe("unkept");
  await clock.advance(2);
  expect(await singleFlight(rival, "x", KEEP, () => "new")).toBe("new");
});

describe("fresh calls that share a wait in one process", () => {
  const SHARED = { ...FRESH, share: true } as const;

  test("are all served by a run that starts after them, and send about one request each", async () => {
    const world = virtualLocks();
    const { clock, locks, network } = world;
    const { began, run } = runs(world);
    const calls: Promise<number>[] = [];
    const called: number[] = [];
    for (let index = 0; index < 50; index++) {
      called.push(clock.monotonic());
      calls.push(singleFlight(locks, "x", SHARED, run));
      await clock.advance(10);
    }
    const results = await clock.runUntilSettled(Promise.all(calls));
    for (const [index, mine] of results.entries())
      expect(began[mine - 1]).toBeGreaterThanOrEqual(called[index] as number);
    expect(run).toHaveBeenCalledTimes(2);
    // The jitter of the shared wait decides how many polls it adds to the first request of each call.
    expect(network.sent("flight-acquire")).toBeLessThan(1.25 * calls.length);
  });

  test("do not delay a caller without fresh", async () => {
    const world = virtualLocks();
    const { clock, locks } = world;
    const { run } = runs(world);
    await clock.runUntilSettled(singleFlight(locks, "x", SHARED, run));
    const fresh = singleFlight(locks, "x", SHARED, run);
    await clock.advance(10);
    const now = clock.monotonic();
    expect(await singleFlight(locks, "x", { ...KEEP, share: true }, run)).toBe(1);
    expect(clock.monotonic()).toBe(now);
    expect(await clock.runUntilSettled(fresh)).toBe(2);
  });

  test("never get the result of a run that another process started before the call", async () => {
    const world = virtualLocks();
    const { clock, locks, rival } = world;
    const { began, run } = runs(world);
    // Run 1 is in progress when the first local caller arrives, and run 2 when the second one does.
    const elsewhere = [singleFlight(rival, "x", FRESH, run)];
    await clock.advance(500);
    elsewhere.push(singleFlight(rival, "x", { ...FRESH, retry: { min: 1, max: 1 } }, run));
    const first = singleFlight(locks, "x", SHARED, run);
    await clock.advance(700);
    expect(run).toHaveBeenCalledTimes(2);
    const called = clock.monotonic();
    const second = singleFlight(locks, "x", SHARED, run);
    await clock.runUntilSettled(Promise.all(elsewhere));
    expect(await clock.runUntilSettled(first)).toBe(2);
    expect(began[(await clock.runUntilSettled(second)) - 1]).toBeGreaterThanOrEqual(called);
  });

  test("time out after wait, or immediately with wait: 0", async () => {
    const world = virtualLocks();
    const { clock, locks, rival } = world;
    await rival.acquire("x", { ttl: "1h" });
    const began = clock.monotonic();
    for (const wait of ["3s", 0] as const) {
      const error = await clock.runUntilSettled(rejection(singleFlight(locks, "x", { ...SHARED, wait }, vi.fn())));
      expect(error).toMatchObject({ code: "TIMEOUT" });
      expect(clock.monotonic() - began).toBeLessThanOrEqual(3000);
    }
  });
});

test("a fresh call with share and wait: 0 gives up on a held lock after one request", async () => {
  const { locks, network, rival } = virtualLocks();
  await rival.acquire("x");

  await failsWith(
    "TIMEOUT",
    singleFlight(locks, "x", { keep: "1m", fresh: true, share: true, wait: 0 }, () => "new"),
  );

  expect(network.sent("flight-acquire")).toBe(1);
});

/**
 * Covers what can go wrong when a caller rejects a cached result, such as a token that the provider has revoked:
 *
 * - Two callers reject the same result. The second must use what the first computes, rather than compute again.
 * - Another caller computes a new result before this one retries.
 * - The new result is rejected too.
 * - Callers in one process share a wait, and only some of them reject the result.
 */

const not = (refused: unknown) => (kept: unknown) => kept !== refused;

test.each([
  ["in separate processes", 200, undefined],
  ["in one process, with share", 1, true],
  ["in one process, without share", 1, false],
] as const)(
  "200 callers that reject a token cause one refresh, and all get the new token: %s",
  async (_, processes, share) => {
    const { clock, store } = virtualLocks();
    const all = createCallers(processes, store, clock);
    const at = (index: number) => all[index % processes] as Locks;
    await singleFlight(at(0), "x", KEEP, () => "revoked");
    const refresh = vi.fn(() => sleep(clock, 300).then(() => "new"));
    const options = { ...KEEP, share, accept: not("revoked"), wait: "1m" } as const;
    const calls = Array.from({ length: 200 }, (__, index) => singleFlight(at(index), "x", options, refresh));
    const ends = await settle(clock, calls);
    expect(ends.map((end) => end.status === "fulfilled" && end.value)).toEqual(Array(200).fill("new"));
    expect(refresh).toHaveBeenCalledTimes(1);
  },
);

test("accept adds no requests for an acceptable cached result, and is not called for the caller's own result", async () => {
  const { locks, network } = virtualLocks();
  const accept = vi.fn(async () => true);
  expect(await singleFlight(locks, "x", { ...KEEP, accept }, () => 1)).toBe(1);
  expect(accept).not.toHaveBeenCalled();
  expect(await singleFlight(locks, "x", { ...KEEP, accept }, () => 2)).toBe(1);
  expect(accept).toHaveBeenCalledExactlyOnceWith(1);
  expect(network.calls.map(({ command }) => command)).toEqual(["flight-acquire", "result-release", "flight-acquire"]);
});

test("a result that another caller computes before the retry is offered to accept first", async () => {
  const { clock, locks, rival } = virtualLocks();
  await singleFlight(rival, "x", KEEP, () => "revoked");
  const accept = async (kept: string) => {
    if (kept === "revoked") await singleFlight(rival, "x", { ...KEEP, fresh: true }, () => "new");
    return kept !== "revoked";
  };
  const refresh = vi.fn(() => "again");
  expect(await clock.runUntilSettled(singleFlight(locks, "x", { ...KEEP, accept }, refresh))).toBe("new");
  expect(refresh).not.toHaveBeenCalled();
});

test.each([true, false])("a single wait limits the call, however many results it rejects: share %j", async (share) => {
  const { clock, store } = virtualLocks();
  const [locks, ...others] = createCallers(8, store, clock) as [Locks, ...Locks[]];
  const compute = () => sleep(clock, 1000);
  const theirs = others.map((each) => singleFlight(each, "x", { keep: 0, wait: "1m" }, compute));
  await clock.advance(0);
  const began = clock.monotonic();
  const picky = { ...KEEP, accept: () => false, share, wait: "5s" } as const;
  const error = await clock.runUntilSettled(rejection(singleFlight(locks, "x", picky, vi.fn())));
  expect(error).toMatchObject({ code: "TIMEOUT" });
  expect((error as { waited: number }).waited).toBeGreaterThan(4000);
  expect(clock.monotonic() - began).toBeLessThanOrEqual(5000);
  await settle(clock, theirs);
});

test("a caller that shares a wait with a rejecting caller gets the cached result immediately", async () => {
  const { clock, locks } = virtualLocks();
  const options = { ...KEEP, share: true } as const;
  await singleFlight(locks, "x", options, () => "old");
  const now = clock.monotonic();
  const refusing = singleFlight(locks, "x", { ...options, accept: not("old") }, () =>
    sleep(clock, 1000).then(() => "new"),
  );
  expect(await singleFlight(locks, "x", options, vi.fn())).toBe("old");
  expect(await singleFlight(locks, "x", options, vi.fn())).toBe("old");
  expect(clock.monotonic()).toBe(now);
  expect(await clock.runUntilSettled(refusing)).toBe("new");
});

test('onFailure: "fail": all callers that rejected the same result fail if the next computation fails', async () => {
  const { clock, store } = virtualLocks();
  const all = createCallers(5, store, clock) as [Locks, ...Locks[]];
  await singleFlight(all[0], "x", KEEP, () => "revoked");
  const refresh = vi.fn(() => sleep(clock, 100).then(() => Promise.reject(new Error("the provider is down"))));
  const options = { ...KEEP, accept: not("revoked"), onFailure: "fail" } as const;
  const ends = await settle(
    clock,
    all.map((locks) => singleFlight(locks, "x", options, refresh)),
  );
  expect(refresh).toHaveBeenCalledTimes(1);
  expect(ends.map((end) => end.status === "rejected" && end.reason.name).sort()).toEqual([
    "Error",
    ...Array(4).fill("SingleFlightError"),
  ]);
});

test("if accept throws, the caller gets that error and the result stays cached", async () => {
  const { locks } = virtualLocks();
  await singleFlight(locks, "x", KEEP, () => "kept");
  const broken = new Error("broken");
  const accept = () => {
    throw broken;
  };
  expect(await rejection(singleFlight(locks, "x", { ...KEEP, accept }, vi.fn()))).toBe(broken);
  expect(await singleFlight(locks, "x", KEEP, vi.fn())).toBe("kept");
});

/**
 * Covers what can go wrong when the data behind a cached result changes:
 *
 * - A running computation has read the old data, and stores its result after the old result was deleted.
 * - Callers that share a wait with the deletion mistake it for a computation, and get an empty result.
 */

test("deleteResult makes the next call compute again, and does nothing if no result is cached", async () => {
  const { clock, locks, rival, store, network } = virtualLocks();
  await deleteResult(locks, "x");
  expect(await singleFlight(rival, "x", { ...KEEP, encode: () => "not JSON", decode: String }, () => 1)).toBe(
    "not JSON",
  );
  await deleteResult(locks, "x");
  await clock.advance(2);
  expect(resultOf(store, "x")).toBeUndefined();
  expect(network.calls.map(({ command }) => command)).toEqual([
    "flight-acquire",
    "result-release",
    "flight-acquire",
    "result-release",
  ]);
  expect(await singleFlight(rival, "x", KEEP, () => 2)).toBe(2);
});

test("deleteResult also discards the result of a running computation that read the old data", async () => {
  const { clock, store } = virtualLocks();
  const [one, two, three] = createCallers(3, store, clock) as [Locks, Locks, Locks];
  let data = "old";
  const compute = vi.fn(async () => {
    const read = data;
    await sleep(clock, 2000);
    return read;
  });
  const under = singleFlight(one, "x", KEEP, compute);
  await clock.advance(100);
  data = "new";
  await clock.runUntilSettled(deleteResult(two, "x"));
  expect(await under).toBe("old");
  await clock.advance(2);
  expect(await clock.runUntilSettled(singleFlight(three, "x", KEEP, compute))).toBe("new");
});

test("deleteResult keeps a newer result", async () => {
  const { clock, store } = virtualLocks();
  const [one, two, three] = createCallers(3, store, clock) as [Locks, Locks, Locks];
  const compute = vi.fn(() => sleep(clock, 1000).then(() => compute.mock.calls.length));
  const options = { ...KEEP, fresh: true, retry: { min: 1, max: 1 } } as const;
  const first = singleFlight(one, "x", options, compute);
  await clock.advance(100);
  const deleting = deleteResult(two, "x", { retry: { min: 800, max: 800, jitter: 0 } });
  const second = singleFlight(three, "x", options, compute);
  await clock.runUntilSettled(Promise.all([first, second, deleting]));
  expect(await singleFlight(one, "x", KEEP, vi.fn())).toBe(2);
});

test("callers that share a wait in the same process do not treat a deletion as their result", async () => {
  const { clock, locks, rival } = virtualLocks();
  const lease = await rival.acquire("x");
  const deleting = deleteResult(locks, "x");
  const flights = [true, false].map((fresh) => singleFlight(locks, "x", { ...KEEP, fresh, share: true }, () => "made"));
  await clock.advance(100);
  await lease.release();
  expect(await clock.runUntilSettled(Promise.all([...flights, deleting]))).toEqual(["made", "made", undefined]);
});

test("deleteResult rejects if its wait times out or its locks argument is invalid", async () => {
  const { clock, locks, rival } = virtualLocks();
  await rival.acquire("x");
  const error = await clock.runUntilSettled(rejection(deleteResult(locks, "x", { wait: "1s" })));
  expect(error).toMatchObject({ code: "TIMEOUT" });
  expect(await rejection(deleteResult({} as never, "x"))).toMatchObject({ code: "OPTIONS" });
});

test.each(["deleteResult", "a fresh run"])(
  "a call after %s does not join a read that was sent earlier",
  async (how) => {
    const { clock, locks, rival, network } = virtualLocks();
    const read = () => singleFlight(locks, "x", { ...KEEP, share: true }, () => "new");
    await singleFlight(rival, "x", KEEP, () => "old");
    network.treat = () => ({ responseDelay: 100 });
    const before = read();
    // The clock does not advance, as in a Worker, so only the order of the calls distinguishes them.
    await clock.advance(0);
    if (how === "deleteResult") await deleteResult(rival, "x");
    else await singleFlight(rival, "x", { ...KEEP, fresh: true }, () => "new");
    expect(await clock.runUntilSettled(Promise.all([before, read()]))).toEqual(["old", "new"]);
  },
);

test("deleteResult rejects if Redis does not confirm the deletion", async () => {
  const { clock, locks, rival, network } = virtualLocks();
  await singleFlight(rival, "x", KEEP, () => "old");
  network.treat = ({ command }) => (command === "result-release" ? { requestDelay: Infinity } : undefined);
  await expect(clock.runUntilSettled(deleteResult(locks, "x"))).rejects.toMatchObject({
    code: "BACKEND",
    message: expect.stringContaining("Call deleteResult again"),
  });
});

test("a fresh run whose result is too large deletes the older one", async () => {
  const { locks, network } = virtualLocks();
  await singleFlight(locks, "x", KEEP, () => "old");
  const refuses = new Error("ERR max request size exceeded");
  network.treat = ({ args }) => (args.at(-1)?.includes("large") ? { refuses } : undefined);
  await singleFlight(locks, "x", { ...KEEP, fresh: true }, () => "large");
  expect(await singleFlight(locks, "x", KEEP, () => "new")).toBe("new");
});

test.each(["release", "handOver"] as const)(
  "a call after deleteResult does not share a computation that ended its lease with %s()",
  async (method) => {
    const { clock, store } = virtualLocks();
    const locks = createLocks({ ...store, sharesProcess: true }, { clock, ttl: "1s" });
    const old = singleFlight(locks, "x", KEEP, async (lease) => {
      await lease[method]();
      await sleep(clock, 5000);
      return "old";
    });
    await clock.advance(100);
    await clock.runUntilSettled(deleteResult(locks, "x"));
    expect(await clock.runUntilSettled(singleFlight(locks, "x", KEEP, () => "new"))).toBe("new");
    expect(await clock.runUntilSettled(old)).toBe("old");
  },
);

test.each([
  ["accept", { accept: (kept: string) => kept.length > 0 }, (): Promise<string> => Promise.resolve("new")],
  ["onFailure", { onFailure: "fail" as const }, () => Promise.reject<string>(new Error("failed"))],
])("deleteResult ignores %s in options that it shares with singleFlight", async (_, option, compute) => {
  const { clock, locks, rival } = virtualLocks();
  const options = { ...KEEP, ...option, retry: () => 500 };
  const running = await rival.acquire("x");
  const deleted = deleteResult(locks, "x", options);
  await clock.advance(10);

  await running.release();
  await singleFlight(rival, "x", options, compute).catch(() => {});

  expect(await clock.runUntilSettled(deleted)).toBeUndefined();
});
