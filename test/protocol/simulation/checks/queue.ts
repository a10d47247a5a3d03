// Invariants 12 to 15 cover queue order, for both exclusive and shared locks. waits.ts checks the waiters, and this
// file checks the server: each entry's position and expiry, and which waiter gets the lock. A forced release and
// `steal` may jump the queue, and so may a newcomer that is not `fair` and finds the lock free.
import { termsOf } from "../../../../src/protocol/token.ts";
import { labelOf } from "../world/command.ts";
import type { Execution } from "../world/network.ts";
import { type Company, idOf, listPermitExpiries, type Place } from "./lock-state.ts";
import type { Witness } from "./witness.ts";

/** The TTL of a queue entry after each request, and the maximum for a polling caller, in milliseconds. */
export const PLACE_TTL = 3000;
const LONGEST_PLACE_TTL = 11_000;

/** An entry with this much time left predates a backward jump of the server's clock, and counts as expired. */
const IMPOSSIBLE = 12_000;

/**
 * Checks how one request changed the wait queue, by comparing the keys before and after. This holds under any fault.
 */
export function checkQueue(witness: Witness, execution: Execution): void {
  const { message, companyBefore: before, companyAfter: after, clock, recordBefore = "" } = execution;
  const due = before.queue.filter(({ token, lapses }) => {
    const left = lapses - Math.floor(clock);
    return left > 0 && left < IMPOSSIBLE && !recordBefore.includes(idOf(token)) && !before.listed.has(token);
  });
  const leaves = /^(queue|shared)-release$/.test(message.kind);
  const waiting = due.filter(({ token }) => !after.places.has(token) && !(leaves && token === message.token));
  for (const place of waiting) {
    const now = after.queue.find(({ token, address }) => token === place.token && address === place.address);
    if (now?.since !== place.since || (now.lapses !== place.lapses && place.address !== message.more[2]))
      witness.fail(
        "queueOrder",
        `${message.kind} of ${labelOf(message.token)} changed the queue entry of ${labelOf(place.token)}`,
      );
  }
  for (const token of after.places.keys())
    if (token[0] !== "." && !before.places.has(token)) checkTurn(witness, execution, token, waiting[0]);
  if (leaves) checkRelease(witness, execution, waiting[0]);
  else if (isQueued(execution.reply)) checkPlace(witness, execution);
}

/** Whether the reply says that the caller is queued. */
export const isQueued = (reply: unknown): boolean => Array.isArray(reply) && /^(waiting|watch|handed)$/.test(reply[0]);

/** Whether the token could acquire the lock now. */
function hasRoom({ value, fence, places }: Company, token: string): boolean {
  if (value === undefined) return true;
  const { isShared, limit, weight } = termsOf(token);
  return !!fence && isShared && Math.max(1, listPermitExpiries(places).length) + weight <= limit;
}

/** `waiter` is the first that remains, so others may have been admitted ahead of it. */
function isHeavyFirst({ companyBefore }: Execution, waiter: Place): boolean {
  return termsOf(waiter.token).weight > 1 && companyBefore.queue[0] === waiter;
}

/**
 * Invariant 12: a new holder overtakes no waiter. Invariant 14: a handover lasts exactly as long as the queue entry.
 */
function checkTurn(witness: Witness, execution: Execution, token: string, first: Place | undefined): void {
  const { message, companyBefore: before, companyAfter: after } = execution;
  const label = labelOf(token);
  const place = before.queue.find((each) => each.token === token);
  if (after.handed.has(token)) {
    const longer = Math.floor(after.places.get(token) as number) - (place?.lapses ?? 0);
    if (longer)
      witness.fail("deadWaiter", `the lock is handed to ${label} for ${longer} ms longer than its queue entry lasts`);
    if (witness.tokens.get(idOf(token))?.client.dead) witness.count("queue: handed to a waiter that had crashed");
  }
  if (!first || (place && before.queue.indexOf(place) < before.queue.indexOf(first))) return;
  if (token === message.token) {
    if (message.kind === "force" || witness.requests.thieves.has(label)) return;
    // A new caller that is not `fair` may acquire a free lock, but takes no permits ahead of a waiter for several.
    const [, , , , waited] = message.more;
    const mustYield = witness.waits.fairLabels.has(label) || (after.fence && isHeavyFirst(execution, first));
    if (before.value === undefined && !waited && !mustYield) return;
  }
  witness.fail("queueOrder", `${label} is granted before ${labelOf(first.token)}, which was ahead of it in the queue`);
}

/** Invariant 13: a release hands the lock over atomically. Invariant 14: a waiter that gives up delays no other. */
function checkRelease(witness: Witness, execution: Execution, first: Place | undefined): void {
  const { message, companyBefore: before, companyAfter: after } = execution;
  const label = labelOf(message.token);
  if (first && before.places.has(message.token) && hasRoom(after, first.token))
    witness.fail("handover", `the release of ${label} does not hand the lock over to ${labelOf(first.token)}`);
  // A copy that finds its receipt changes nothing, not even an entry that a late copy of the acquire has since created.
  if (execution.hadReceipt) return;

  // An entry under another address is harmless once Redis knows that its token is spent.
  const isSpent =
    after.listed.has(message.token) || execution.server.peek(message.record)?.value.includes(idOf(message.token));
  if (after.queue.some(({ token, address }) => token === message.token && (!isSpent || address === message.more[2])))
    witness.fail("deadWaiter", `${label} has left the queue but still has an entry`);
}

/** Invariant 12: a new waiter goes last, and a lost entry is restored to its position. Invariant 14: entries expire. */
function checkPlace(witness: Witness, { message, companyBefore, companyAfter, clock }: Execution): void {
  const [, , address, , waited] = message.more;
  const label = labelOf(message.token);
  const isOwn = (place: Place) => place.token === message.token && place.address === address;
  const place = companyAfter.queue.find(isOwn);
  const life = place ? place.lapses - Math.floor(clock) : 0;
  if (life < PLACE_TTL || life > (address === idOf(message.token) ? LONGEST_PLACE_TTL : PLACE_TTL))
    witness.fail("deadWaiter", `${label} has a queue entry with a TTL of ${life} ms`);
  if (!place) return;
  const old = companyBefore.queue.find(isOwn);
  if (old?.since === place.since) return;
  if (waited) witness.count("queue entry: restored");
  if (waited ? place.since !== Math.floor(clock) - Number(waited) : place !== companyAfter.queue.at(-1))
    witness.fail("queueOrder", `${label} gets the wrong position in the queue`);
}
