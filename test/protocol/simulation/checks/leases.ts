import type { Client } from "../application/client.ts";
import type { Execution } from "../world/network.ts";
import type { Server } from "../world/server.ts";
import type { Holding, TokenFacts } from "./facts.ts";
import { isTaken } from "./holdings.ts";
import { companyOf } from "./lock-state.ts";
import type { Witness } from "./witness.ts";

/** Subtracts what clock drift and rounding to milliseconds may cost from a TTL. */
const lessDrift = (ms: number) => ms * 0.985 - 3;

/**
 * Records which request set a token's TTL, because the caller loses the part of it that the reply spends in transit.
 */
export function noteGiven({ message, before, after }: Execution, receiver: TokenFacts): void {
  // A renewal may be in flight while the locks of a multi-key lease are joined.
  if (message.kind === "extend") return;
  if (!after || after.value.replace("?", "").slice(0, 23) !== receiver.id) return;
  if (before?.value === after.value && after.expires <= before.expires) return;
  receiver.given = { client: message.client, askedAt: message.askedAt };
}

/**
 * How much of the TTL passed before the client got the lease: the time since its own request set the TTL, or one
 * message delay if another client's request did. If the client learned of the TTL through a different request, or one
 * that the adapter resent, that round trip counts too, because the client measures from before it was sent.
 */
export function spentOnTheWay(
  token: TokenFacts,
  client: Client,
  { plan, timeline, witness }: Witness["world"],
): number {
  const { given } = token;
  if (given?.client !== client) return plan.trip + 2 * client.clock.lateness;
  const asked = witness.requests.askedAt(token.id) ?? given.askedAt;
  return timeline.now - given.askedAt + (asked !== given.askedAt || given.wasResent ? timeline.now - asked : 0);
}

/** Invariant 16: when a caller starts its work, the lock has the full TTL that it requested. */
export function checkWholeTtl(witness: Witness, { token, client, ttl }: Holding): void {
  const { world } = witness;
  if (world.plan.regime !== "kept" || token.evicted) return;
  const [server] = world.servers as [Server];
  const { places } = companyOf(server, token.lock);
  const [, end = 0] = [...places].find(([each]) => each.startsWith(token.id)) ?? [];
  const left = end - server.clock();
  if (left < lessDrift(ttl) - spentOnTheWay(token, client, world))
    witness.fail("fullTtl", `${token.label} begins with ${Math.max(0, left).toFixed(0)} of ${ttl} ms`);
}

/**
 * Invariant 17: whether the holder has no legitimate reason to lose the lock. Either it is within its first TTL, or it
 * renews and has been able to reach Redis for a whole TTL. Set `alone` to check the holder's own view, which also
 * depends on its clocks and timers, and ends earlier by its margin.
 */
function hasNoCause(witness: Witness, holding: Holding, alone: boolean): boolean {
  const { token, client, ttl, margin, ended, began, renewsUntil, suspensions } = holding;
  const onTheWay = holding.onTheWay + (alone ? holding.tripOfOriginal : 0);
  const { plan, timeline, longest } = witness.world;
  const { now } = timeline;
  if (ended || began === undefined || isTaken(witness, holding) || token.shared || plan.regime !== "kept") return false;
  if (
    alone &&
    (client.closed || client.dead || client.jumpedAt >= began - onTheWay || client.suspensions > suspensions)
  )
    return false;
  const { commandTimeout, clock } = client.plan;
  const early = alone ? margin + Math.min(ttl / 10, 25) + 2 * client.clock.lateness + plan.trip : 0;
  if (now < began + lessDrift(ttl) - onTheWay - early) return true;
  if (client.closed || client.dead || client.clock.paused || clock.frozen || now >= renewsUntil) return false;
  const command = Math.min(commandTimeout, ttl / 3);
  return command > 4 * plan.trip + 3 * clock.late + 5 && client.unsettledUntil < now - longest;
}

/** Called when the client reports a lost lock. */
export function checkLost(witness: Witness, holding: Holding, reason: string): void {
  if (reason !== "max-hold" && reason !== "closed" && hasNoCause(witness, holding, true))
    witness.fail("holderKeepsLock", `${holding.token.label} reports a lost lock (${reason}), but still holds it`);
}

/** Called when a server grants the lock to another token. */
export function checkTaken(witness: Witness, fresh: TokenFacts, holding: Holding): void {
  if (hasNoCause(witness, holding, false))
    witness.fail(
      "holderKeepsLock",
      `${fresh.label} is granted the lock of ${holding.token.label}, which is still renewing it`,
    );
}
