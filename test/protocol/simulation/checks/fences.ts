import type { Execution } from "../world/network.ts";
import type { TokenFacts } from "./facts.ts";
import type { Witness } from "./witness.ts";

/**
 * Invariant 3: the fencing token increases with each grant, and stays the same when a grant is replayed. A server that
 * lost data may return one of the token's earlier fencing tokens, which is as valid as the lost one.
 */
export function checkFences(witness: Witness, execution: Execution, facts: TokenFacts, granted: boolean): void {
  const { message, server, recordBefore, clock } = execution;
  if (message.kind === "join") {
    joinFences(witness, execution, facts);
    return;
  }
  const fence = fenceOf(execution, facts);
  if (fence === undefined) return;
  const { lock } = message;
  const last = witness.fences.get(lock) ?? 0;
  // A grant by a plain SET is recorded only when a script later finds it.
  if (granted || (facts.fence === "" && witness.unfenced.has(facts.label))) {
    if (Number(fence) <= last) {
      const lost = (Number.parseInt(recordBefore ?? "", 10) || 0) < last;
      const behind = Math.floor(clock) * 1000 <= last;
      if (lost && behind) witness.count("fencing token decreased: a server lost the record and its clock is behind");
      else witness.fail("fencingOrder", `${facts.label} gets fencing token ${fence} after ${last}`);
    }
    witness.fences.set(lock, Number(fence));
    const minted = `${lock} ${fence}`;
    const earlier = witness.minted.get(minted) ?? facts.id;
    if (earlier !== facts.id) witness.givenTwice.add(lock);
    witness.minted.set(minted, facts.id);
  } else if (facts.fence !== fence) {
    // After data loss, the record has an earlier fencing token for this token, or has none and issues a new one. A
    // released token also gets a new one if a late request is granted after the record has forgotten it.
    const forgot = server.losses > facts.lossesAtFence || facts.releasedAt !== undefined;
    const known = recordBefore?.includes(facts.id) && !facts.fences.has(fence);
    if (known || !forgot)
      witness.fail(
        "fencingOrder",
        `${facts.label} receives fencing token ${fence}, but earlier received ${facts.fence}`,
      );
  }
  facts.fence = fence;
  facts.fences.add(facts.fence);
  facts.lossesAtFence = server.losses;
}

/** A multi-key lease has the largest fencing token of its locks, and each lock's record must be raised to it. */
function joinFences(witness: Witness, { message, server, reply }: Execution, facts: TokenFacts): void {
  const { lock, record, more } = message;
  const [, , fence = ""] = more;
  if (!Array.isArray(reply) || reply[0] !== "held") return;
  const last = Number.parseInt(server.peek(record)?.value ?? "", 10);
  if (last < Number(fence))
    witness.fail("fencingOrder", `${facts.label} has fencing token ${fence}, but the record of ${lock} has ${last}`);
  witness.fences.set(lock, Math.max(last, witness.fences.get(lock) ?? 0));
  facts.fences.add(fence);

  // A late request may have been granted a larger one, which a join does not lower and a replay returns.
  if (last !== Number(facts.fence)) facts.fence = fence;
}

/**
 * The fencing token that this execution issued or returned for the token. After a handover it is only in the record.
 */
function fenceOf({ message, reply, server }: Execution, facts: TokenFacts): string | undefined {
  const [outcome, , fence] = Array.isArray(reply) ? (reply as [string, number, string]) : [];
  if (message.token.startsWith(facts.id) && outcome === "granted") return fence || undefined;
  if (message.token.startsWith(facts.id) && !server.peek(message.lock)?.value.startsWith(`?${facts.id}`))
    return undefined;
  const [, minted, id] = /^(\d+)\+(.{23})/.exec(server.peek(message.record)?.value ?? "") ?? [];
  return id === facts.id ? minted : undefined;
}
