/** Checks who interrupts whom in examples/patterns/interrupt.ts. stop.unit.test.ts checks what its functions return. */
import { describe, expect, test } from "vitest";
import type { runUntilInterrupted } from "../../../examples/patterns/interrupt.ts";
import type { RequestOptions } from "../../../src/index.ts";
import { exampleFileBody } from "../../support/docs/samples.ts";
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
