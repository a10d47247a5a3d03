// Reads a job's history and its lock, without acquiring it.
import type { Locks } from "../api/locks.ts";
import type { LockTarget, QueryReply } from "../backend/store.ts";
import { type Context, internalsOf } from "../core/context.ts";
import { retryBriefly } from "../core/send/retry.ts";
import type { History, Run } from "../protocol/history.ts";
import { openResultStore } from "../single-flight/open-result-store.ts";
import { NewerHistory } from "./history-filter.ts";
import { FIXED_OPTIONS } from "./job.ts";
import { findLastStart, findOpenRun, readHistory } from "./runs.ts";

interface JobLock extends LockTarget {
  readonly context: Context;
}

export interface JobState {
  readonly history: History;
  /** Every other unfinished run has failed. */
  readonly running?: Run | undefined;
}

export function findJobLock(locks: Locks, caller: string, name: string): JobLock {
  const { context, settingsFor, keysFor } = internalsOf(locks, caller);
  return { context, keys: keysFor(name), settings: settingsFor(FIXED_OPTIONS, { heldBy: "callback" }) };
}

export async function fetchHistory({ context, keys, settings }: JobLock): Promise<History> {
  const results = openResultStore(context, new NewerHistory());
  const stored = await retryBriefly(context, settings, keys.name, "read the last run of", (send) =>
    results.read({ keys, settings }, send),
  );
  return readHistory(keys.name, stored?.result);
}

/** A crash records nothing, so only the lock shows whether a start without an end is still running. */
export async function fetchJobState(lock: JobLock): Promise<JobState> {
  const history = await fetchHistory(lock);
  const run = findOpenRun(history);
  if (!run || isHeldBy(await queryLock(lock), run)) return { history, running: run };

  // The run may just have ended, and another may have started.
  const newer = await fetchHistory(lock);
  const newerRun = findOpenRun(newer);
  return { history: newer, running: newerRun?.fence === run.fence ? undefined : newerRun };
}

/**
 * Whether it was this unfinished run that has kept a call waiting. A run that has crashed stays unfinished
 * too, so the history alone would hide any other holder.
 */
export async function confirmSlowRun(lock: JobLock, run: Run): Promise<boolean> {
  const reply = await queryLock(lock);
  if (reply.outcome === "free" || isHeldBy(reply, run)) return true;

  // The run may just have ended, and another waiter won the lock.
  const { fence, finishedAt } = findLastStart(await fetchHistory(lock)) ?? run;
  return fence !== run.fence || finishedAt !== undefined;
}

function queryLock({ context, keys, settings }: JobLock): Promise<QueryReply> {
  return retryBriefly(context, settings, keys.name, "query lock", (send) =>
    context.store.query({ keys, settings }, send),
  );
}

function isHeldBy({ fence, disputedFences = [] }: QueryReply, run: Run): boolean {
  return fence === run.fence || disputedFences.includes(run.fence);
}
