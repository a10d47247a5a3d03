/** Checks who interrupts whom in examples/patterns/interrupt.ts, and what its functions return. */
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import type { runUntilInterrupted } from "../../../examples/patterns/interrupt.ts";
import type { RequestOptions } from "../../../src/index.ts";
import { exampleFileBody } from "../../support/docs/samples.ts";
import { HANGS, MINUTE, type Reply, service } from "../../support/docs/service.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";
import { MODES, virtualQueue } from "../../support/virtual/queue.ts";
import { BLACK_HOLE } from "../../support/virtual/wire.ts";

const load = new Function("setTimeout", `${exampleFileBody("patterns/interrupt.ts")}return runUntilInterrupted;`);

describe.each(MODES)("with waiters that are %s", (mode) => {
  async function setUp() {
    const queue = await virtualQueue(mode);
    const { clock } = queue;
    const sleep = (ms: number) => new Promise<void>((resolve) => void clock.timer(ms, resolve));
    const setTimeout = (callback: () => void, ms: number) => clock.timer(ms, callback);
    const log: string[] = [];

    /** A new process works for 20 seconds unless it is interrupted, and then saves. */
    async function start(who: string, saveMs = 2000) {
      const process = queue.process();
      const run: typeof runUntilInterrupted = load(setTimeout);
      async function work({ signal }: { signal: AbortSignal }) {
        log.push(`${who} started`);
        for (let step = 0; step < 200 && !signal.aborted; step++) await sleep(100);
        await sleep(saveMs);
        log.push(`${who} saved ${signal.aborted ? "part" : "all"}`);
      }
      run(process.locks, "x", work).then(
        (status) => status === "skipped" && log.push(`${who} skipped`),
        () => log.push(`${who} failed`),
      );
      await clock.advance(100);
      return process;
    }

    /** A new process only wants its turn. */
    function wait(who: string, options: RequestOptions) {
      void queue.process().locks.request("x", { wait: "1m", ...options }, () => log.push(`${who} ran`));
    }
    return { clock, log, start, wait };
  }

  test.for([true, false])("a waiter with fair: %s does not interrupt the holder", async (fair) => {
    const { clock, log, start, wait } = await setUp();
    await start("a");

    wait("b", { fair });
    await clock.advance(60_000);

    expect(log).toEqual(["a started", "a saved all", "b ran"]);
  });

  test("the newest request wins although the holder takes longer to stop than the second lock's TTL", async () => {
    const { clock, log, start } = await setUp();
    await start("a", 12_000);

    await start("b");
    await start("c");
    await clock.advance(60_000);

    expect(log).toEqual(["a started", "a saved part", "b skipped", "c started", "c saved all"]);
  });

  test("the holder saves under the lock, and then only the newest request runs", async () => {
    const { clock, log, start } = await setUp();
    for (const who of ["a", "b", "c", "d"]) await start(who);
    await clock.advance(60_000);
    expect(log).toEqual(["a started", "a saved part", "b skipped", "c skipped", "d started", "d saved all"]);
    expect(clock.pending.referenced).toBe(0);
  });

  test("an interrupter that crashed does not interrupt a later holder", async () => {
    const { clock, log, start } = await setUp();
    await start("a");
    (await start("b")).die();
    await start("c");
    await clock.advance(60_000);
    expect(log).toEqual(["a started", "a saved part", "c started", "c saved all"]);
  });

  test("an interrupter that crashes still interrupts the holder, so nobody finishes the work", async () => {
    const { clock, log, start } = await setUp();
    await start("a");
    (await start("b")).die();
    await clock.advance(60_000);
    expect(log).toEqual(["a started", "a saved part"]);
  });

  test("an older request wins if it cannot reach the backend when its turn comes", async () => {
    const { clock, log, start } = await setUp();
    await start("a");
    const { network } = await start("b");
    await start("c");
    network.treat = () => BLACK_HOLE;
    await clock.advance(6000);
    network.treat = () => undefined;
    await clock.advance(60_000);
    expect(log.filter((entry) => entry.endsWith("started"))).toEqual(["a started", "c started", "b started"]);
    expect(log.at(-1)).toBe("b saved all");
  });

  test("an outage does not interrupt the holder", async () => {
    const { clock, log, start } = await setUp();
    const { network } = await start("a");
    network.treat = () => BLACK_HOLE;
    await clock.advance(12_000);
    network.treat = () => undefined;
    await clock.advance(60_000);
    expect(log).toEqual(["a started", "a saved all"]);
  });
});

type Sync = (work: { signal: AbortSignal }) => Promise<unknown>;

function setUpApp(...replies: Reply[]) {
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
  const { app, inventory, start } = setUpApp({ ms: 20_000 });
  for (let request = 0; request < 3; request++) await start(inventory.call, 100);
  await app.clock.advance(MINUTE);
  expect(app.instances.map(({ value }) => value)).toEqual(["stopped", "skipped", "finished"]);
  expect([inventory.calls.length, inventory.mostAtOnce]).toEqual([2, 1]);
});

test.each<[string, Sync]>([
  ["throws the AbortError of Node.js", ({ signal }) => sleep(MINUTE, null, { signal, ref: false })],
  ["returns early", ({ signal }) => once(signal, "abort")],
])("work that %s counts as stopped", async (_, work) => {
  const { start, stop } = setUpApp();
  const sync = await start(work);
  expect([(await stop()).state, sync.value]).toEqual(["ended", "stopped"]);
});

test("a save that fails after Stop makes the sync reject", async () => {
  const { start, stop } = setUpApp();
  const failure = new Error("Could not save the progress");
  const sync = await start(({ signal }) => once(signal, "abort").then(() => Promise.reject(failure)));
  await stop();
  expect(sync.state).toBe(failure);
});

test("an AbortError that Stop did not cause makes the sync reject", async () => {
  const failure = new DOMException("Aborted by the SDK", "AbortError");
  expect((await setUpApp().start(() => Promise.reject(failure))).state).toBe(failure);
});

test("Stop ends a sync whose service hangs", async () => {
  const { start, stop } = setUpApp(HANGS);
  const sync = await start();
  expect([(await stop()).state, sync.value]).toEqual(["ended", "stopped"]);
});

test("Stop times out if the sync ignores the signal", async () => {
  const { start, stop } = setUpApp({ ...HANGS, ignoresSignal: true });
  await start();
  expect((await stop(2 * MINUTE)).state).toMatchObject({ code: "TIMEOUT" });
});

test.each<[string, Sync | undefined]>([
  ["the signal's reason", undefined],
  ["an AbortError", ({ signal }) => sleep(MINUTE, null, { signal, ref: false })],
])("a deploy makes the sync reject, if the work throws %s", async (_, work) => {
  const { app, start } = setUpApp(HANGS);
  const sync = await start(work);
  sync.close();
  await app.clock.advance(1000);
  expect(sync.state).toMatchObject({ code: "LOST" });
});
