// Invariant 18: a leader has time to stop its work while it still has the lock. The check reads the lock's expiry from
// the servers, so it does not depend on another client being ready to acquire the lock at that moment.
import type { Server } from "../world/server.ts";
import type { World } from "../world/world.ts";
import { believes, hasTimelySignal } from "./beliefs.ts";
import type { Holding, TokenFacts } from "./facts.ts";
import { companyOf, idOf } from "./lock-state.ts";
import type { Witness } from "./witness.ts";

/** A time that is too short to matter, in milliseconds. It absorbs floating-point error, and orders two events. */
const MOMENT = 0.001;

/** The documented margin of a leader, in milliseconds. It is not imported, so that a change to the library fails. */
export const marginOf = (ttl: number): number => ttl / 8;

/** Follows the lock through its renewals, and checks that the lease is over once only the margin is left. */
export function watchMargin(witness: Witness, holding: Holding): void {
  const { world } = witness;
  const { timeline } = world;
  const { client, token, lease, margin } = holding;
  if (world.plan.regime !== "kept") return;

  // Read only once, because reading it makes the lease notice its own expiry.
  const { signal } = lease;

  const check = (): void => {
    const isGivenUp = holding.ended === "released" || holding.ended === "handed over";
    if (isGivenUp || token.evicted || client.dead) return;

    const left = untilExpiry(world, token);
    if (left > margin + MOMENT) {
      timeline.after(left - margin, check);
      return;
    }

    // A paused leader cannot be told, so it has to know as soon as its overdue timers have fired.
    const untilAwake = client.clock.pausedUntil - timeline.now;
    if (untilAwake >= 0) {
      timeline.after(untilAwake + MOMENT, check);
      return;
    }

    const when = `${left.toFixed(1)} ms before its lock expires, although its margin is ${margin} ms`;
    const isTold = signal.aborted && (holding.ended === "lost" || holding.isStopped);
    if (believes(holding) && !client.clock.stale) witness.fail("leaderMargin", `${token.label} still leads ${when}`);
    else if (!isTold && hasTimelySignal(holding))
      witness.fail("leaderMargin", `${token.label} has not been told ${when}`);
  };
  check();
}

/** The simulation time until fewer than a majority of the servers have the token, unless it is renewed. */
function untilExpiry(world: World, token: TokenFacts): number {
  const longestFirst = world.servers.map((_, store) => untilExpiryOn(world, store, token)).sort((a, b) => b - a);
  return longestFirst[world.majority - 1] ?? 0;
}

function untilExpiryOn({ servers, plan, timeline, longest }: World, store: number, token: TokenFacts): number {
  const server = servers[store] as Server;
  const { places } = companyOf(server, token.lock);
  const [, expiresAt] = [...places].find(([holder]) => idOf(holder) === token.id) ?? [];
  if (expiresAt !== undefined) return (expiresAt - server.clock()) / (plan.servers[store]?.rate ?? 1);

  // A server of a quorum that has lost its data does not vote until every lock that it had would have expired.
  return Math.max(0, server.lostAt + longest - timeline.now);
}
