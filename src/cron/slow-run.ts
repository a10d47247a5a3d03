import { retryBriefly } from "../core/send/retry.ts";
import type { Run } from "../protocol/history.ts";
import type { Job } from "./job.ts";
import { fetchHistoryOf } from "./last-run.ts";
import { findLastStart } from "./runs.ts";

/**
 * Whether it was this unfinished run that has kept a call waiting. A run that has crashed stays unfinished
 * too, so the history alone would hide any other holder.
 */
export async function confirmSlowRun({ context, keys, settings }: Job, run: Run): Promise<boolean> {
  const target = { keys, settings };
  const lock = await retryBriefly(context, settings, keys.name, "query lock", (send) =>
    context.store.query(target, send),
  );
  if (lock.outcome === "free") return true;
  if (lock.fence === run.fence || lock.disputedFences?.includes(run.fence)) return true;

  // The run may just have ended, and another waiter won the lock.
  const { fence, finishedAt } = findLastStart(await fetchHistoryOf(context, target)) ?? run;
  return fence !== run.fence || finishedAt !== undefined;
}
