import { bundleWorker } from "./bundle.ts";
import type { ScheduledRun } from "./entries/outage.ts";
import { QUIET, startWorkerd, workerOptionsFor } from "./workerd.ts";

/** Starts a scheduled run on three instances in workerd that lose their first responses. Returns the sorted outcomes. */
export async function runWithLostResponses(run: ScheduledRun): Promise<string[]> {
  const contents = await bundleWorker({ entryPoints: [`${import.meta.dirname}/entries/outage.ts`] });
  const miniflare = startWorkerd({
    ...workerOptionsFor(contents),
    d1Databases: ["DB"],
    durableObjects: { LOCKS: { className: "LocksObject", useSQLite: true } },
    ...QUIET,
  });

  try {
    const response = await miniflare.dispatchFetch("http://worker/", { method: "POST", body: JSON.stringify(run) });
    return (await response.json()) as string[];
  } finally {
    await miniflare.dispose();
  }
}
