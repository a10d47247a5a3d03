import type { Locks } from "holdfast";
import { isOverdue, type RecentRun, recentRuns, runScheduled } from "holdfast/cron";
import { durationOption } from "./durations.ts";
import { EXIT, type Exit, usageError } from "./exits.ts";
import type { GlobalOptions } from "./flags.ts";
import { describeSearchScope } from "./lookup.ts";
import { escapeControls, formatTable, formatTime } from "./output.ts";
import { inSession } from "./session.ts";

/** The unparsed options of `job`. */
interface JobFlags {
  cron: string;
  timeZone?: string;
  grace?: string;
  markDone?: string;
}

export async function job(globalOptions: GlobalOptions, name: string, flags: JobFlags): Promise<Exit> {
  return inSession({ ...globalOptions, argumentNames: { at: "--mark-done" } }, async (session) => {
    const { output, servers, maxTtl } = session;
    const { cron, timeZone, grace, markDone } = flags;
    const options = { cron, timeZone, grace: grace && durationOption("--grace", grace) };
    // A quorum would reject the default TTL if that exceeds --max-ttl.
    const locks = await session.open({ ttl: Math.min(maxTtl || Infinity, 30_000) }, [name]);
    if (markDone !== undefined) await markAsDone(locks, name, markDone, await recentRuns(locks, name, options));

    const [overdue, runs] = await Promise.all([isOverdue(locks, name, options), recentRuns(locks, name, options)]);
    output.result(formatRuns(runs), { name, overdue, runs: runs.map(withEpochTimes) });
    output.note(`job "${escapeControls(name)}" is ${overdue ? "overdue" : "not overdue"}`);
    if (!runs.some(({ startedAt }) => startedAt)) {
      output.note(`it has no run on record ${escapeControls(describeSearchScope(globalOptions.prefix, servers))}`);
    }
    return { code: overdue ? EXIT.refused : EXIT.done };
  });
}

/** The operator names the time, so that a run that has become due since they looked is not marked by mistake. */
async function markAsDone(locks: Locks, name: string, due: string, runs: readonly RecentRun[]): Promise<void> {
  const at = runs[0]?.at;
  if (at?.getTime() !== Date.parse(due)) {
    throw usageError(`--mark-done only accepts the first row's time, which is now ${formatTime(at)}.`);
  }
  if (runs.some(({ state }) => state === "running")) {
    throw usageError("nothing was marked, because a run is in progress. Wait for it, or stop its process.");
  }

  await runScheduled(locks, name, { at, repeatable: true, wait: "10s", owner: "--mark-done" }, () => {});
}

function formatRuns(runs: readonly RecentRun[]): string {
  const rows = runs.map(({ at, state, startedAt, finishedAt, failedAt, owner = "-" }) => {
    return [formatTime(at), state, formatTime(startedAt), formatTime(finishedAt ?? failedAt), escapeControls(owner)];
  });
  return formatTable([["DUE", "STATE", "STARTED", "ENDED", "OWNER"], ...rows]);
}

function withEpochTimes({ at, state, startedAt, finishedAt, failedAt, owner }: RecentRun): object {
  const times = { startedAt: startedAt?.getTime(), finishedAt: finishedAt?.getTime(), failedAt: failedAt?.getTime() };
  return { at: at.getTime(), state, ...times, owner };
}
