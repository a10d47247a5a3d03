// A Worker that waits behind the callers of a Node.js service, in each setup that the manual compares.
import type { LocksOptions } from "../../../src/index.ts";

export const SERVICE_CALLERS = 15;
export const WORK_MS = 1000;
export const FREE_PLAN_SUBREQUESTS = 50;

/** The options of the manual's Worker. */
export const WORKER_OPTIONS: LocksOptions = { ttl: "10s", wait: "20s" };

export interface Setup {
  /** The row in the manual's table. */
  label: string;
  workerOptions?: LocksOptions;
  workerSubscribes?: boolean;
  servicePolls?: boolean;
}

export const SETUPS: Setup[] = [
  { label: "The defaults" },
  { label: "The Worker has `retry: { min: 2000 }`", workerOptions: { retry: { min: 2000 } } },
  { label: "The Worker has `subscribe`", workerSubscribes: true },
  { label: "The service polls too", servicePolls: true },
  { label: "The Worker has `maxAttempts: 40`", workerOptions: { maxAttempts: 40 } },
];

/** The table's columns: an exclusive lock, and a semaphore. */
export const LIMITS: number[] = [1, 2];
