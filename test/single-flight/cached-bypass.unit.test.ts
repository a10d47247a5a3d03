import { expect, test } from "vitest";
import { cached, deleteResult, singleFlight } from "../../src/single-flight.ts";
import { BLACK_HOLE, type Treatment } from "../support/virtual/wire.ts";
import { CacheScene, errorsOf, longestOf, NAME, type Process, valuesOf, WRONG_PASSWORD } from "./cached-support.ts";
import { KEEP, sleep } from "./support.ts";

function openCutOff(scene: CacheScene, treatment: Treatment = WRONG_PASSWORD, sharesProcess = true): Process {
  const process = scene.open({ sharesProcess });
  process.network.treat = () => treatment;
  return process;
}

test.each([
  ["is silent", BLACK_HOLE, "did not respond"],
  ["refuses the password", WRONG_PASSWORD, "WRONGPASS"],
])("if the backend %s, a process computes once, and prints why", async (_, treatment, reason) => {
  const scene = new CacheScene();
  const { locks } = openCutOff(scene, treatment);
  const source = scene.source(50, { rate: 1 });

  const answers = await scene.callSteadily(20, 0, () => cached(locks, NAME, KEEP, source));

  expect(valuesOf(answers)).toEqual(Array(20).fill({ rate: 1 }));
  expect(new Set(valuesOf(answers)).size).toBe(20);
  expect(longestOf(answers)).toBeLessThan(2100);
  expect(scene.sourceCalls).toBe(1);
  expect(scene.lines).toEqual([expect.stringContaining(reason)]);
});

test("without sharesProcess, no call waits for another", async () => {
  const scene = new CacheScene();
  const { locks } = openCutOff(scene, WRONG_PASSWORD, false);

  const answers = await scene.callSteadily(5, 10, () => cached(locks, NAME, KEEP, scene.source(1000, "rates")));

  expect(longestOf(answers)).toBe(1000);
  expect(scene.sourceCalls).toBe(5);
});

test("the next call after an outage uses the cache, which has nothing from the bypass", async () => {
  const scene = new CacheScene();
  const { locks, network } = openCutOff(scene);
  await cached(locks, NAME, KEEP, () => "bypassed");

  network.treat = () => undefined;

  expect(await cached(locks, NAME, KEEP, () => "stored")).toBe("stored");
  expect(await cached(locks, NAME, KEEP, () => "other")).toBe("stored");
});

test("calls that wait during close, and later ones, are answered", async () => {
  const scene = new CacheScene();
  await scene.open().locks.acquire(NAME, { ttl: "1h" });
  const { locks } = scene.open();
  const waiting = cached(locks, NAME, KEEP, () => "waiting");
  await scene.clock.advance(100);

  await locks.close();

  expect([await waiting, await cached(locks, NAME, KEEP, () => "later")]).toEqual(["waiting", "later"]);
  expect(scene.lines).toEqual([expect.stringContaining("close()")]);
});

test.each([
  ["has 1,016 bytes", `logged:${"x".repeat(1009)}`],
  ["has the words of the report", `logged:1 ${"The name is malformed or longer ".repeat(40)}`],
  ["has a megabyte", `logged:${"a b ".repeat(250_000)}`],
  ["is cut within an emoji", "logged:\ud83d"],
])("a name that %s is computed each time", async (_, name) => {
  const scene = new CacheScene();
  const { locks, network } = scene.open();

  expect([await cached(locks, name, KEEP, () => 1), await cached(locks, name, KEEP, () => 2)]).toEqual([1, 2]);

  expect(network.calls).toEqual([]);
  expect(scene.lines).toEqual([expect.stringContaining("longer than 1015 bytes")]);
  expect(scene.lines[0]?.length).toBeLessThan(1200);
});

test("with nothing to keep, callers do not take turns", async () => {
  const scene = new CacheScene();
  const source = scene.source(1000, "rates");

  const answers = await scene.callSteadily(5, 0, () => cached(scene.open().locks, NAME, { keep: 0 }, source));

  expect(valuesOf(answers)).toEqual(Array(5).fill("rates"));
  expect(longestOf(answers)).toBe(1000);
  expect(scene.lines).toEqual([]);
});

