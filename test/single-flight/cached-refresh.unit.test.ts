import { expect, test } from "vitest";
import { cached, deleteResult } from "../../src/single-flight.ts";
import { CacheScene, KEEP_AND_STALE, longestOf, NAME, valuesOf, WRONG_PASSWORD } from "./cached-support.ts";
import { resultOf } from "./support.ts";

async function createStaleScene(name = NAME): Promise<CacheScene> {
  const scene = new CacheScene();
  await cached(scene.open().locks, name, KEEP_AND_STALE, () => "old");
  await scene.clock.advance("61s");
  scene.events.length = 0;
  return scene;
}

const read = (scene: CacheScene): Promise<string> => cached(scene.open().locks, NAME, KEEP_AND_STALE, () => "miss");

const cooldownOf = ({ store }: CacheScene): number | undefined =>
  store.entries().find(({ key }) => key === `lock:${NAME}#cooldown`)?.pttl;

test("stale hits are answered immediately, during one refresh that outlasts the cooldown", async () => {
  const scene = await createStaleScene();
  const source = scene.source(20_000, "new");

  const answers = await scene.callSteadily(30, 500, () => cached(scene.open().locks, NAME, KEEP_AND_STALE, source));
  await scene.clock.advance("10s");

  expect(valuesOf(answers)).toEqual(Array(30).fill("old"));
  expect(longestOf(answers)).toBe(0);
  expect(await read(scene)).toBe("new");
  expect(scene.sourceCalls).toBe(1);
  expect(scene.lines).toEqual([]);
});

test("a source that refuses gets 6 of 300 stale hits in 30 seconds, and the result stays", async () => {
  const scene = await createStaleScene();
  const source = scene.source(20, new Error("HTTP 429"));

  const answers = await scene.callSteadily(300, 100, () => cached(scene.open().locks, NAME, KEEP_AND_STALE, source));

  expect(valuesOf(answers)).toEqual(Array(300).fill("old"));
  expect(scene.sourceCalls).toBe(6);
  expect(scene.lines).toHaveLength(3);
  expect(scene.lines[0]).toMatch(/refresh.*"logged:rates"\. HTTP 429/);
});

test.each([
  ["100ms", 1000],
  ["3s", 3000],
  ["1m", 5000],
])("with a keep of %s, the cooldown lasts %i ms, also after the refresh", async (keep, ms) => {
  const scene = await createStaleScene();

  await cached(scene.open().locks, NAME, { keep, stale: "1h" }, () => "new");
  await scene.clock.advance(0);

  expect(resultOf(scene.store, NAME)?.value).toContain("new");
  expect(cooldownOf(scene)).toBe(ms);
  expect(new Set(scene.events.map(({ name }) => name))).toEqual(new Set([NAME]));
});

test("a stale hit during the cooldown sends one more request", async () => {
  const scene = await createStaleScene();
  await cached(scene.open().locks, NAME, KEEP_AND_STALE, scene.source(1000, "new"));
  const { locks, network } = scene.open({ fair: true });

  await cached(locks, NAME, KEEP_AND_STALE, scene.source(0, "newer"));
  await scene.clock.advance("10s");

  expect(network.calls.map(({ command }) => command)).toEqual(["flight-acquire", "acquire"]);
});

test("without stale, a result whose computation was slow is not refreshed", async () => {
  const scene = new CacheScene();
  const get = () => scene.settle(cached(scene.open().locks, NAME, { keep: "5s" }, scene.source(10_000, "rates")));
  await get();

  await get();
  await scene.clock.advance("1m");

  expect(scene.sourceCalls).toBe(1);
});

test("the cooldown does not delay deleteResult or the next miss", async () => {
  const scene = await createStaleScene();
  await cached(scene.open().locks, NAME, KEEP_AND_STALE, () => "new");
  await scene.clock.advance(0);

  await deleteResult(scene.open().locks, NAME, { wait: 0 });

  expect(await read(scene)).toBe("miss");
});

test("waitUntil covers the refresh, and is called before the stale result is returned", async () => {
  const scene = await createStaleScene();
  const promises: Promise<unknown>[] = [];
  const options = { ...KEEP_AND_STALE, waitUntil: (promise: Promise<unknown>) => void promises.push(promise) };

  await cached(scene.open().locks, NAME, options, scene.source(3000, "new"));
  await scene.settle(Promise.all(promises));

  expect(resultOf(scene.store, NAME)?.value).toContain("new");
});

test("close with a grace waits for a refresh that has no lock yet", async () => {
  const scene = await createStaleScene();
  const { locks, network } = scene.open();
  network.treat = () => ({ responseDelay: 100 });
  await scene.settle(cached(locks, NAME, KEEP_AND_STALE, scene.source(3000, "new")));

  const { ms } = await scene.settle(scene.watch(locks.close({ grace: "1m" })));

  expect(resultOf(scene.store, NAME)?.value).toContain("new");
  expect(ms).toBeLessThan(4000);
});

test.each([0, 1000])("a bare close %i ms into a refresh ends it silently", async (ms) => {
  const scene = await createStaleScene();
  const { locks, network } = scene.open();
  network.treat = () => ({ responseDelay: 100 });
  await scene.settle(cached(locks, NAME, KEEP_AND_STALE, scene.source(3000, "new")));
  await scene.clock.advance(ms);

  await scene.settle(locks.close());
  await scene.clock.advance("10s");

  expect(resultOf(scene.store, NAME)?.value).toContain("old");
  expect(scene.lines).toEqual([]);
});

test("a backend that refuses the cooldown is reported", async () => {
  const scene = await createStaleScene();
  const { locks, network } = scene.open();
  network.treat = ({ command }) => (command === "acquire" ? WRONG_PASSWORD : undefined);

  expect(await cached(locks, NAME, KEEP_AND_STALE, scene.source(0, "new"))).toBe("old");
  await scene.clock.advance("10s");

  expect(scene.lines).toEqual([expect.stringContaining("WRONGPASS")]);
  expect(scene.sourceCalls).toBe(0);
});

test("a refresh that times out on a lock of its own is reported", async () => {
  const scene = await createStaleScene();
  const { locks } = scene.open();
  await locks.acquire("held", { ttl: "1h" });

  await cached(locks, NAME, KEEP_AND_STALE, () => locks.request("held", { wait: 0 }, () => "new"));
  await scene.clock.advance("10s");

  expect(scene.lines).toEqual([expect.stringContaining("Did not wait")]);
});

test("the report hides credentials and the part of the name that may be a secret", async () => {
  const name = "logged:ann@example.com";
  const scene = await createStaleScene(name);
  const error = new Error("No user ann@example.com at https://crm.test/users?key=hunter2");

  await cached(scene.open().locks, name, KEEP_AND_STALE, scene.source(0, error));
  await scene.clock.advance("1s");

  expect(scene.lines).toEqual([expect.stringContaining("No user")]);
  expect(scene.lines[0]).not.toMatch(/ann|example|hunter2/);
});
