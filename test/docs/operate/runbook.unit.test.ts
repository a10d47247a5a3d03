/** Runs the runbook's repair of an overdue job alongside its schedule, in virtual time. */
import { expect, test } from "vitest";
import { sampleBody } from "../../support/docs/samples.ts";
import { MINUTE } from "../../support/docs/service.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";

const HOUR = 60 * MINUTE;
const OPTIONS = { cron: "0 * * * *", repeatable: true, onError() {} };

/** Starts an hourly job on a backend without its history, a few seconds before it is due. */
async function startSchedule(job: (start: number) => void) {
  const app = new SimulatedApp();
  const dueAt = (Math.floor(app.clock.now() / HOUR) + 2) * HOUR;
  await app.clock.advance(dueAt - 5000 - app.clock.now());

  const starts: number[] = [];
  const work = ({ at }: { at: Date }) => job(starts.push(at.getTime()));
  await app.run('void schedule(locks, "invoices", options, work);', { options: OPTIONS, work });

  async function markPreviousRun(): Promise<void> {
    const sample = sampleBody("mark-finished.ts").replace(/new Date\(.*?\)/, `new Date(${dueAt - HOUR})`);
    expect((await app.run(sample)).state).toBe("ended");
  }

  async function isOverdue(): Promise<unknown> {
    return (await app.run('return isOverdue(locks, "invoices", options);', { options: OPTIONS }, 1)).value;
  }
  return { app, dueAt, starts, markPreviousRun, isOverdue };
}

test("the empty job ends the alert, and leaves a run that is about to start alone", async () => {
  const { app, dueAt, starts, markPreviousRun, isOverdue } = await startSchedule(() => {});
  expect(await isOverdue()).toBe(true);

  await markPreviousRun();
  expect(await isOverdue()).toBe(false);

  await app.clock.advance(MINUTE);
  expect(starts).toEqual([dueAt]);
});

test("the empty job does not finish a later run that has failed", async () => {
  const { app, dueAt, starts, markPreviousRun } = await startSchedule((start) => {
    if (start === 1) throw new Error("The first start fails");
  });
  await app.clock.advance(5000);
  expect(starts).toEqual([dueAt]);

  await markPreviousRun();
  await app.clock.advance(MINUTE);

  expect(starts).toEqual([dueAt, dueAt]);
});
