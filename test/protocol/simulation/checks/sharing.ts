import { termsOf } from "../../../../src/protocol/token.ts";
import { tallyExecution } from "../runner/coverage.ts";
import { labelOf } from "../world/command.ts";
import type { Execution } from "../world/network.ts";
import { believes, checkGrant } from "./beliefs.ts";
import type { TokenFacts } from "./facts.ts";
import { type Company, idOf, listPermitExpiries } from "./lock-state.ts";
import { checkLife, checkOthers } from "./permits.ts";
import type { Witness } from "./witness.ts";

/** How long a server remembers a released token, in milliseconds. */
const REMEMBERED = 20_000;

/** Whether this is a grant without a fencing token, which leaves no entry in the record. */
const isPlain = (kind: string, more: string[]) => kind === "set" || (kind === "acquire" && more[1] === "");

const sumWeights = (holders: { weight: number }[]): number => holders.reduce((sum, { weight }) => sum + weight, 0);

/** Checks shared locks and semaphores by comparing their keys before and after each request. */
export class Companies {
  /** Tokens that shared a lock when it was force-released or stolen. */
  readonly taken: Set<string> = new Set();
  readonly #witness: Witness;
  /** The last fencing token of each lock. */
  readonly #fences = new Map<string, number>();
  /** Locks that had a key deleted by an operator, so that the server may have forgotten released tokens. */
  readonly deleted: Set<string> = new Set();
  /** When each token was granted, on the server's clock. */
  readonly #held = new Map<string, number>();

  constructor(witness: Witness) {
    this.#witness = witness;
  }

  /** Records that an operator deleted one of the lock's keys. Its holders find out later. */
  delete(lock: string, { places }: Company): void {
    this.deleted.add(lock);
    for (const id of this.taken) if (this.#witness.tokens.get(id)?.lock === lock) this.taken.delete(id);
    for (const token of places.keys()) this.#witness.evict(token, "delete");
  }

  executed(execution: Execution): void {
    const witness = this.#witness;
    tallyExecution(witness, execution);
    const { message, server, reply, companyBefore: before, companyAfter: after } = execution;
    const { kind, token, lock, client } = message;
    const outcome = Array.isArray(reply) ? `${reply[0]}` : reply;
    if (kind === "query" && outcome === "free") witness.foundFree(client, lock);
    if (!/^t[\w-]{22}/.test(token)) return;
    const facts = witness.factsOf(token, client, lock);
    facts.denied ||= message.denied;
    facts.spent ||= outcome === "spent";
    if (
      /^(busy|relayed|handed|watch|waiting|gone)$/.test(`${outcome}`) &&
      /^(acquire|queue-acquire|shared-acquire|force)$/.test(kind)
    )
      witness.busy.add(labelOf(token));

    const forgot = server.losses > 0 || server.jumps > 0;
    // Setting the server's clock back revives an expired holder alongside the newer ones.
    if (forgot && after.fence && after.places.has(token)) facts.fences.add(after.fence);
    if (facts.shared && before.places.has(token) && !after.places.has(token)) facts.evicted ??= "a shared lease";
    const taken = kind === "force" && after.value !== before.value;
    if (taken) {
      for (const other of before.places.keys()) {
        witness.evict(other, "force");
        if (termsOf(other).isShared && other[0] !== ".") this.taken.add(idOf(other));
      }
    } else checkOthers(witness, execution, facts, before, after);
    checkLife(witness, execution, after);
    for (const [each, end] of after.places) {
      if (end !== before.places.get(each))
        witness.factsOf(each, client, lock).given = { client, askedAt: message.askedAt };
    }
    const fresh = [...after.places.keys()].filter((each) => each[0] !== "." && !before.places.has(each));
    if (fresh.length) this.#granted(execution, facts, before, after, fresh);
    const others = fresh.filter((each) => each !== token).length;
    if (others) witness.count(`${kind}: let ${others > 1 ? "several" : "one"} in`);
    if (/^(release|queue-release|shared-release)$/.test(kind)) {
      facts.releasedAt ??= server.clock();
      facts.lossesThen = server.losses;
    }
  }

  #granted(execution: Execution, asking: TokenFacts, before: Company, after: Company, fresh: string[]): void {
    const witness = this.#witness;
    const { message } = execution;
    const { lock, client, kind } = message;
    const byForce = kind === "force";
    const joins = before.fence !== undefined && before.fence === after.fence;
    for (const token of fresh) {
      const facts = witness.factsOf(token, client, lock);
      if (facts === asking) facts.byCopy = message.executions > 1;
      facts.byForce ||= byForce;
      if (!facts.leased) facts.grantedAt = witness.world.timeline.now;
      this.#checkLateCopy(execution, facts);
      // If the lock was forced before this token confirmed it, only the record knows the token, so it may be granted
      // again.
      this.taken.delete(facts.id);
      if (after.fence) this.#held.set(facts.id, execution.server.clock());
      checkGrant(witness, facts, byForce);
    }
    this.#checkLimits(lock, after, fresh);
    this.#checkFence(execution, after, fresh, joins);
  }

