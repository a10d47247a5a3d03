import { tallyExecution } from "../runner/coverage.ts";
import { labelOf } from "../world/command.ts";
import type { Execution } from "../world/network.ts";
import { checkGrant } from "./beliefs.ts";
import type { TokenFacts } from "./facts.ts";
import { checkFences } from "./fences.ts";
import { checkKeys, checkLateCopies } from "./keys.ts";
import { noteGiven } from "./leases.ts";
import type { Witness } from "./witness.ts";

/** Checks one request that a single server executed on an exclusive lock. */
export function checkExecution(witness: Witness, execution: Execution): void {
  tallyExecution(witness, execution);
  const { message, before, after, reply } = execution;
  const { kind, token, lock, client } = message;
  if (kind === "query" && Array.isArray(reply) && reply[0] === "free") witness.foundFree(client, lock);
  if (!/^t[\w-]{22}/.test(token)) return;
  const facts = witness.factsOf(token, client, lock);
  facts.denied ||= message.denied;
  // A single attempt that is retried must not report its own earlier grant as the holder.
  const isOwnHolder =
    witness.requests.backingOff.has(labelOf(token)) && labelOf(before?.value ?? "") === labelOf(token);
  if (Array.isArray(reply) && /^(busy|relayed)$/.test(`${reply[0]}`) && kind === "acquire" && !isOwnHolder)
    witness.busy.add(labelOf(token));
  if (kind === "queue-acquire" && Array.isArray(reply) && /^(busy|handed|watch|waiting)$/.test(`${reply[0]}`))
    witness.busy.add(labelOf(token));
  if (kind === "list-acquire" && Array.isArray(reply) && reply[0] === "busy") witness.busy.add(labelOf(token));
  checkKeys(witness, execution, facts);
  if (kind === "force" && before && after && after.value !== before.value) witness.evict(before.value, "force");
  const gives = ["release", "queue-release"].includes(kind);
  if (gives && before?.value === token && facts.shared) facts.evicted ??= "a shared lease";
  const given = newHolder(before?.value, after?.value);
  const holder = given?.replace("?", "");
  const granted = holder === token;
  // A release or a waiter's request may grant the lock to another token.
  const other = holder !== undefined && !granted ? holder : undefined;
  const receiver = other === undefined ? facts : witness.factsOf(other, client, lock);
  noteGiven(execution, receiver);
  if (given) checkLateCopies(witness, execution, receiver);
  checkFences(witness, execution, receiver, given !== undefined);
  if (given) {
    if (granted) facts.byCopy = message.executions > 1;
    facts.byForce ||= kind === "force";
    if (!receiver.leased) receiver.grantedAt = witness.world.timeline.now;
    checkGrant(witness, receiver, kind === "force");
  }
  note(witness, execution, facts, given === undefined ? undefined : receiver);
}

/** The raw value of the lock key if it just got a new holder. */
function newHolder(before: string | undefined, after: string | undefined): string | undefined {
  if (after === undefined || after === before || after.startsWith(".")) return undefined;
  return before === `?${after}` ? undefined : after;
}

function note(
  witness: Witness,
  { message, server, reply, recordBefore }: Execution,
  facts: TokenFacts,
  receiver?: TokenFacts,
): void {
  const { kind, lock, more } = message;
  const granted = receiver !== undefined;
  const outcome = Array.isArray(reply) ? reply[0] : reply;
  const wrote =
    kind === "force"
      ? granted && 2
      : kind === "acquire"
        ? granted && more[1] !== ""
        : granted || outcome === "unrecorded" || outcome === "gone";
  if (wrote) witness.entries.set(lock, (witness.entries.get(lock) ?? 0) + Number(wrote));
  const now = witness.entries.get(lock) ?? 0;
  if (wrote && receiver) receiver.recordedAt = now;
  // A list that is spent may still hold some of its locks.
  facts.spent ||= outcome === "spent" && kind !== "list-acquire";
  // A multi-key call may lose one lock while it waits for the next.
  facts.spent ||= (kind === "extend" || kind === "join") && outcome !== "held";
  if (granted) receiver.ranOut = false;
  else
    facts.ranOut ||=
      kind === "force" ? outcome === "gone" : kind === "acquire" && /^(busy|relayed)$/.test(`${outcome}`);
  if (!["release", "queue-release"].includes(kind)) return;
  // A release with `fence: false` writes no record, so it cannot make up for one that Redis has lost.
  facts.lossesThen = more[1] === "" && !recordBefore?.includes(facts.id) ? -1 : server.losses;
  // A release does not move the grant's entry in the record.
  facts.releasedAt ??= recordBefore?.includes(facts.id) ? (facts.recordedAt ?? now) : now;
}
