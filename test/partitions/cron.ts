// A cron job that every client starts at the same times, with one `minHold` claim per run.
import { setTimeout as sleep } from "node:timers/promises";
import type { Caller } from "./caller.ts";
import type { Choices } from "./choices.ts";
import { now } from "./journal.ts";

/** How much the schedulers differ, in milliseconds. The clients' own clocks are hours apart, so they are not used. */
const MAX_SKEW = 300;

/** What `minHold` allows for that skew and for late timers, in milliseconds. */
const MARGIN = 2000;

/** What the manual advises, in milliseconds. */
const MAX_OUTAGE = 20_000;

/** Recovery waits for a run under each of these names. Every other run has `maxOutage`. */
export const CRON = "cron";
export const RETRIED_CRON = "cron-max-outage";

interface Schedule {
  /** Both in milliseconds. */
  interval: number;
  commandTimeout: number;
}

/** Runs until the process is killed. After a pause, the run that was due starts late, and the missed ones are dropped. */
export async function runCronJob(caller: Caller, { between }: Choices, schedule: Schedule): Promise<void> {
  const { interval, commandTimeout } = schedule;
  const plain = { name: CRON, minHold: commandTimeout + MARGIN };
  const retried = { name: RETRIED_CRON, maxOutage: MAX_OUTAGE, minHold: MAX_OUTAGE + MARGIN };

  for (let run = 0; ;) {
    run = Math.max(run + 1, Math.ceil(now() / interval));
    await sleep(Math.max(0, run * interval + between(0, MAX_SKEW) - now()));

    const { name, ...options } = run % 2 === 0 ? plain : retried;
    void caller.request([`${name}:${run}`], { skipIfHeld: true, ...options }, async () => {
      await caller.reportProgress([name]);
      await sleep(between(0, 100));
    });
  }
}
