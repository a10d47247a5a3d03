/** Runs `runUntilInterrupted` and `stopHolder` from examples/patterns/interrupt.ts. */
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { exampleFileBody } from "../../support/docs/samples.ts";
import { HANGS, MINUTE, type Reply, service } from "../../support/docs/service.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";

type Sync = (work: { signal: AbortSignal }) => Promise<unknown>;

function setUp(...replies: Reply[]) {
  const app = new SimulatedApp();
  const inventory = service(app, ...replies);
  const handlers = exampleFileBody("patterns/interrupt.ts");
  return {
    app,
    inventory,
    start: (syncInventory: Sync = inventory.call, ms = 1000) =>
      app.run(`${handlers}return runUntilInterrupted(locks, "inventory", syncInventory);`, { syncInventory }, ms),
    stop: (ms = 5000) => app.run(`${handlers}await stopHolder(locks, "inventory");`, {}, ms),
  };
}

test("the status tells whether a sync was stopped, never began or finished", async () => {
  const { app, inventory, start } = setUp({ ms: 20_000 });
  for (let request = 0; request < 3; request++) await start(inventory.call, 100);
  await app.clock.advance(MINUTE);
  expect(app.instances.map(({ value }) => value)).toEqual(["stopped", "skipped", "finished"]);
  expect([inventory.calls.length, inventory.mostAtOnce]).toEqual([2, 1]);
});

test.each<[string, Sync]>([
  ["throws the AbortError of Node.js", ({ signal }) => sleep(MINUTE, null, { signal, ref: false })],
  ["returns early", ({ signal }) => once(signal, "abort")],
])("work that %s counts as stopped", async (_, work) => {
  const { start, stop } = setUp();
  const sync = await start(work);
  expect([(await stop()).state, sync.value]).toEqual(["ended", "stopped"]);
});

test("a save that fails after Stop makes the sync reject", async () => {
  const { start, stop } = setUp();
  const failure = new Error("Could not save the progress");
  const sync = await start(({ signal }) => once(signal, "abort").then(() => Promise.reject(failure)));
  await stop();
  expect(sync.state).toBe(failure);
});

test("an AbortError that Stop did not cause makes the sync reject", async () => {
  const failure = new DOMException("Aborted by the SDK", "AbortError");
  expect((await setUp().start(() => Promise.reject(failure))).state).toBe(failure);
});

test("Stop ends a sync whose service hangs", async () => {
  const { start, stop } = setUp(HANGS);
  const sync = await start();
  expect([(await stop()).state, sync.value]).toEqual(["ended", "stopped"]);
});

test("Stop times out if the sync ignores the signal", async () => {
  const { start, stop } = setUp({ ...HANGS, ignoresSignal: true });
  await start();
  expect((await stop(2 * MINUTE)).state).toMatchObject({ code: "TIMEOUT" });
});

test.each<[string, Sync | undefined]>([
  ["the signal's reason", undefined],
  ["an AbortError", ({ signal }) => sleep(MINUTE, null, { signal, ref: false })],
])("a deploy makes the sync reject, if the work throws %s", async (_, work) => {
  const { app, start } = setUp(HANGS);
  const sync = await start(work);
  sync.close();
  await app.clock.advance(1000);
  expect(sync.state).toMatchObject({ code: "LOST" });
});
