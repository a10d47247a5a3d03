import type { Lease } from "../../../../src/index.ts";
import { tallyExecution } from "../runner/coverage.ts";
import { labelOf } from "../world/command.ts";
import type { Execution, Message } from "../world/network.ts";
import type { Server } from "../world/server.ts";
import { checkGrant } from "./beliefs.ts";
import type { Ballot, TokenFacts } from "./facts.ts";
import { newBallot } from "./facts.ts";
import { checkKeys, checkLateCopies } from "./keys.ts";
import { Crowd } from "./pending-releases.ts";
import type { Witness } from "./witness.ts";

/** A lease that a call returned, with its fencing token. */
interface Given {
  facts: TokenFacts;
  fence: number;
}

/**
 * How many newer entries evict a token from a record. It is one less than usual, because a released last grant is no
 * longer the first entry.
 */
const REMEMBERED = 6;

const counterOf = (record = "") => Number.parseInt(record, 10) || 0;

/** Checks the invariants of a quorum, both on each server and across a majority. */
export class Election {
  readonly #witness: Witness;
  readonly crowd: Crowd = new Crowd();
  /** The last fencing token and the number of record entries written, by server and lock. */
  readonly #counters = new Map<string, number>();
  readonly #entries = new Map<string, number>();
  /** The leases returned so far, by lock. */
  readonly #given = new Map<string, Given[]>();

  constructor(witness: Witness) {
    this.#witness = witness;
  }

