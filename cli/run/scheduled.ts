// Acquires the lock for `run --cron`, through `runScheduled`.
import type { Lease, Locks } from "holdfast";
import { runScheduled, type ScheduledOptions } from "holdfast/cron";

/** A lock under which the command may run. */
export interface Turn {
  lease: Lease;
  /** Call this before the release, so that a scheduled run's end is recorded. It never rejects. */
  end?(outcome: "finished" | "failed"): Promise<unknown>;
}

/** Resolves to `undefined` if the run is not this machine's to start. */
export async function startScheduledRun(
  locks: Locks,
  name: string,
  options: ScheduledOptions,
): Promise<Turn | undefined> {
  const started = Promise.withResolvers<Lease>();
  const job = Promise.withResolvers<void>();
  const call = runScheduled(locks, name, options, (lease) => {
    started.resolve(lease);
    return job.promise;
  });

  const lease = await Promise.race([started.promise, call.then(() => undefined)]);
  if (!lease) return undefined;

  function end(outcome: "finished" | "failed"): Promise<unknown> {
    if (outcome === "finished") job.resolve();
    else job.reject(new Error("The command has failed."));
    // The lease's own `release` then reports the same loss.
    return call.catch(() => {});
  }
  return { lease, end };
}
