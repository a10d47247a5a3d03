import { lastRun, runScheduled } from "../../../src/cron.ts";
import type { Locks, SerializedLease } from "../../../src/index.ts";

/** What a sample has besides the locks of `record.ts`, unless it is older than these features. */
export interface Additions {
  /** Holds three permits of five. */
  heavy: SerializedLease;
  /** Holds a multi-key lock. */
  list: SerializedLease;
  /** The run of a scheduled job, in milliseconds since 1970. */
  run: { startedAt: number; finishedAt: number };
}

export async function storeAdditions(locks: Locks): Promise<Additions> {
  const heavy = await locks.acquire("weighted", { limit: 5, weight: 3 });
  const list = await locks.acquire(["seat 1", "seat 2"]);

  await runScheduled(locks, "report", { cron: "0 * * * *" }, () => {});
  const run = await lastRun(locks, "report");

  return {
    heavy: heavy.handOver(),
    list: list.handOver(),
    run: { startedAt: Number(run?.startedAt), finishedAt: Number(run?.finishedAt) },
  };
}
