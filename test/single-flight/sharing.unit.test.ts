import { Redis } from "ioredis";
import { expect, test, vi } from "vitest";
import { command } from "../../adapters/command.ts";
import { ioredis } from "../../adapters/ioredis.ts";
import { memory } from "../../adapters/memory.ts";
import { nodeRedis } from "../../adapters/node-redis.ts";
import { upstash } from "../../adapters/upstash.ts";
import { createLocks } from "../../src/index.ts";
import { SingleFlightError, singleFlight } from "../../src/single-flight.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { BLACK_HOLE } from "../support/virtual/wire.ts";
import { settle, sleep } from "./support.ts";

const SHARED = { keep: "1m", share: true } as const;

test("sharing callers send only one caller's requests, and each gets its own copy of the result", async () => {
  const { clock, locks, network } = virtualLocks();
  const compute = vi.fn(async () => {
    await sleep(clock, 2000);
    return { list: [1] };
  });
  const calls = Array.from({ length: 50 }, () => singleFlight(locks, "x", SHARED, compute));
  const ends = await settle(clock, calls);
  expect(compute).toHaveBeenCalledTimes(1);
  expect(network.calls.map(({ command }) => command)).toEqual(["flight-acquire", "result-release"]);
  const values = ends.map((end) => (end.status === "fulfilled" ? end.value : undefined));
  expect(values).toEqual(Array(50).fill({ list: [1] }));
  expect(new Set(values).size).toBe(50);
});

test("calls are not shared across names, prefixes or backends", async () => {
  const { clock, locks } = virtualLocks();
  const compute = vi.fn(() => sleep(clock, 10));
  const other = createLocks(memory({ clock }), { clock, prefix: "other:" });
  await settle(clock, [
    singleFlight(locks, "x", SHARED, compute),
    singleFlight(locks, "y", SHARED, compute),
    singleFlight(other, "x", SHARED, compute),
    singleFlight(locks.withOptions({ owner: "the same locks" }), "x", SHARED, compute),
  ]);
  expect(compute).toHaveBeenCalledTimes(3);
});

test("without share each caller sends its own requests, which is the default except for TCP clients", async () => {
  const { clock, locks, network } = virtualLocks();
  const calls = Array.from({ length: 5 }, () => singleFlight(locks, "x", { keep: "1m" }, () => sleep(clock, 200)));
  await settle(clock, calls);
  expect(network.sent("flight-acquire")).toBeGreaterThanOrEqual(9);

  const client = new Redis({ lazyConnect: true });
  expect(ioredis(client).sharesProcess).toBe(true);
  client.disconnect();
  expect(nodeRedis({ sendCommand: async () => null }).sharesProcess).toBe(true);
  expect(memory().sharesProcess).toBeUndefined();
  expect(command(async () => "OK").sharesProcess).toBeUndefined();
  expect(upstash({ url: "https://x.upstash.io", token: "x" }).sharesProcess).toBeUndefined();
});

test("calls are shared by default if the adapter sets sharesProcess, and a caller can opt out", async () => {
  const { clock, network } = virtualLocks();
  const locks = createLocks({ ...network, sharesProcess: true }, { clock });
  const five = (share?: boolean) =>
    settle(
      clock,
      Array.from({ length: 5 }, () => singleFlight(locks, "x", { keep: "1ms", share }, () => sleep(clock, 200))),
    );
  await five();
  expect(network.sent("flight-acquire")).toBe(1);
  await clock.advance(10);
  await five(false);
  expect(network.sent("flight-acquire")).toBeGreaterThan(5);
});

test("if the leading caller gives up, one of the others takes over", async () => {
  const { clock, locks, rival } = virtualLocks();
  const lease = await rival.acquire("x");
  const controller = new AbortController();
  const compute = vi.fn(() => "made");
  const first = rejection(singleFlight(locks, "x", { ...SHARED, signal: controller.signal }, compute));
  const others = [1, 2, 3].map(() => singleFlight(locks, "x", SHARED, compute));
  await clock.advance(100);
  controller.abort("enough");
  expect(await first).toBe("enough");
  await lease.release();
  expect(await clock.runUntilSettled(Promise.all(others))).toEqual(["made", "made", "made"]);
  expect(compute).toHaveBeenCalledTimes(1);
});

