import type { World } from "../world/world.ts";

/** Invariants 8 and 9: at the end of a run, no call is still waiting and nothing has leaked. */
export function checkEnd(world: World): void {
  const { witness, clients, calls, timeline } = world;
  for (const { client, what } of calls) if (!client.dead) witness.fail("callsEnd", `${what} never ended`);
  for (const client of clients) {
    if (client.dead) continue;
    if (client.clock.pending) witness.fail("nothingLeft", `${client.clock.pending} timers of c${client.id} are left`);
    const { channels } = world;
    if (channels.left(client))
      witness.fail("nothingLeft", `${channels.left(client)} subscriptions of c${client.id} are left`);
    if (client.background.size)
      witness.fail("nothingLeft", `${client.background.size} cleanups of c${client.id} are left`);
  }
  for (const holding of witness.holdings) {
    if (!holding.client.dead && holding.lease.held && holding.wasHeld)
      witness.fail("nothingLeft", `${holding.token.label} is still held at the end`);
  }
  if (witness.election) witness.election.checkEnd();
  else checkGivenBack(world);
  // Skip past the longest TTL. Setting a server's clock back extends its keys, so add the jumps too.
  const back = world.plan.mishaps.reduce((sum, { by }) => sum + Math.abs(by), 0);
  timeline.now += (world.longest + back) * 1.05 + 1000;
  if (!witness.election) {
    // A lock may be reserved for a waiter that crashed, and the queue itself outlives that reservation.
    timeline.now += 11_000;
    left(world, /^(fence|queue|shared)\./);
  }
  // A receipt's key is the record's, followed by a "#".
  timeline.now += 60_000;
  left(world, /^fence\.[^#]*$/);
}

function left({ servers, witness }: World, known: RegExp): void {
  for (const server of servers)
    for (const key of server.keys()) if (!known.test(key)) witness.fail("nothingLeft", `the key ${key} is left`);
}

/** A lock that was granted to a call that never returned it must be released. */
function checkGivenBack({ witness }: World): void {
  for (const {
    id,
    client,
    label,
    grantedAt,
    leased,
    releaseSent,
    spent,
    ranOut,
    denied,
    byCopy,
    foundFree,
    byForce,
    evicted,
  } of witness.tokens.values()) {
    // A force-acquired lock can be forced again by another client before the first one finds out.
    const taken = byForce && evicted;
    const over = spent || ranOut || foundFree || taken;
    if (grantedAt !== undefined && !leased && !releaseSent && !over && !client.dead) {
      // The reply that the caller got was true at the time, or the Redis client's own retry made it false.
      if (byCopy || denied) witness.count("late duplicate: leaves an orphaned lock after its call got a response");
      // Nothing is sent after close, so a lock that is force-acquired then stays held until its TTL expires.
      else if (byForce && client.closed) witness.count("force: a response after close leaves an orphaned lock");
      else
        witness.fail(
          "nothingLeft",
          `${label} (${id.slice(0, 5)}…) was granted to a call that did not get it, and it was never released`,
        );
    }
  }
}
