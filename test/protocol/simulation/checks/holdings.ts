import type { Lease } from "../../../../src/index.ts";
import type { Client } from "../application/client.ts";
import { type Holding, recordEnding } from "./facts.ts";
import { checkWholeTtl, spentOnTheWay } from "./leases.ts";
import type { Witness } from "./witness.ts";

/** The lock names that a lease covers. */
export const namesOf = ({ name, names }: Lease): readonly string[] => names ?? [name];

/** The options that the caller requested. `renewsFor` is how long the lease is renewed, in milliseconds. */
interface Terms {
  ttl: number;
  minHold: number;
  fence: boolean;
  renewsFor?: number;
  margin?: number;
}

/** Starts tracking a lease that the application has just received. */
export function hold(witness: Witness, client: Client, lease: Lease, terms: Terms): Holding {
  const { ttl, minHold, fence, renewsFor = 0, margin = 0 } = terms;
  const { world, election, holdings } = witness;
  const { now } = world.timeline;
  const token = witness.factsOf(lease.token, client, `lock:${lease.name}`);
  election?.leased(token, lease);
  // A queued caller is always granted a fencing token, but with `fence: false` the lease does not expose it.
  const shown = fence && token.fence ? `${lease.fence}` : "";
  const holding: Holding = {
    lease,
    client,
    token,
    ttl,
    margin,
    fence: token.fences.has(shown) || !fence ? shown : token.fence,
    suspensions: client.suspensions,
    began: token.leased || election ? undefined : now,
    onTheWay: 0,
    tripOfOriginal: witness.waits.find(lease.token, token.lock)?.pacing.tripOfOriginal ?? 0,
    renewsUntil: now + renewsFor * 0.99,
    ended: undefined,
    workEndedInTime: false,
    isStopped: false,
    wasHeld: false,
    wasOver: false,
  };
  holdings.add(holding);
  // If the original set the TTL itself, `onTheWay` includes its round trip.
  if (now - (token.given?.askedAt ?? now) === holding.tripOfOriginal) holding.tripOfOriginal = 0;
  for (const each of [holding, ...holdOthers(witness, holding)]) {
    holding.onTheWay = Math.max(holding.onTheWay, spentOnTheWay(each.token, client, world));
    if (holding.began !== undefined) checkWholeTtl(witness, each);
    each.token.leased = true;
    each.token.minHold = Math.max(each.token.minHold, minHold);
  }
  const held = [...holdings].filter((each) => each.client === client && !each.ended).length;
  if (held > 64) witness.count("lease: more than 64 of one client at once");
  return holding;
}

/** Call this just before the lease's release begins. */
export function endWork(holding: Holding): void {
  recordEnding(holding, "released");
  // `expiresAt` is rounded to milliseconds.
  holding.workEndedInTime = holding.lease.expiresAt + 1 > holding.client.clock.now();
}

/** Tracks the other locks of a multi-key lease. They inherit all but the token from `first`, so they end with it. */
function holdOthers({ tokens, holdings }: Witness, first: Holding): Holding[] {
  const { lease, token } = first;
  return namesOf(lease).flatMap((name) => {
    const lock = `lock:${name}`;
    const mine = [...tokens.values()]
      .filter(({ label, lock: its, grantedAt }) => its === lock && label === token.label && grantedAt !== undefined)
      .at(-1);
    if (lock === token.lock || !mine) return [];
    const other: Holding = Object.assign(Object.create(first), { token: mine });
    holdings.add(other);
    return [other];
  });
}

/** Whether any of the lease's locks was taken away, which loses the whole lease. */
export function isTaken({ holdings }: Witness, { lease, token }: Holding): boolean {
  if (token.evicted || namesOf(lease).length === 1) return !!token.evicted;
  return [...holdings].some((each) => each.lease === lease && !!each.token.evicted);
}

/** The other locks of a lost multi-key lease stay held until they expire. */
export function lockEndOf({ endedAt = Infinity, ended, lease, ttl }: Holding): number {
  return ended === "lost" && namesOf(lease).length > 1 ? endedAt + ttl : endedAt;
}