test("a caller that joined still honors its own signal, its own wait and close()", async () => {
  const { clock, locks, rival } = virtualLocks();
  const flight = singleFlight(rival, "x", { keep: "1m" }, () => sleep(clock, 60_000));
  await clock.advance(0);
  const leader = rejection(singleFlight(locks, "x", { ...SHARED, wait: "1m" }, vi.fn()));
  const controller = new AbortController();
  const aborted = rejection(singleFlight(locks, "x", { ...SHARED, signal: controller.signal }, vi.fn()));
  const short = rejection(singleFlight(locks, "x", { ...SHARED, wait: "4s" }, vi.fn()));
  const closed = rejection(singleFlight(locks, "x", { ...SHARED, wait: "1m" }, vi.fn()));
  await clock.advance(500);
  controller.abort("enough");
  expect(await aborted).toBe("enough");
  const error = (await clock.runUntilSettled(short)) as { code: string; waited: number; message: string };
  expect(error.code).toBe("TIMEOUT");
  expect(error.waited).toBeGreaterThan(3000);
  expect(error.waited).toBeLessThanOrEqual(4000);
  expect(error.message).toContain(`${error.waited} ms`);
  const closing = locks.close();
  expect(await closed).toMatchObject({ code: "CLOSED" });
  expect(await leader).toMatchObject({ code: "CLOSED" });
  await clock.runUntilSettled(Promise.all([closing, flight]));
});

test.each([
  [
    "a timeout that names the current holder",
    { requestDelay: 40, responseDelay: 40 },
    { code: "TIMEOUT", holder: "rival" },
  ],
  ["a backend error during an outage", BLACK_HOLE, { code: "BACKEND" }],
])("a caller that joined, however long its wait, finally rejects with %s", async (_, treatment, reason) => {
  const { clock, locks, rival, network } = virtualLocks();
  await rival.acquire("x", { ttl: "1h", owner: "rival" });
  network.treat = () => treatment;
  const waits = ["1m", "4s"].map((wait) => singleFlight(locks, "x", { ...SHARED, wait }, vi.fn()));
  for (const end of await settle(clock, waits)) expect(end).toMatchObject({ status: "rejected", reason });
});

test("after a failure, callers that joined retry in turn or reject with it as the cause, depending on onFailure", async () => {
  const { clock, locks } = virtualLocks();
  const broken = new Error("broken");
  const compute = vi.fn(async () => {
    await sleep(clock, 100);
    if (compute.mock.calls.length === 1) throw broken;
    return "made";
  });
  const ends = await settle(clock, [
    singleFlight(locks, "x", SHARED, compute),
    singleFlight(locks, "x", SHARED, compute),
    singleFlight(locks, "x", SHARED, compute),
    singleFlight(locks, "x", { ...SHARED, onFailure: "fail" }, compute),
  ]);
  expect(ends.map((end) => (end.status === "fulfilled" ? end.value : end.reason))).toEqual([
    broken,
    "made",
    "made",
    expect.any(SingleFlightError),
  ]);
  expect(ends[3]).toMatchObject({ reason: { cause: broken, lockName: "x" } });
  expect(compute).toHaveBeenCalledTimes(2);
});

test("a failure in another process fails the callers that joined before it, and a later caller computes", async () => {
  const { clock, locks, rival } = virtualLocks();
  const options = { ...SHARED, onFailure: "fail" } as const;
  const compute = vi.fn(() => "made");
  const theirs = rejection(
    singleFlight(rival, "x", options, async () => {
      await sleep(clock, 5000);
      throw new Error("broken");
    }),
  );
  await clock.advance(0);
  const first = rejection(singleFlight(locks, "x", options, compute));
  const joined = rejection(singleFlight(locks, "x", options, compute));
  await clock.advance(5000);
  await theirs;
  const later = singleFlight(locks, "x", options, compute);
  const ends = await clock.runUntilSettled(Promise.all([first, joined, later]));
  expect(ends).toEqual([expect.any(SingleFlightError), expect.any(SingleFlightError), "made"]);
});

