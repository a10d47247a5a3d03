import type { Client } from "./client.ts";
import { companyOf } from "./company.ts";
import type { Holding, TokenFacts } from "./facts.ts";
import { isTaken } from "./holdings.ts";
import type { Execution } from "./network.ts";
import type { Server } from "./server.ts";
import type { Witness } from "./witness.ts";

/** What clocks that drift apart, and whole milliseconds, may take from a life. */
const lessDrift = (ms: number) => ms * 0.985 - 3;

/** Notes which request gave a token its life: the caller cannot have all of it, as the reply took its time. */
export function noteGiven({ message, before, after }: Execution, receiver: TokenFacts): void {
  // A renewal may be under way while the names of a lease are joined.
  if (message.kind === "extend") return;
  if (!after || after.value.replace("?", "").slice(0, 23) !== receiver.id) return;
  if (before?.value === after.value && after.expires <= before.expires) return;
  receiver.given = { client: message.client, askedAt: message.askedAt };
}

/**
 * How long ago a request of its own gave it this life; for what another's request gave, one trip of a message. If another
 * request learned of the life, its trip counts too, as the client counts from before it.
 */
export function spentOnTheWay(
  token: TokenFacts,
  client: Client,
  { plan, timeline, witness }: Witness["world"],
): number {
  const { given } = token;
  if (given?.client !== client) return plan.trip + 2 * client.clock.lateness;
  const asked = witness.requests.askedAt(token.id) ?? given.askedAt;
  return timeline.now - given.askedAt + (asked !== given.askedAt ? timeline.now - asked : 0);
}

/** Rule 16: when a caller begins to work, its key lives for the ttl that it asked for. */
export function checkWholeTtl(witness: Witness, { token, client, ttl }: Holding): void {
  const { world } = witness;
  if (world.plan.regime !== "kept" || token.evicted) return;
  const [server] = world.servers as [Server];
  const { places } = companyOf(server, token.lock);
  const [, end = 0] = [...places].find(([each]) => each.startsWith(token.id)) ?? [];
  const left = end - server.clock();
  if (left < lessDrift(ttl) - spentOnTheWay(token, client, world))
    witness.fail(16, `${token.label} begins with ${Math.max(0, left).toFixed(0)} of ${ttl} ms`);
}

/**
 * Rule 17: whether nothing that happened is a reason to lose this lock. It is within the ttl that it began with, or the
 * holder renews, and nothing has kept it from Redis for as long as a ttl. `alone`: for what the holder itself believes,
 * which also depends on its clocks and timers.
 */
export function hasNoCause(witness: Witness, holding: Holding, alone: boolean): boolean {
  const { token, client, ttl, ended, began, renewsUntil, onTheWay, suspensions } = holding;
  const { plan, timeline, longest } = witness.world;
  const { now } = timeline;
  if (ended || began === undefined || isTaken(witness, holding) || token.shared || plan.regime !== "kept") return false;
  if (
    alone &&
    (client.closed || client.dead || client.jumpedAt >= began - onTheWay || client.suspensions > suspensions)
  )
    return false;
  const { commandTimeout, clock } = client.plan;
  const early = alone ? Math.min(ttl / 10, 25) + 2 * client.clock.lateness + plan.trip : 0;
  if (now < began + lessDrift(ttl) - onTheWay - early) return true;
  if (client.closed || client.dead || client.clock.paused || clock.frozen || now >= renewsUntil) return false;
  const command = Math.min(commandTimeout, ttl / 3);
  return command > 4 * plan.trip + 3 * clock.late + 5 && client.unsettledUntil < now - longest;
}

/** The client tells that a lock was lost. */
export function checkLost(witness: Witness, holding: Holding, reason: string): void {
  if (reason !== "max-hold" && reason !== "closed" && hasNoCause(witness, holding, true))
    witness.fail(17, `${holding.token.label} is told that it lost its lock (${reason}), which it kept`);
}

/** A server gives the name to another. */
export function checkTaken(witness: Witness, fresh: TokenFacts, holding: Holding): void {
  if (hasNoCause(witness, holding, false))
    witness.fail(17, `${fresh.label} is granted what ${holding.token.label} has, which renews and reaches Redis`);
}
