import type { Holding, TokenFacts } from "./facts.ts";
import { checkTaken } from "./leases.ts";
import type { Witness } from "./witness.ts";

/** The maximum timer lateness that the guarantees allow for. */
const promised = (ttl: number) => Math.min(ttl / 10, 25);

/**
 * Whether the application would be told that this lease is held. It does not read `lease.held`, because that would make
 * the lease notice its own expiry.
 */
export function believes({ ended, client, lease }: Holding): boolean {
  const { clock } = client;
  if (ended || clock.dead || clock.paused) return false;
  if (!clock.stale) clock.look();
  return lease.expiresAt > clock.now();
}

/** Whether the guarantees promise that the signal aborts by the lease's deadline, provided that the client is awake. */
export function hasTimelySignal({ client, ttl, suspensions }: Holding): boolean {
  return client.clock.lateness <= promised(ttl) && suspensions === client.suspensions;
}

/** Whether the two tokens may hold the same lock together. */
export const share = (one: TokenFacts, other: TokenFacts): boolean => one.isShared && other.isShared;

/** Checks that no two clients currently believe that they hold the same lock, unless both share it. */
export function checkBeliefs(witness: Witness): void {
  const believing = [...witness.holdings].filter(believes);
  for (const [at, one] of believing.entries()) {
    for (const other of believing.slice(at + 1)) {
      if (one.token.lock !== other.token.lock || one.token === other.token || share(one.token, other.token)) continue;
      overlap(witness, one, other);
    }
  }
}

function overlap(witness: Witness, one: Holding, other: Holding): void {
  const evicted = one.token.evicted ?? other.token.evicted;
  const stale = one.client.clock.stale || other.client.clock.stale;
  const text = `${one.token.label} and ${other.token.label} both hold ${one.token.lock}`;
  if (evicted) witness.count(`exclusion fails: ${evicted}`);
  else if (stale) witness.count("exclusion fails: a clock that does not advance, without verify()");
  else if (witness.world.plan.regime === "kept") witness.fail("mutualExclusion", text);
  else witness.count(`exclusion fails: ${witness.world.broken.join(" and ")}`);
  witness.world.history.add(() => `two holders: ${text}`);
}

/**
 * Checks a new grant: no previous holder may still believe that it holds the lock, and its signal must have aborted.
 */
export function checkGrant(witness: Witness, fresh: TokenFacts, byForce: boolean): void {
  const { timeline, plan } = witness.world;
  if (plan.regime !== "kept" || byForce) return;
  for (const holding of witness.holdings) {
    const { token, client } = holding;
    if (token.lock !== fresh.lock || token === fresh || token.evicted || share(token, fresh)) continue;
    checkTaken(witness, fresh, holding);
    if (believes(holding) && !client.clock.stale) {
      witness.fail(
        "mutualExclusion",
        `${fresh.label} is granted while ${token.label} believes that it holds ${token.lock}`,
      );
    }
    const awake = !client.dead && !client.clock.paused;
    const isUntold = !holding.ended && !holding.isStopped;
    if (isUntold && holding.wasHeld && hasTimelySignal(holding) && awake) {
      witness.fail(
        "signalBeforeExpiry",
        `${fresh.label} is granted while the signal of ${token.label} has not aborted`,
      );
    }
    const keptUntil = (token.grantedAt ?? 0) + token.minHold * 0.985 - 3;
    if (token.grantedAt !== undefined && timeline.now < keptUntil) {
      witness.fail("keyOwnership", `${fresh.label} is granted within the minHold of ${token.label}`);
    }
  }
}