test("a result from a lost lease is not shared with other callers", async () => {
  const { clock, locks } = virtualLocks();
  const compute = vi.fn(() => {
    if (compute.mock.calls.length === 1) clock.block(40_000);
    return compute.mock.calls.length;
  });
  const ends = await settle(clock, [
    singleFlight(locks, "x", { ...SHARED, renew: false }, compute),
    singleFlight(locks, "x", { ...SHARED, wait: "2m" }, compute),
  ]);
  expect(ends).toMatchObject([{ reason: { code: "LOST", result: 1 } }, { value: 2 }]);
});

test("a computation that never ends stops blocking other callers once its lease is lost", async () => {
  const { clock, locks, rival, network } = virtualLocks();
  const hung = vi.fn(() => new Promise<string>(() => {}));
  void singleFlight(locks, "x", { ...SHARED, maxHold: "4s", ttl: "4s" }, hung);
  await clock.advance(0);
  const joined = singleFlight(locks, "x", { ...SHARED, wait: "1m" }, hung);
  // Both processes send a request when the lock expires. Make the other one arrive first.
  network.treat = () => ({ requestDelay: 5 });
  const elsewhere = singleFlight(rival, "x", { keep: "1h", wait: "1m" }, () => "theirs");
  expect(await clock.runUntilSettled(Promise.all([elsewhere, joined]))).toEqual(["theirs", "theirs"]);
  expect(hung).toHaveBeenCalledTimes(1);

  network.treat = () => undefined;
  const now = clock.now();
  const sent = network.sent("flight-acquire");
  expect(await singleFlight(locks, "x", { ...SHARED, wait: Number.POSITIVE_INFINITY }, hung)).toBe("theirs");
  expect([clock.now(), network.sent("flight-acquire")]).toEqual([now, sent + 1]);
});

test("a lost computation that finishes late does not disrupt the sharing of the next one", async () => {
  const { clock, locks, network } = virtualLocks();
  let end = (_: string) => {};
  const compute = vi.fn(async () => {
    if (compute.mock.calls.length === 1) return new Promise<string>((resolve) => (end = resolve));
    await sleep(clock, 5000);
    return "later";
  });
  const first = rejection(singleFlight(locks, "x", { ...SHARED, maxHold: "4s", ttl: "4s" }, compute));
  await clock.advance(9000);
  const second = singleFlight(locks, "x", SHARED, compute);
  await clock.advance(1000);
  end("too late");
  expect(await clock.runUntilSettled(first)).toMatchObject({ code: "LOST", result: "too late" });
  const third = singleFlight(locks, "x", { ...SHARED, keep: 0 }, compute);
  expect(await clock.runUntilSettled(Promise.all([second, third]))).toEqual(["later", "later"]);
  expect([compute.mock.calls.length, network.sent("flight-acquire")]).toEqual([2, 2]);
});

test("wait: 0 does not wait for a computation in the same process either", async () => {
  const { clock, locks } = virtualLocks();
  const first = singleFlight(locks, "x", SHARED, () => sleep(clock, 500));
  await clock.advance(0);
  const now = clock.now();
  expect(await rejection(singleFlight(locks, "x", { ...SHARED, wait: 0 }, vi.fn()))).toMatchObject({ code: "TIMEOUT" });
  expect(clock.now()).toBe(now);
  await clock.runUntilSettled(first);
});

test("a shared single-flight call rejects if close follows it immediately", async () => {
  const { clock, locks, network } = virtualLocks();

  const flight = failsWith("CLOSED", singleFlight(locks, "x", { keep: "1m", share: true }, vi.fn()));
  await clock.runUntilSettled(Promise.all([locks.close(), flight]));

  expect(network.calls).toEqual([]);
});

test("the failure of a computation that has lost its lease does not reach the callers that wait for its successor", async () => {
  const { clock, locks, rival } = virtualLocks();
  const options = { ...SHARED, onFailure: "fail", ttl: "3s" } as const;
  const stale = rejection(
    singleFlight(locks, "x", options, () => sleep(clock, 2000).then(() => Promise.reject("stale"))),
  );
  const compute = () => sleep(clock, 3000).then(() => "new");
  const waiting = [singleFlight(locks, "x", options, compute), singleFlight(locks, "x", options, compute)];
  await clock.advance(100);

  await rival.forceRelease("x");

  expect(await clock.runUntilSettled(Promise.all(waiting))).toEqual(["new", "new"]);
  expect(await stale).toBe("stale");
});
