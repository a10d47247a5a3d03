// When an orphaned lock can have begun, and how long it lasted. A delayed request leaves one if it acquires the lock
// again after its call has ended.
import type { Holder } from "./events.ts";
import type { Call, History, Lease } from "./history.ts";
import { overlap, type Period } from "./timeline.ts";

export const acquisitionOf = ({ startedAt, grant }: Lease): Period => ({ from: startedAt, to: grant.at });

/** The last moment at which a request of this lease's acquisition can have reached a server. */
export function findLatestArrival(lease: Lease, history: History): number {
  const { settings, timeline } = history;
  const acquisition = acquisitionOf(lease);

  const disturbanceEnds = settings.servers.map((server) => timeline.delayedUntil(lease.host, server, acquisition));
  const stallEnds = history
    .eventsOf("stall")
    .filter(({ process }) => process === lease.process)
    .filter(({ since, at }) => overlap({ from: since, to: at }, acquisition))
    .map(({ at }) => at);
  return Math.max(...disturbanceEnds, ...stallEnds);
}

/** The time that this query showed as left for this lease's orphan. */
export const findOrphanTimeLeft = (query: Call, lease: Lease): number => findShownHolder(query, lease)?.remaining ?? 0;

/** The time from the first query that showed this lease's orphan until the expiry that `query` showed. */
export function measureOrphanLifetime(query: Call, lease: Lease, history: History): number {
  const { fence, remaining = 0 } = findShownHolder(query, lease) ?? {};
  // Without a fencing token, an earlier query may have shown the lease itself or another of its orphans.
  if (fence === undefined) return remaining;

  const sightings = history.calls
    .filter(({ names }) => names[0] === query.names[0])
    .filter((other) => findShownHolder(other, lease)?.fence === fence);
  const firstSeenAt = Math.min(...sightings.map(({ endedAt }) => endedAt));
  return query.startedAt + remaining - firstSeenAt;
}

function findShownHolder({ operation, return: result }: Call, lease: Lease): Holder | undefined {
  if (operation !== "query") return undefined;

  const holders = result?.value as Holder[] | undefined;
  return holders?.find(({ owner }) => owner === lease.id);
}
