// Replication stalls, the primary dies and stays down, and Sentinel fails over by itself. Nothing is repaired.
//
// One client of each contender acquires five locks before the stall and requests five more during it. After the crash,
// a second client requests all ten. Whoever gets a lock keeps renewing it until the end.
import { setTimeout as sleep } from "node:timers/promises";
import { createLocks, type Lease, type Locks } from "../../../src/index.ts";
import { startDeployment } from "./deployment.ts";
import { CLIENTS, type Client } from "./lockers.ts";

export interface Contender {
  client: Client;
  replicas: number | "all";
}

/** In milliseconds. */
export interface Timing {
  /** Sentinel's `down-after-milliseconds`. */
  detection: number;
  ttl: number;
}

export interface CrashOutcome {
  /** How often a lock was granted while its holder still believed that it held it. */
  overlaps: number;
  holders: number;
  /** How many holders had lost their lock one TTL after the crash. */
  lost: number;
  /** The milliseconds from the crash until a free lock was granted, or undefined if that took longer than the TTL. */
  outage: number | undefined;
}

const OLD = ["a", "b", "c", "d", "e"];
const RECENT = ["v", "w", "x", "y", "z"];

/** Longer than a WAIT, in milliseconds. */
const STALL = 1000;

/** A contender's two clients, and every lease that they have been granted. */
class Entrant {
  readonly #leases: Lease[] = [];
  readonly #first: Locks;
  readonly #second: Locks;
  #overlaps = 0;

  constructor(first: Locks, second: Locks) {
    this.#first = first;
    this.#second = second;
  }

  async beforeStall(): Promise<void> {
    for (const name of OLD) await this.#hold(this.#first, name);
  }

  duringStall(): void {
    for (const name of RECENT) this.#hold(this.#first, name).catch(() => {});
  }

  async afterCrash(ttl: number): Promise<CrashOutcome> {
    const crashed = performance.now();
    let outage: number | undefined;
    for (const name of [...OLD, ...RECENT]) this.#hold(this.#second, name).catch(() => {});
    this.#second.request("new", () => (outage = performance.now() - crashed)).catch(() => {});
    // After a whole TTL, only a lock that the new primary has renewed is still held.
    await sleep(ttl);
    const lost = this.#leases.filter(({ held }) => !held).length;
    return { overlaps: this.#overlaps, holders: this.#leases.length, lost, outage };
  }

  async #hold(locks: Locks, name: string): Promise<void> {
    const lease = await locks.acquire(name, { renew: true });
    if (this.#leases.some((other) => other.name === name && other.held)) this.#overlaps++;
    this.#leases.push(lease);
  }
}

/** All contenders see the same crash. Resolves to the damage for each, in the same order. */
export async function measureCrash(contenders: Contender[], { detection, ttl }: Timing): Promise<CrashOutcome[]> {
  const deployment = await startDeployment(1);
  const closers: (() => Promise<unknown>)[] = [];

  async function connect({ client, replicas }: Contender, prefix: string): Promise<Locks> {
    const { transport, close } = await CLIENTS[client](deployment.sentinelPort, replicas);
    const locks = createLocks(transport, { prefix, ttl, wait: Number.POSITIVE_INFINITY, onEvent() {} });
    closers.push(() => locks.close({ grace: 0 }).finally(close));
    return locks;
  }

  try {
    await deployment.untilInSync();
    const entrants: Entrant[] = [];
    for (const [index, contender] of contenders.entries())
      entrants.push(new Entrant(await connect(contender, `${index}:`), await connect(contender, `${index}:`)));
    await Promise.all(entrants.map((entrant) => entrant.beforeStall()));
    await deployment.untilInSync();
    deployment.stall();
    for (const entrant of entrants) entrant.duringStall();
    await sleep(STALL);
    await deployment.crash(detection);
    return await Promise.all(entrants.map((entrant) => entrant.afterCrash(ttl)));
  } finally {
    await Promise.allSettled(closers.map((close) => close()));
    await deployment.stop();
  }
}
