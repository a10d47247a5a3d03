// Whether each lock had only the holders that it allows, and whether fencing tokens protected the store.
import type { Finding } from "./findings.ts";
import { type History, isExclusive, type Lease } from "./history.ts";

export function* checkExclusion(history: History): Generator<Finding> {
  for (const name of history.names) {
    const leases = history.leasesOf(name);
    for (const [index, lease] of leases.entries()) {
      const earlier = leases.slice(0, index);
      yield* checkHolders(name, lease, earlier);
      yield* checkFence(name, lease, earlier);
    }
  }

  for (const { at, id, name, isAccepted, read, found } of history.eventsOf("write")) {
    const write = { at, calls: [id], detail: name };
    if (isAccepted && read !== found) yield { kind: "lost-update", ...write };

    const wasValid = at < (history.lease(id)?.heldUntil ?? -Infinity);
    if (!isAccepted && wasValid) yield { kind: "valid-write-rejected", ...write };
  }
}

/** A grant can reach a paused process after its lease has ended, or reach any process after the lock was stolen. */
const heldWhenGranted = ({ grant, heldUntil }: Lease): boolean => heldUntil > grant.at;

function* checkHolders(name: string, lease: Lease, earlier: Lease[]): Generator<Finding> {
  if (!heldWhenGranted(lease)) return;

  const others = earlier.filter(({ heldUntil }) => heldUntil > lease.grant.at);
  if (others.length === 0) return;

  const isShared = ![lease, ...others].some(isExclusive);
  if (isShared && others.length < (lease.options.limit ?? Infinity)) return;
  yield { kind: "overlap", at: lease.grant.at, calls: [lease, ...others].map(({ id }) => id), detail: name };
}

function* checkFence(name: string, lease: Lease, earlier: Lease[]): Generator<Finding> {
  const { fence, at } = lease.grant;
  // Unless it held the lock by then, the backend may have granted it at any time since its call began.
  const grantedAfter = heldWhenGranted(lease) ? at : lease.startedAt;

  const conflict = earlier.find((other) => {
    // Concurrent holders of a shared lock have the same fencing token.
    if (other.grant.fence === fence) return isExclusive(lease) || isExclusive(other);
    return other.grant.fence > fence && other.grant.at <= grantedAfter;
  });
  if (conflict) yield { kind: "fence-did-not-increase", at, calls: [lease.id, conflict.id], detail: name };
}
