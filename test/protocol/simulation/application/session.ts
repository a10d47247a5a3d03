import type { LostReason } from "../../../../src/index.ts";
import type { Holding } from "../checks/facts.ts";
import { endWork, isTaken } from "../checks/holdings.ts";
import { hasExpiredAfterWork } from "../checks/releases.ts";
import type { Witness } from "../checks/witness.ts";
import type { Resource } from "../world/resource.ts";
import type { World } from "../world/world.ts";
import { call, codeOf } from "./call.ts";
import type { Client } from "./client.ts";

/** One simulated application's use of one lease. */
export class Session {
  readonly world: World;
  readonly client: Client;
  readonly holding: Holding;
  readonly witness: Witness;
  readonly fenced: boolean;
  readonly maxHold: number;
  readonly began: number;
  /** Calls that were started without being awaited. */
  readonly aside: Promise<unknown>[] = [];
  writes = 0;
  #waiting = 0;

  constructor(world: World, client: Client, holding: Holding, { fence, maxHold }: { fence: boolean; maxHold: number }) {
    this.world = world;
    this.client = client;
    this.holding = holding;
    this.witness = world.witness;
    this.fenced = fence;
    this.maxHold = maxHold;
    this.began = world.timeline.now;
  }

  look(): boolean {
    return this.witness.look(this.holding);
  }

  /** The time limit for one command. */
  get limit(): number {
    return Math.min(this.client.plan.commandTimeout, this.world.longest);
  }

  /** The time limit for a request that must wait for the lease's earlier requests, including a renewal. */
  queue(): number {
    return (this.#waiting + 1) * (this.limit + 3 + this.client.clock.lateness) + this.world.longest / 3;
  }

  async queued<T>(what: string, work: () => Promise<T>): Promise<T> {
    const limit = this.queue();
    this.#waiting++;
    try {
      return await call(this.world, this.client, what, limit, work);
    } finally {
      this.#waiting--;
    }
  }

  /** The time limit for a release that starts now, which is retried until the lease's deadline. */
  releaseLimit(): number {
    const left = this.holding.lease.held ? this.holding.lease.remaining() : 0;
    const wall = this.world.longest;
    return left + this.queue() + this.limit + wall;
  }

  /** Checks that the reported reason for a loss really occurred. A network fault alone must not be reported as one. */
  checkLoss(reason: LostReason): void {
    const { token, ended, client } = this.holding;
    const taken = isTaken(this.witness, this.holding);
    const fail = () =>
      this.witness.failIfKept("accurateOutcome", `${token.label} was lost as ${reason}, without cause`);
    const given = ended === "released" || ended === "handed over";
    const cause = taken || token.shared || given || this.world.forgets;
    if ((reason === "deleted" || reason === "taken") && !cause) fail();
    if (reason === "closed" && !client.closed) fail();
    if (reason === "max-hold" && (this.world.timeline.now - this.began) * client.plan.clock.rate < this.maxHold - 2)
      fail();
  }

  /** Invariant 4. The resource cannot distinguish two processes that share a lease. */
  checkGuarded(resource: Resource, name: string): void {
    const { token, lease } = this.holding;
    const owners = this.world.fenceOwners;
    const key = `${name} ${lease.fence}`;
    const other = owners.get(key);
    owners.set(key, token.id);
    // If fencing tokens went backward, two holders can have the same one, and the resource cannot tell them apart.
    if (this.witness.givenTwice.has(`lock:${name}`)) return;
    if (other !== undefined && other !== token.id)
      this.witness.fail("fencedResource", `two tokens wrote with fencing token ${lease.fence}`);
    if (resource.lost && !this.world.shared)
      this.witness.fail("fencedResource", `the fenced resource lost an update, by ${token.label}`);
  }

  async release(how: "release" | "dispose"): Promise<void> {
    const { holding, client, world, witness } = this;
    const { lease, token } = holding;
    const limit = this.releaseLimit();
    const ours = holding.ended === undefined;
    endWork(holding);
    if (how === "dispose")
      return call(world, client, `dispose ${token.label}`, limit, () => lease[Symbol.asyncDispose]());
    await call(world, client, `release ${token.label}`, limit, async () => {
      try {
        const [first, second] = await Promise.all([lease.release(), lease.release()]);
        witness.count(`release: ${first}`);
        if (first !== second)
          witness.fail("accurateOutcome", `release of ${token.label} returns ${first}, then ${second}`);
        const executed = witness.election?.isReleased(token) ?? token.releasedAt !== undefined;
        if (first && !executed)
          witness.fail("accurateOutcome", `release of ${token.label} returns true, but none was executed`);
        // A permit that was taken by force leaves no trace once it would have expired.
        if (first && witness.companies?.taken.has(token.id) && !hasExpiredAfterWork(holding))
          witness.failIfKept("accurateOutcome", `release of ${token.label} returns true, but it was force-released`);
        if (first && !ours && !token.shared && holding.ended === "handed over")
          witness.fail("accurateOutcome", `${token.label} is released after it was handed over`);
      } catch (thrown) {
        witness.count(`release: ${codeOf(world, `release ${token.label}`, thrown, "BACKEND CLOSED")}`);
      }
    });
    if (lease.held) witness.fail("lostStaysLost", `${token.label} is held after its release`);
  }
}
