import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, type Transport, type Wakeups } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing.ts";
import { read, tableUnder } from "../../support/docs/markdown.ts";
import { outcome } from "../../support/outcome.ts";
import { sleep } from "../../support/virtual/faults-and-timing.ts";
import { wire } from "../../support/virtual/wire.ts";
import { LIMITS, SERVICE_CALLERS, SETUPS, type Setup, WORK_MS, WORKER_OPTIONS } from "./mixed-callers.ts";

const SEEDS = 10;

/** Counts the requests of one call, including its subscription and its release. */
async function countRequests(setup: Setup, limit: number, seed: number): Promise<number> {
  const clock = virtualClock(seed);
  const { wakeups, ...store } = memory({ clock });
  const work = () => sleep(clock, WORK_MS);

  const overTcp: Transport = { ...store, sharesProcess: true, wakeups: setup.servicePolls ? undefined : wakeups };
  const service = createLocks(overTcp, { clock, limit, wait: "5m" });
  const calls = Array.from({ length: SERVICE_CALLERS * limit }, () => service.request("inventory", work));
  await clock.advance(1);

  let streams = 0;
  const listen: Wakeups["listen"] = (...args) => {
    streams++;
    return (wakeups as Wakeups).listen(...args);
  };
  const network = wire(store, clock);
  const overRest: Transport = { ...network, wakeups: setup.workerSubscribes ? { listen } : undefined };
  const worker = createLocks(overRest, { clock, limit, ...WORKER_OPTIONS, ...setup.workerOptions });

  await clock.runUntilSettled(Promise.all([...calls, outcome(worker.request("inventory", work))]));
  return network.calls.length + streams;
}

test("a Worker behind a service's callers sends as many requests as the manual says", async () => {
  const rows: string[][] = [];
  for (const setup of SETUPS) {
    const row = [setup.label];
    for (const limit of LIMITS) {
      const counts = await Promise.all(
        Array.from({ length: SEEDS }, (_, index) => countRequests(setup, limit, index + 1)),
      );
      row.push(`${Math.max(...counts)}`);
    }
    rows.push(row);
  }

  expect(tableUnder(read("docs/upstash-costs.md"), "The cost of a wait queue")).toEqual(rows);
});
