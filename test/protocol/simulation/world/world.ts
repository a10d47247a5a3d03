import type { SerializedLease } from "../../../../src/index.ts";
import type { Call } from "../application/call.ts";
import { Client } from "../application/client.ts";
import { Witness } from "../checks/witness.ts";
import type { Plan } from "../planner/plan.ts";
import { Channels } from "./channels.ts";
import { History } from "./history.ts";
import { Network } from "./network.ts";
import { randomOf } from "./random.ts";
import { Resource } from "./resource.ts";
import { Server } from "./server.ts";
import { Timeline } from "./timeline.ts";

/** The complete state of one simulation run. */
export class World {
  readonly plan: Plan;
  readonly timeline: Timeline = new Timeline();
  readonly history: History;
  readonly witness: Witness;
  readonly servers: Server[];
  readonly network: Network;
  readonly channels: Channels;
  readonly clients: Client[];
  readonly calls: Set<Call> = new Set();
  readonly handedOver: { serialized: SerializedLease; fenced: boolean }[] = [];
  /** Which token wrote with each fencing token. */
  readonly fenceOwners: Map<string, string> = new Map();
  /** The assumptions that this plan violates. */
  readonly broken: readonly string[];
  /** The longest TTL in this run. */
  readonly longest: number;
  /** The number of servers that must agree in a quorum. */
  readonly majority: number;
  /** Whether two processes have restored the same lease. */
  shared = false;
  readonly #resources = new Map<string, { guarded: Resource; open: Resource }>();
  readonly #trips = new Map<number, () => number>();

  constructor(plan: Plan, recorded: boolean) {
    this.plan = plan;
    this.history = new History(this.timeline, recorded);
    this.broken = brokenIn(plan);
    this.timeline.most = mostEventsIn(plan);
    this.longest = longestIn(plan);
    this.majority = plan.quorum?.quorum ?? Math.floor(plan.servers.length / 2) + 1;
    const journal = plan.mishaps.some(({ kind }) => kind === "failover");
    this.servers = plan.servers.map((server) => new Server(this.timeline, server, journal));
    this.witness = new Witness(this);
    this.network = new Network(this, plan.messages);
    this.channels = new Channels(this, plan.wakes ?? []);
    this.clients = plan.clients.map((client) => new Client(this, client));
  }

  /** Whether a quorum server has lost data, which may have cost a lock its majority. */
  get forgets(): boolean {
    return this.servers.length > 1 && this.servers.some(({ losses }) => losses > 0);
  }

  /** Whether too few servers are up to form a quorum. */
  get away(): boolean {
    if (this.servers.length === 1) return false;
    return this.servers.filter(({ down, hangs, refuses }) => !down && !hangs && !refuses).length < this.majority;
  }

  resourcesOf(name: string): { guarded: Resource; open: Resource } {
    let both = this.#resources.get(name);
    if (!both) {
      both = { guarded: new Resource(true), open: new Resource(false) };
      this.#resources.set(name, both);
    }
    return both;
  }

  /** Waits for the latency of a request to the resource, which is occasionally very long. */
  trip(client: Client): Promise<void> {
    let next = this.#trips.get(client.id);
    if (!next) {
      const random = randomOf(this.plan.seed, "resource", client.id);
      next = () => (random.chance(0.15) ? random.between(0, 2 * this.longest) : random.between(0, this.plan.trip));
      this.#trips.set(client.id, next);
    }
    return new Promise((resolve) => this.timeline.after(next(), () => client.clock.whenAwake(resolve)));
  }
}

function brokenIn({ mishaps, clients, quorum }: Plan): string[] {
  const kinds = new Set<string>(mishaps.map(({ kind }) => kind));
  // An empty restart is tolerated, because a restarted server does not count until its uptime reaches `maxTtl`.
  if (quorum?.maxTtl) kinds.delete("restart-empty");
  if (clients.some(({ clock }) => Math.abs(clock.rate - 1) > 0.005)) kinds.add("drift");
  return ["unseen-pause", "restart-empty", "failover", "server-jump", "drift"].filter((kind) => kinds.has(kind));
}

function longestIn({ clients }: Plan): number {
  let longest = 20;
  for (const { programs } of clients) {
    for (const task of programs.flat()) {
      if ("ttl" in task) longest = Math.max(longest, task.ttl, task.minHold);
      if ("uses" in task)
        for (const use of task.uses) if (use.do === "extend") longest = Math.max(longest, use.ttl ?? 0);
    }
  }
  return longest;
}

/** A crowd needs more, because each of its programs may poll every few milliseconds throughout a long wait. */
function mostEventsIn({ clients, servers }: Plan): number {
  const programs = clients.reduce((sum, client) => sum + client.programs.length, 0);
  return Math.max(500_000, 25_000 * programs) * servers.length;
}