  #ballot({ ballots }: TokenFacts, store: number): Ballot {
    ballots[store] ??= newBallot();
    return ballots[store];
  }

  executed(execution: Execution): void {
    const witness = this.#witness;
    const { message, before, after, reply, server } = execution;
    const { kind, token, lock, client, store, more } = message;
    tallyExecution(witness, execution);
    const outcome = Array.isArray(reply) ? reply[0] : reply;
    if (kind === "quorum-query" && outcome === "free") witness.foundFree(client, lock);
    if (!/^t[\w-]{22}/.test(token)) return;
    const facts = witness.factsOf(token, client, lock);
    const ballot = this.#ballot(facts, store);
    const place = `${store} ${lock}`;
    const entries = this.#entries.get(place) ?? 0;
    ballot.denied ||= message.denied;
    ballot.over ||= kind === "quorum-acquire" && (outcome === "spent" || outcome === "busy");
    if (kind === "quorum-acquire" && outcome === "busy") witness.busy.add(labelOf(token));
    checkKeys(witness, execution, facts);
    if (kind === "force" && before && after && after.value !== before.value) witness.evict(before.value, "force");
    const granted = after?.value === token && before?.value !== token;
    if (granted) {
      checkLateCopies(witness, execution, facts, ballot, entries, REMEMBERED);
    }
    this.#checkCounter(execution, facts, ballot, granted);
    if (granted) {
      ballot.granted = true;
      ballot.over = false;
      ballot.byCopy = message.executions > 1;
      facts.byForce ||= kind === "force";
      facts.grantedAt ??= witness.world.timeline.now;
      if (kind === "quorum-repair") this.#checkRepair(facts, token, server);
      if (kind !== "force" && this.#holdsMajority(facts, token)) checkGrant(witness, facts, false);
    }
    const wrote =
      kind === "force"
        ? granted && 2
        : kind === "quorum-acquire"
          ? granted && more[1] !== ""
          : kind === "quorum-repair" || kind === "quorum-raise"
            ? outcome === "held"
            : kind === "quorum-release" && (outcome === "unrecorded" || outcome === "gone");
    if (wrote) this.#entries.set(place, entries + Number(wrote));
    const now = this.#entries.get(place) ?? 0;
    if (wrote && kind !== "quorum-release") ballot.recordedAt = now;
    if (kind !== "quorum-release") return;
    // A release does not move the grant's entry in the record.
    ballot.releasedAt ??= outcome === "unrecorded" ? now : (ballot.recordedAt ?? now);
    ballot.lossesThen = server.losses;
    if (before?.value === token && facts.shared) facts.evicted ??= "a shared lease";
  }

  /** Whether a majority has this token, not counting servers that may have forgotten another holder. */
  #holdsMajority({ lock }: TokenFacts, token: string): boolean {
    const { servers, majority, timeline, longest } = this.#witness.world;
    // The delay after a restart is measured on a clock that may run fast.
    const sure = ({ lostAt }: Server) => timeline.now - lostAt > longest * 0.99;
    return servers.filter((server) => sure(server) && server.peek(lock)?.value === token).length >= majority;
  }

  /** Invariant 3 on one server: its counter increases with each grant, and stays the same on a replay. */
  #checkCounter(
    { message, server, reply, recordBefore, clock }: Execution,
    facts: TokenFacts,
    ballot: Ballot,
    granted: boolean,
  ) {
    const witness = this.#witness;
    const { kind, lock, store } = message;
    const place = `${store} ${lock}`;
    const [outcome, , text] = Array.isArray(reply) ? reply : [];
    const voted = (kind === "quorum-acquire" || kind === "force") && outcome === "granted" && text !== "";
    const raised = (kind === "quorum-raise" || kind === "quorum-repair") && outcome === "held" && text !== "";
    if (!voted && !raised) return;
    const fence = Number(text);
    const last = this.#counters.get(place) ?? 0;
    const knew = counterOf(recordBefore);
    const forgot = knew < last && (server.losses > 0 || server.jumps > 0);
    if (voted && granted) {
      if (fence <= last) {
        if (forgot && Math.floor(clock) * 1000 <= last)
          witness.count("a server's counter decreased: it lost the record");
        else
          witness.fail("fencingOrder", `${facts.label} gets fencing token ${fence} from server ${store} after ${last}`);
      }
      ballot.knew = knew;
    } else if (voted && fence !== ballot.fence && server.losses === ballot.lossesAtFence) {
      witness.fail(
        "fencingOrder",
        `${facts.label} receives fencing token ${fence} by server ${store}, but earlier received ${ballot.fence}`,
      );
    } else if (raised && fence < last && !forgot) {
      witness.fail("fencingOrder", `the counter of server ${store} goes from ${last} to ${fence}`);
    }
    ballot.counters.add(fence);
    this.#counters.set(place, fence);
    ballot.fence = fence;
    ballot.lossesAtFence = server.losses;
  }

  /**
   * Invariant 6: a repair may restore the lock only while a majority of the others has it or the lease has not expired.
   */
  #checkRepair(facts: TokenFacts, token: string, mended: Server): void {
    const witness = this.#witness;
    witness.count("quorum-repair: a server has the lock again");
    const { plan, servers, majority } = witness.world;
    const others = servers.filter((server) => server !== mended && server.peek(facts.lock)?.value === token);
    // A repair that is in flight when the lease is released will be released too.
    if (plan.regime !== "kept" || others.length >= majority || facts.releaseSent) return;
    const mine = [...witness.holdings].filter(({ token }) => token === facts);
    if (!mine.length) witness.fail("lostStaysLost", `a repair of ${facts.label}, which no caller acquired`);
    const over = mine.every(({ lease, client, ended }) => {
      const { clock } = client;
      if (clock.dead || clock.stale || client.suspensions || ended === "released" || ended === "handed over")
        return false;
      return lease.expiresAt <= clock.now();
    });
    if (mine.length && over) witness.fail("lostStaysLost", `a repair of ${facts.label}, which has expired`);
  }

  /** A grant that is already gone when its call ends does not need a release. */
  callEnds(label: string): void {
    const { tokens, world } = this.#witness;
    for (const facts of tokens.values()) {
      if (facts.label !== label) continue;
      for (const [store, ballot] of facts.ballots.entries())
        if (ballot && world.servers[store]?.peek(facts.lock)?.value.slice(0, 23) !== facts.id) ballot.over = true;
    }
  }

  given({ store }: Message, facts: TokenFacts): void {
    const ballot = this.#ballot(facts, store);
    if (ballot.granted && !facts.leased && !ballot.releaseSent)
      this.#witness.count("call: a partial grant was released");
    ballot.releaseSent = true;
  }

  /** Called when a call returns a lease. Only the token's first lease is checked. */
  leased(facts: TokenFacts, lease: Lease): void {
    const witness = this.#witness;
    const { world } = witness;
    if (facts.leased) return;
    facts.leasedAt = world.timeline.now;
    const { ballots, lock, label } = facts;
    const voters = ballots.filter(({ granted }) => granted).length;
    if (voters < world.majority) witness.fail("accurateOutcome", `${label} has a lease that ${voters} servers granted`);
    witness.count(voters === world.servers.length ? "quorum: granted by all" : "quorum: granted by a part");
    if (voters === world.majority) witness.count("quorum: granted by a bare majority");
    if (!ballots.some(({ fence }) => fence)) return;
    const fence = lease.fence;
    facts.fence = `${fence}`;
    facts.fences.add(facts.fence);
    const earlier = this.#given.get(lock) ?? [];
    for (const one of earlier) this.#compare(one, { facts, fence });
    this.#given.set(lock, [...earlier, { facts, fence }]);
    const agreed = ballots.filter(({ counters }) => counters.has(fence)).length;
    if (agreed < world.majority)
      witness.fail("fencingOrder", `${label} is given fencing token ${fence}, which ${agreed} servers have stored`);
  }

  /** Invariant 3: successive leases have increasing fencing tokens. */
  #compare(one: Given, other: Given): void {
    const witness = this.#witness;
    const { world } = witness;
    if (other.fence > one.fence) return;
    const evicted = one.facts.evicted ?? other.facts.evicted;
    const same = other.fence === one.fence;
    // If the two acquisitions overlapped and mutual exclusion is not guaranteed, neither is their order.
    const apart = (one.facts.leasedAt ?? 0) < (other.facts.grantedAt ?? 0);
    if (!same && !apart && (evicted || world.plan.regime !== "kept")) return;
    const isAgreed = ({ facts, fence }: Given) =>
      facts.ballots.filter(({ counters }) => counters.has(fence)).length >= world.majority;
    const [agreed, agreedToo] = [isAgreed(one), isAgreed(other)];
    const shared = other.facts.ballots.flatMap((ballot, store) => {
      const before = one.facts.ballots[store];
      const known = before && (agreed ? before.counters.has(one.fence) : before.granted);
      const counted = agreedToo ? ballot.counters.has(other.fence) : ballot.granted;
      return known && counted ? [{ ballot, server: world.servers[store] as Server }] : [];
    });
    const forgot = shared.every(({ ballot, server }) => ballot.knew < one.fence && (server.losses || server.jumps));
    const text = `${other.facts.label} is given fencing token ${other.fence} after ${one.facts.label} was given ${one.fence}`;
    if (shared.length && forgot) {
      witness.count("fencing token decreased: servers lost the record and their clocks are behind");
      if (same) witness.givenTwice.add(other.facts.lock);
    } else witness.fail("fencingOrder", text);
  }

  /** Whether enough servers executed the release for `release()` to return true. */
  isReleased({ ballots }: TokenFacts): boolean {
    return ballots.filter(({ releasedAt }) => releasedAt !== undefined).length >= this.#witness.world.majority;
  }

  checkEnd(): void {
    const witness = this.#witness;
    for (const facts of witness.tokens.values()) {
      const { id, client, label, leased, byForce, foundFree, ballots } = facts;
      if (leased || client.dead || (byForce && foundFree)) continue;
      for (const [store, ballot] of ballots.entries()) {
        if (!ballot?.granted || ballot.releaseSent || ballot.over) continue;
        if (ballot.byCopy || ballot.denied)
          witness.count("late duplicate: leaves an orphaned lock after its call got a response");
        // Nothing is sent after close.
        else if (byForce && client.closed) witness.count("force: a response after close leaves an orphaned lock");
        else if (this.crowd.excuses(facts, store))
          witness.count("close: too many pending releases leave an orphaned lock");
        else
          witness.fail(
            "nothingLeft",
            `server ${store} granted ${label} (${id.slice(0, 5)}…) to a call that did not get it, and it was never released`,
          );
      }
    }
  }
}
