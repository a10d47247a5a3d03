// A Worker that waits behind the callers of a Node.js service, in each setup that the manual compares.
import { memory } from "../../../adapters/memory.ts";
import { createLocks, type LocksOptions, type Transport, type Wakeups } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing.ts";
import { outcome } from "../../support/outcome.ts";
import { sleep } from "../../support/virtual/faults-and-timing.ts";
import { wire } from "../../support/virtual/wire.ts";

export const SERVICE_CALLERS = 15;
export const WORK_MS = 1000;
export const FREE_PLAN_SUBREQUESTS = 50;

/** The options of the manual's Worker. */
export const WORKER_OPTIONS: LocksOptions = { ttl: "10s", wait: "20s" };

export interface Setup {
  label: string;
  workerSubscribes?: boolean;
  servicePolls?: boolean;
}

export const SETUPS: Setup[] = [
  { label: "The defaults" },
  { label: "The Worker has `subscribe`", workerSubscribes: true },
  { label: "The service polls too", servicePolls: true },
];

/** The table's columns: an exclusive lock, and a semaphore. */
export const LIMITS: number[] = [1, 2];

const SEEDS = 10;

/** Counts the requests of one call, including its subscription and its release. */
async function countRequests(setup: Setup, limit: number, seed: number): Promise<number> {
  const clock = virtualClock(seed);
  const { wakeups, ...store } = memory({ clock });
  const work = () => sleep(clock, WORK_MS);

  const overTcp: Transport = { ...store, sharesProcess: true, wakeups: setup.servicePolls ? undefined : wakeups };
  // The whole process poses as workerd, but a wait of this length is not spread.
  const service = createLocks(overTcp, { clock, limit, wait: "1h" });
  const calls = Array.from({ length: SERVICE_CALLERS * limit }, () => service.request("inventory", work));
  await clock.advance(1);

  let streams = 0;
  const listen: Wakeups["listen"] = (...args) => {
    streams++;
    return (wakeups as Wakeups).listen(...args);
  };
  const network = wire(store, clock);
  const overRest: Transport = { ...network, wakeups: setup.workerSubscribes ? { listen } : undefined };
  const worker = createLocks(overRest, { clock, limit, ...WORKER_OPTIONS });

  await clock.runUntilSettled(Promise.all([...calls, outcome(worker.request("inventory", work))]));
  return network.calls.length + streams;
}

/** The manual's figure: the most requests in several simulated runs. */
export async function mostRequests(setup: Setup, limit: number): Promise<number> {
  const runs = Array.from({ length: SEEDS }, (_, index) => countRequests(setup, limit, index + 1));
  return Math.max(...(await Promise.all(runs)));
}
