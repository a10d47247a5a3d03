import type { Meaning } from "../world/command.ts";
import { labelOf } from "../world/command.ts";
import type { Execution } from "../world/network.ts";
import type { Entry } from "../world/server.ts";
import type { TokenFacts } from "./facts.ts";
import type { Witness } from "./witness.ts";

/** The number of newer entries that evict a token from a record. */
const REMEMBERED = 7;

const READING = ["verify", "query", "scan", "quorum-verify", "quorum-raise", "quorum-query"];
const MAKING = ["acquire", "list-acquire", "set", "force", "quorum-acquire", "quorum-repair", "queue-acquire"];

/** Invariant 5: checks that a command changed the lock key only as it is allowed to. */
export function checkKeys(witness: Witness, execution: Execution, { label }: TokenFacts): void {
  const { message, server, before, after } = execution;
  const changed = before?.value !== after?.value || before?.expires !== after?.expires;
  if (!changed) return;
  const wrong = wrongOf(message, before, after);
  // After the clock was set back, a lock has more time left than was requested, so a join may shorten it.
  if (message.kind === "join" && (server.jumps || server.losses) && after?.value === message.token) return;
  if (wrong) witness.fail("keyOwnership", `${message.kind} of ${label} ${wrong}`);
}

function wrongOf(
  { kind, token, more }: Meaning,
  before: Entry | undefined,
  after: Entry | undefined,
): string | undefined {
  const handed = before?.value === `?${token}`;
  if (handed && (kind === "verify" || kind === "extend") && after?.value === token)
    return after.expires < before.expires ? "shortened a TTL" : undefined;
  if (READING.includes(kind)) return "changed a key";
  if (kind === "join" && before && (handed || before.value === token))
    return after && after.value === token && after.expires >= before.expires ? undefined : "shortened a TTL";
  if (!before) return MAKING.includes(kind) ? undefined : "created a key";
  if (kind === "force") {
    if (before.value !== more[2]) return `took ${before.value.slice(0, 6)}…, which it had not read`;
    return;
  }
  if (before.value === `.${token}`) return "changed a lock that minHold keeps";
  if (handed && MAKING.includes(kind))
    return after?.value === token ? undefined : "lost the lock that was handed over to it";
  if (before.value !== token && !handed) return `changed the key of ${labelOf(before.value)}`;
  if (MAKING.includes(kind)) return "changed its own key when it was repeated";
  if ((kind === "extend" || kind === "quorum-extend") && (after?.expires ?? 0) < before.expires)
    return "shortened a TTL";
}

/**
 * Invariant 7: an acquire that executes after its own release has no effect. With `fence: false` there is no record, so
 * it may leave the lock held but unused for one TTL.
 */
export function checkLateCopies(
  witness: Witness,
  execution: Execution,
  facts: TokenFacts,
  { releasedAt, lossesThen }: Pick<TokenFacts, "releasedAt" | "lossesThen"> = facts,
  entries: number = witness.entries.get(execution.message.lock) ?? 0,
  remembered: number = REMEMBERED,
): void {
  const { message, server, recordBefore } = execution;
  const { kind, more } = message;
  if (releasedAt === undefined || kind === "force") return;
  if (kind === "set" || more[1] === "" || witness.unfenced.has(facts.label)) {
    witness.count("late duplicate: an acquire without fencing leaves an orphaned lock");
    return;
  }
  const since = entries - releasedAt;
  // A server that lost its latest writes may know about the grant but not the release.
  const marks = kind === "quorum-repair" ? ",!" : ".,!";
  const known = [...marks].some((mark) => recordBefore?.includes(mark + facts.id));
  const lost = server.losses > lossesThen;
  if (known || !(since >= remembered || lost)) {
    witness.fail("lateRequests", `${facts.label} is granted after its own release, ${since} entries later`);
  } else {
    witness.count("late duplicate: a forgotten token leaves an orphaned lock");
  }
}
