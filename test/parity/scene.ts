import { memory } from "../../adapters/memory.ts";
import { type AcquireOptions, createLocks, type LockEvent, type Locks, type Transport } from "../../src/index.ts";
import { quorum } from "../../src/quorum.ts";
import { type VirtualClock, virtualClock } from "../../src/testing.ts";
import { type Treatment, wire } from "../support/virtual/wire.ts";

export const SECOND = 1000;
export const MINUTE = 60_000;
export const HOUR = 3_600_000;

/** The lock that every situation acts on. */
export const NAME = "x";

/** A kind of lock and its backend. By default, it is one exclusive lock on one server with pub/sub. */
export interface Kind {
  /** Whether the adapter lacks `getMany`. */
  isOneByOne?: boolean;
  names?: string[];
  sharing?: Pick<AcquireOptions, "limit" | "weight" | "mode">;
  polls?: boolean;
  isQuorum?: boolean;
}

/** The surroundings of one call: its backend, its network, and a rival whose own network never fails. */
export class Scene {
  readonly clock: VirtualClock = virtualClock();
  readonly locks: Locks;
  readonly rival: Locks;
  readonly events: LockEvent[] = [];
  readonly #controller: AbortController;
  readonly #faults = new Map<number, () => void>();
  #treatment: Treatment | undefined;
  #requests = 0;

  constructor(kind: Kind, defaults: AcquireOptions | undefined, controller: AbortController) {
    const { clock } = this;
    const stores = Array.from({ length: kind.isQuorum ? 3 : 1 }, () => memory({ clock }));
    const wires = stores.map((store) => ({
      ...wire(store, clock, () => this.#onRequest()),
      ...(!kind.polls && { wakeups: store.wakeups! }),
      sharesProcess: true,
    }));
    if (kind.isOneByOne) for (const each of wires) delete each.getMany;
    const backendOf = (servers: Transport[]) => (kind.isQuorum ? quorum(servers) : servers[0]!);

    this.#controller = controller;
    this.rival = createLocks(backendOf(stores), { clock });
    this.locks = createLocks(backendOf(wires), { ...defaults, clock, onEvent: (event) => this.events.push(event) });
  }

  #onRequest(): Treatment | undefined {
    this.#requests++;
    this.#faults.get(this.#requests)?.();
    return this.#treatment;
  }

  atRequest(nth: number, act: () => void): void {
    this.#faults.set(nth, act);
  }

  /** The timer is unreferenced, so that only the library's own timers are counted. */
  after(ms: number, act: () => unknown): void {
    if (ms !== Infinity) this.clock.timer(ms, act).unref();
  }

  /** Applies the treatment to every request for `ms` milliseconds. */
  treat(treatment: Treatment | undefined, ms: number = Infinity): void {
    this.#treatment = treatment;
    this.after(ms, () => this.treat(undefined));
  }

  /** Lets the rival hold a lock for `ms` milliseconds. */
  async occupy(ms: number = Infinity, name: string = NAME): Promise<void> {
    const lease = await this.rival.acquire(name, { ttl: "1d", owner: "rival" });
    this.after(ms, lease.release);
  }

  abort(): void {
    this.#controller.abort(new Error("aborted by the caller"));
  }
}
