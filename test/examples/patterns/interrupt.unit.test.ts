/** Checks `interruptSignal` from examples/patterns/interrupt.ts. stop.unit.test.ts runs the functions that use it. */
import { describe, expect, test } from "vitest";
import type { interruptSignal } from "../../../examples/patterns/interrupt.ts";
import type { Lease } from "../../../src/index.ts";
import { exampleFileBody } from "../../support/docs/samples.ts";
import { MODES, virtualQueue } from "../../support/virtual/queue.ts";
import { BLACK_HOLE } from "../../support/virtual/wire.ts";

const load = new Function("setTimeout", `${exampleFileBody("patterns/interrupt.ts")}return interruptSignal;`);

describe.each(MODES)("with waiters that are %s", (mode) => {
  async function setUp() {
    const queue = await virtualQueue(mode);
    const { clock } = queue;
    const sleep = (ms: number) => new Promise<void>((resolve) => void clock.timer(ms, resolve));
    const setTimeout = (callback: () => void, ms: number) => clock.timer(ms, callback);
    const log: string[] = [];

    /** A new process works for 20 seconds unless it is interrupted, and then takes 2 seconds to save. */
    async function start(who: string) {
      const process = queue.process({ fair: true, wait: "1m" });
      const { locks } = process;
      const signalOf: typeof interruptSignal = load(setTimeout);
      async function work(lease: Lease) {
        const signal = await signalOf(locks, lease);
        if (signal.aborted) return log.push(`${who} skipped`);
        log.push(`${who} started`);
        for (let step = 0; step < 200 && !signal.aborted; step++) await sleep(100);
        await sleep(2000);
        return log.push(`${who} ${lease.held ? "saved" : "lost"} ${signal.aborted ? "part" : "all"}`);
      }
      locks.request("x", work).catch(() => {});
      await clock.advance(100);
      return process;
    }
    return { clock, log, start };
  }

  test("the holder saves under the lock, and then only the newest request runs", async () => {
    const { clock, log, start } = await setUp();
    for (const who of ["a", "b", "c", "d"]) await start(who);
    await clock.advance(60_000);
    expect(log).toEqual(["a started", "a saved part", "b skipped", "c skipped", "d started", "d saved all"]);
    expect(clock.pending.referenced).toBe(0);
  });

  test("a waiter that crashed does not interrupt a later holder", async () => {
    const { clock, log, start } = await setUp();
    await start("a");
    (await start("b")).die();
    await start("c");
    await clock.advance(60_000);
    expect(log).toEqual(["a started", "a saved part", "c started", "c saved all"]);
  });

  test("a waiter that crashes still interrupts the holder, so nobody finishes the work", async () => {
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
