// Acquires the lock for `run --cron`, through `runScheduled`.
import type { Lease, Locks } from "holdfast";
import { runScheduled, type ScheduledOptions } from "holdfast/cron";

/** A lock under which the command may run. */
export interface Turn {
  lease: Lease;
  /** Call this before the release if the command has succeeded. It never rejects. */
  onSuccess?(): Promise<unknown>;
}

/** Resolves to `undefined` if the run is not this machine's to start. */
export async function startScheduledRun(
  locks: Locks,
  name: string,
  options: ScheduledOptions,
): Promise<Turn | undefined> {
  const started = Promise.withResolvers<Lease>();
  const succeeded = Promise.withResolvers<void>();
  // The job only returns after a success, because its return is what finishes the run.
  const call = runScheduled(locks, name, options, (lease) => {
    started.resolve(lease);
    return succeeded.promise;
  });

  const lease = await Promise.race([started.promise, call.then(() => undefined)]);
  if (!lease) return undefined;

  function onSuccess(): Promise<unknown> {
    succeeded.resolve();
    // The lease's own `release` then reports the same loss.
    return call.catch(() => {});
  }
  return { lease, onSuccess };
}
