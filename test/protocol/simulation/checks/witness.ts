import type { LockEvent } from "../../../../src/index.ts";
import type { Client } from "../application/client.ts";
import type { Execution, Message } from "../world/network.ts";
import type { World } from "../world/world.ts";
import { checkBeliefs } from "./beliefs.ts";
import { checkExecution } from "./execution.ts";
import type { Holding, TokenFacts } from "./facts.ts";
import { newToken, recordEnding } from "./facts.ts";
import { INVARIANTS, type InvariantName, type Violation } from "./invariants.ts";
import { checkLost } from "./leases.ts";
import { checkQueue } from "./queue.ts";
import { Election } from "./quorum.ts";
import { Releases } from "./releases.ts";
import { Requests } from "./requests.ts";
import { Companies } from "./sharing.ts";
import { Waits } from "./waits.ts";

/** Observes every event of a run, passes it to the checks and collects the invariant violations. */
export class Witness {
  readonly world: World;
  readonly violations: Violation[] = [];
  readonly tally: Map<string, number> = new Map();
  readonly holdings: Set<Holding> = new Set();
  readonly tokens: Map<string, TokenFacts> = new Map();
  /** The last fencing token of each lock, and the number of entries written to its record. */
  readonly fences: Map<string, number> = new Map();
  readonly entries: Map<string, number> = new Map();
  /** The holder of each fencing token, and the locks that issued the same one twice after data loss. */
  readonly minted: Map<string, string> = new Map();
  readonly givenTwice: Set<string> = new Set();
  /** Labels of calls to which Redis replied that another token holds the lock. */
  readonly busy: Set<string> = new Set();
  /** Labels of calls with `fence: false`, whose grant by a plain SET is not recorded. */
  readonly unfenced: Set<string> = new Set();
  readonly requests: Requests = new Requests(this);

  /** Checks a quorum of servers. */
  readonly election: Election | undefined;

  /** Checks the waiters. */
  readonly waits: Waits = new Waits(this);

  readonly releases: Releases = new Releases(this);

  /** Checks shared locks and semaphores. */
  readonly companies: Companies | undefined;

  constructor(world: World) {
    this.world = world;
    this.election = world.plan.servers.length > 1 ? new Election(this) : undefined;
    this.companies = world.plan.sharing ? new Companies(this) : undefined;
  }

  count(what: string): void {
    this.tally.set(what, (this.tally.get(what) ?? 0) + 1);
  }

  fail(name: InvariantName, text: string): void {
    const invariant = INVARIANTS[name].number;
    const at = Math.round(this.world.timeline.now * 100) / 100;
    this.violations.push({ invariant, at, text });
    this.world.history.add(() => `!!! invariant ${invariant}: ${text}`);
  }

  /** For invariants that hold only in runs that keep the assumptions of the guarantees. */
  failIfKept(name: InvariantName, text: string): void {
    if (this.world.plan.regime === "kept") this.fail(name, text);
  }

  factsOf(token: string, client: Client, lock: string): TokenFacts {
    const id = token.slice(0, 23);
    let facts = this.tokens.get(id);
    if (!facts) {
      facts = newToken(token, client, lock);
      this.tokens.set(id, facts);
    }
    return facts;
  }

  sent(message: Message): void {
    this.releases.sent(message);
    if (!/^t[\w-]{22}/.test(message.token)) return;
    const facts = this.factsOf(message.token, message.client, message.lock);
    if (facts.given?.askedAt === message.askedAt) facts.given.wasResent = true;
    this.election?.crowd.sent(message, facts);
    if (message.kind === "quorum-release") this.election?.given(message, facts);
    // The request may reach one server late, after the others have replied that the lock is free.
    if (message.kind === "force" && this.election) facts.byForce = true;
    if (["release", "quorum-release", "queue-release", "shared-release"].includes(message.kind))
      facts.releaseSent = true;
  }

  executed(execution: Execution): void {
    this.releases.executed(execution);
    if (this.election) {
      this.election.executed(execution);
      return;
    }
    if (this.companies) this.companies.executed(execution);
    else checkExecution(this, execution);
    checkQueue(this, execution);
    this.waits.executed(execution);
  }

  /** A client that forced a lock and then found it free has nothing to release. */
  foundFree(client: Client, lock: string): void {
    for (const facts of this.tokens.values())
      if (facts.byForce && facts.client === client && facts.lock === lock) facts.foundFree = true;
  }

  /** Records that another client or an operator took the key from this token. Its holder finds out later. */
  evict(value: string, how: string): void {
    const facts = this.tokens.get(value.replace(/^[.?]/, "").slice(0, 23));
    if (facts) facts.evicted ??= how;
  }

  received(client: Client, event: LockEvent): void {
    const { type, owner, reason, during } = event;
    this.releases.received(client, event);
    this.count(`event: ${type}${during ? ` during ${during}` : ""}`);
    this.world.history.add(() => `c${client.id} emits ${type} ${owner} ${reason ?? during ?? ""}`);
    if (type !== "lost") return;
    this.count(`lost: ${reason}`);
    for (const holding of this.holdings) {
      if (holding.client !== client || holding.token.label !== owner) continue;
      // Two leases with one token have the same events.
      if (reason !== "closed" && holding.lease.held) continue;
      checkLost(this, holding, `${reason}`);
      if (reason === "closed") holding.isStopped = true;
      else recordEnding(holding, "lost");
    }
  }

  /** Reads `held` as an application would, and checks the result. */
  look(holding: Holding): boolean {
    const { lease, token } = holding;
    const { held } = lease;
    if (held && holding.wasOver) this.fail("lostStaysLost", `${token.label} is held again after it ended`);
    holding.wasHeld ||= held;
    holding.wasOver ||= holding.wasHeld && !held;
    if (held && holding.fence && `${lease.fence}` !== holding.fence) {
      this.fail("fencingOrder", `${token.label} reports a different fencing token than it was granted`);
    }
    return held;
  }

  beliefs(): void {
    checkBeliefs(this);
    this.companies?.beliefs();
  }
}
