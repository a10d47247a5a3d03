/** Runs the recipe of docs/tasks/sync.md in a burst, while its service fails, and in a deploy. */
import { expect, test, vi } from "vitest";
import { sampleBody } from "../../support/docs/samples.ts";
import { MINUTE, type Reply, service } from "../../support/docs/service.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";

const SAMPLE = sampleBody("docs/tasks/sync.md", "syncShop(");

/** `call` runs the example in a new instance, with a `syncShop` that gives these replies. */
function sync(...replies: Reply[]) {
  const app = new SimulatedApp();
  const other = service(app, ...replies);
  return { app, other, call: (ms?: number, code = SAMPLE) => app.run(code, { syncShop: other.call }, ms) };
}

test("calls a failing service once more for forty triggers, and again for a later one", async () => {
  const app = new SimulatedApp();
  const syncShop = vi.fn(() => app.sleep(20_000).then(() => Promise.reject(new Error("HTTP 429"))));
  await app.run(SAMPLE, { syncShop });

  app.start(40, SAMPLE, () => ({ syncShop }));
  await app.clock.advance(MINUTE);

  expect(syncShop).toHaveBeenCalledTimes(2);
  expect(app.states.filter((state) => Object(state).code === "FAILED")).toHaveLength(39);

  await app.run(SAMPLE, { syncShop }, MINUTE);
  expect(syncShop).toHaveBeenCalledTimes(3);
});

test("syncs for a trigger whose process closes with a grace", async () => {
  const { app, call, other } = sync({ ms: 4000 });
  await call();

  await call(
    MINUTE,
    `const trigger = (async () => { ${SAMPLE} })(); await locks.close({ grace: "10s" }); await trigger;`,
  );

  expect(app.states).toEqual(["ended", "ended"]);
  expect(other.calls).toHaveLength(2);
});

test("is not a debounce: it drops the newest payload, but reads the newest data", async () => {
  const app = new SimulatedApp();
  const runs: { payload: number; currentVersion: number }[] = [];
  let currentVersion = 0;

  for (const payload of [1, 2, 3, 4, 5]) {
    currentVersion = payload;
    async function syncShop(): Promise<void> {
      runs.push({ payload, currentVersion });
      await app.sleep(10_000);
    }
    await app.run(SAMPLE, { syncShop });
  }
  await app.clock.advance(MINUTE);

  expect(app.states).toEqual(Array(5).fill("ended"));
  expect(runs.map((run) => run.currentVersion)).toEqual([1, 5]);
  expect(runs.map((run) => run.payload)).not.toContain(5);
});

test("does not overlap a long run that ignores its signal", async () => {
  const { call, other } = sync({ ms: 4 * MINUTE, ignoresSignal: true }, {});
  await call();
  expect((await call(5 * MINUTE)).state).toBe("ended");
  expect([other.calls.length, other.mostAtOnce]).toEqual([2, 1]);
});

test("stops its run in a deploy, so that the next one does not overlap", async () => {
  const { call, other } = sync({ ms: 20_000 });
  (await call()).close();
  expect((await call(MINUTE)).state).toBe("ended");
  expect(other.mostAtOnce).toBe(1);
});

test("loses a trigger whose only waiter is closed without a grace", async () => {
  const { app, call, other } = sync({ ms: 20_000 });
  await call();
  (await call()).close();
  await app.clock.advance(MINUTE);
  expect(app.states).toMatchObject(["ended", { code: "CLOSED" }]);
  expect(other.calls).toHaveLength(1);
});

test("takes turns with the route that syncs the same shop", async () => {
  const { call, other } = sync({ ms: 20_000 });
  await call(1000, 'await locks.request("shop:42", (lease) => syncShop(42, lease));');
  expect((await call(MINUTE)).state).toBe("ended");
  expect([other.calls.length, other.mostAtOnce]).toEqual([2, 1]);
});

test("never reads the result of an earlier run, whatever its format", async () => {
  const { call, other } = sync();
  const unreadable = 'await singleFlight(locks, "shop:42", { keep: "1m", encode: () => "{", decode: String }, String);';
  expect((await call(1000, unreadable)).state).toBe("ended");
  expect((await call()).state).toBe("ended");
  expect(other.calls).toHaveLength(1);
});
