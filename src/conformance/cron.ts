import { lastRun, runScheduled } from "../cron.ts";
import { deleteResult } from "../single-flight.ts";
import { equal, ok } from "./assert.ts";
import type { Scenario } from "./fixture.ts";

const MINUTE = 60_000;

/** A scheduled job runs once for each time. */
export function testScheduledRuns(scenario: Scenario): void {
  scenario("one call runs each scheduled time, and only a repeatable one repeats a failure", async (fixture) => {
    const { locks, otherLocks } = fixture;
    const minute = Math.floor(Date.now() / MINUTE) * MINUTE;
    const [earlier, later] = [{ at: new Date(minute - MINUTE) }, { at: new Date(minute), owner: "web" }];
    const succeed = () => {};
    const fail = () => Promise.reject(new Error("failed"));

    try {
      const ran = await Promise.all([locks, otherLocks].map((each) => runScheduled(each, "x", earlier, succeed)));
      equal(ran.sort().join(), "false,true", "which calls ran the job");

      await runScheduled(locks, "x", later, fail).catch(() => {});
      equal((await lastRun(otherLocks, "x"))?.finishedAt, undefined, "the finish of a failed run");
      equal(await runScheduled(otherLocks, "x", later, succeed), false, "a duplicate of the failed run");
      equal(await runScheduled(otherLocks, "x", { ...later, repeatable: true }, succeed), true, "its repeat");

      const last = await lastRun(locks, "x");
      ok(last?.finishedAt, "the repeat has no finish");
      equal(last?.owner, "web", "the owner of the last run");
    } finally {
      // A history would stay for 35 days.
      await deleteResult(locks, "x");
    }
    equal(await lastRun(locks, "x"), undefined, "the last run after deleteResult");
  });
}
