/**
 * Covers what can go wrong when the data behind a cached result changes:
 *
 * - A running computation has read the old data, and stores its result after the old result was deleted.
 * - Callers that share a wait with the deletion mistake it for a computation, and get an empty result.
 */
import { expect, test, vi } from "vitest";
import { createLocks, type Locks } from "../../src/index.ts";
import { deleteResult, singleFlight } from "../../src/single-flight.ts";
import { rejection } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { createCallers, KEEP, resultOf, sleep } from "./support.ts";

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