  /** Invariant 1: each new holder's permits fit within its limit. */
  #checkLimits(lock: string, { places }: Company, fresh: string[]): void {
    // Sort by limit, because that order admits the most.
    const terms = fresh.map(termsOf).sort((one, other) => one.limit - other.limit);
    let inUse = listPermitExpiries(places).length - sumWeights(terms);
    for (const { limit, weight } of terms) {
      inUse += weight;
      if (inUse <= limit) continue;
      this.#witness.fail("mutualExclusion", `${fresh.map(labelOf)} make it ${inUse} of ${limit} permits of ${lock}`);
    }
  }

  /** Invariant 7: a token is granted only once, and never after its release. */
  #checkLateCopy({ message, server, recordBefore = "" }: Execution, facts: TokenFacts): void {
    const over = facts.releasedAt ?? this.#held.get(facts.id);
    if (over === undefined || message.kind === "force") return;
    const plain = isPlain(message.kind, message.more);
    const remembered = facts.isShared && server.clock() - over < REMEMBERED;
    // After data loss, an old queue may still contain this token, so the lock goes to a caller that has left.
    const lost = server.losses > 0 || server.jumps > 0 || this.deleted.has(facts.lock);
    if (!plain && !lost && (recordBefore.includes(facts.id) || remembered))
      this.#witness.fail(
        "lateRequests",
        `${facts.label} is granted ${facts.releasedAt ? "after its own release" : "again"}`,
      );
    else this.#witness.count("late duplicate: a forgotten token leaves an orphaned lock");
  }

  /** Invariant 3: concurrent holders have the same fencing token, and later holders have a larger one. */
  #checkFence({ message, server }: Execution, after: Company, fresh: string[], entered: boolean): void {
    const witness = this.#witness;
    const { lock, record, client, kind, more } = message;
    if (isPlain(kind, more)) return;
    const [, last = "", id] = /^(\d+)\+(.{23})/.exec(server.peek(record)?.value ?? "") ?? [];
    const fence = after.fence ?? (fresh.some((token) => idOf(token) === id) ? last : "");
    if (!fence) return;
    const highest = this.#fences.get(lock) ?? 0;
    const forgot = server.losses > 0 || server.jumps > 0;
    const joins = entered || after.places.size > fresh.length;
    if ((joins ? Number(fence) !== highest : Number(fence) <= highest) && !forgot)
      witness.fail("fencingOrder", `${fresh.map(labelOf)} get fencing token ${fence}, but the last was ${highest}`);
    // If fencing tokens went backward, two holders that are not concurrent can get the same one.
    if (!joins && Number(fence) <= highest) witness.givenTwice.add(lock);
    this.#fences.set(lock, Math.max(highest, Number(fence)));
    for (const token of fresh) {
      const facts = witness.factsOf(token, client, lock);
      facts.fence = fence;
      facts.fences.add(fence);
    }
  }

  /** Invariant 1: the permits that callers believe they hold never exceed the largest of their limits. */
  beliefs(): void {
    const witness = this.#witness;
    const believing = [...witness.holdings].filter((holding) => holding.token.isShared && believes(holding));
    for (const lock of new Set(believing.map(({ token }) => token.lock))) {
      const here = believing.filter(
        ({ token, client }) => token.lock === lock && !token.evicted && !client.clock.stale,
      );
      const tokens = new Set(here.map(({ token }) => token));
      const most = Math.max(...[...tokens].map(({ limit }) => limit));
      if (tokens.size && sumWeights([...tokens]) > most)
        witness.failIfKept(
          "mutualExclusion",
          `${[...tokens].map(({ label }) => label)} hold ${lock}, the limit is ${most}`,
        );
    }
  }
}
