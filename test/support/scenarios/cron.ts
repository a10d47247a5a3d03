import { equal, ok } from "../../../src/conformance/assert.ts";
import type { Locks } from "../../../src/index.ts";
import type { Scenario } from "./fixture.ts";

const MINUTE = 60_000;

/** A scheduled job runs once for each time. */
export function testScheduledRuns(scenario: Scenario): void {
  scenario("one call runs each scheduled time, and only a repeatable one repeats a failure", async (fixture) => {
    const { locks, otherLocks, runScheduled, lastRun, recentRuns, singleFlight, deleteResult } = fixture;
    const runAt = (its: Locks, options: { at: Date; repeatable?: boolean }, job: () => unknown) =>
      runScheduled(its, "x", { ...options, owner: "web", wait: MINUTE }, job);
    const minute = Math.floor(Date.now() / MINUTE) * MINUTE;
    const [earlier, later] = [{ at: new Date(minute - MINUTE) }, { at: new Date(minute) }];
    const succeed = () => {};
    const fail = () => Promise.reject(new Error("failed"));

    try {
      const ran = await Promise.all([locks, otherLocks].map((each) => runAt(each, earlier, succeed)));
      equal(ran.sort().join(), "false,true", "which calls ran the job");

      await runAt(locks, later, fail).catch(() => {});
      const failed = await lastRun(otherLocks, "x");
      equal(failed?.finishedAt, undefined, "the finish of a failed run");
      ok(failed?.failedAt, "the failure is not on record");
      const duplicate = await runAt(otherLocks, later, succeed).catch(({ code }) => code);
      equal(duplicate, "OPTIONS", "a duplicate of the failed run");
      const checkState = async () => {
        const runs = await recentRuns(locks, "x", { cron: "0 0 29 2 *" });
        equal(runs.find(({ at }) => +at === +later.at)?.state, "running", "the state of the repeat");
      };
      equal(await runAt(otherLocks, { ...later, repeatable: true }, checkState), true, "its repeat");

      // This must leave the history alone.
      await singleFlight(locks, "x", { fresh: true, keep: "10s" }, succeed);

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