test("a name with 1,015 bytes is cached and refreshed", async () => {
  const scene = new CacheScene();
  const get = (value: string) => cached(scene.open().locks, "x".repeat(1015), { keep: "1s", stale: "1m" }, () => value);
  await get("old");
  await scene.clock.advance("2s");

  expect(await get("new")).toBe("old");
  await scene.clock.advance(0);
  expect(await get("newer")).toBe("new");
});

test("later calls wait for a computation in progress, and then share the next one", async () => {
  const scene = new CacheScene();
  const { locks } = openCutOff(scene);
  const get = () => cached(locks, NAME, KEEP, () => scene.source(8000, scene.sourceCalls + 1)());

  const answers = await scene.callSteadily(6, 1000, get);

  expect(valuesOf(answers)).toEqual([1, 2, 2, 2, 2, 2]);
  expect(answers[1]?.ms).toBe(15_000);
});

test("later calls wait at most maxHold for a computation that hangs", async () => {
  const scene = new CacheScene();
  const { locks } = openCutOff(scene);
  const options = { ...KEEP, maxHold: "10s" };
  void cached(locks, NAME, options, scene.source(Infinity, "never"));
  await scene.clock.advance(10);

  const answers = await scene.callSteadily(5, 0, () => cached(locks, NAME, options, scene.source(1000, "rates")));

  expect(valuesOf(answers)).toEqual(Array(5).fill("rates"));
  expect(longestOf(answers)).toBeLessThan(11_100);
  expect(scene.sourceCalls).toBe(2);
});

test("a thrown Error is shared", async () => {
  const scene = new CacheScene();
  const { locks } = openCutOff(scene);
  const error = new Error("HTTP 500");

  const answers = await scene.callSteadily(5, 0, () => cached(locks, NAME, KEEP, scene.source(50, error)));

  expect(errorsOf(answers)).toEqual(Array(5).fill(error));
  expect(scene.sourceCalls).toBe(1);
});

test("each caller gets its own thrown Response, without queueing under steady traffic", async () => {
  const scene = new CacheScene();
  const { locks } = openCutOff(scene);
  const notFound = () => sleep(scene.clock, 50).then(() => Promise.reject(new Response("Not found", { status: 404 })));

  const answers = await scene.callSteadily(100, 10, () => cached(locks, NAME, KEEP, notFound));

  expect(new Set(errorsOf(answers)).size).toBe(100);
  expect(longestOf(answers)).toBeLessThanOrEqual(150);
});

test("a caller whose decode rejects the shared result computes its own", async () => {
  const scene = new CacheScene();
  const { locks } = openCutOff(scene);

  const calls = [
    cached(locks, NAME, { ...KEEP, encode: String, decode: String }, scene.source(50, "not JSON")),
    cached(locks, NAME, KEEP, scene.source(50, "own")),
  ];

  expect(await scene.settle(Promise.all(calls))).toEqual(["not JSON", "own"]);
});

/** A computation loses its lock unnoticed, `deleteResult` passes it, another call starts, and the release is lost. */
async function callAroundLostLock(get: typeof cached): Promise<unknown[]> {
  const scene = new CacheScene();
  const { locks, network } = scene.open({ sharesProcess: true });
  const options = { ...KEEP, ttl: "30s", maxOutage: "2s" };
  const earlier = [0, 1].map(() => get(locks, NAME, options, scene.source(1000, "old")));
  await scene.clock.advance(100);

  const other = scene.open().locks;
  await other.forceRelease(NAME);
  await deleteResult(other, NAME);
  network.treat = () => BLACK_HOLE;
  const later = get(locks, NAME, options, scene.source(1000, "new"));

  return scene.settle(Promise.all([...earlier, later]));
}

test("after an unconfirmed release, only calls from before the computation share its result", async () => {
  expect(await callAroundLostLock(cached)).toEqual(["old", "old", "new"]);
});

test("singleFlight still shares such a result, because its work may not be repeatable", async () => {
  expect(await callAroundLostLock(singleFlight)).toEqual(["old", "old", "old"]);
});
