import { type MemoryTransport, memory } from "../../../../adapters/memory.ts";
import { createLocks, isLockError, type Lease, type Locks, type LocksOptions } from "../../../../src/index.ts";
import { quorum } from "../../../../src/quorum.ts";
import { type VirtualClock, virtualClock } from "../../../../src/testing/virtual-clock.ts";
import { lockKeys } from "../../../support/virtual/locks.ts";
import { BLACK_HOLE, type Treatment, wire } from "../../../support/virtual/wire.ts";
import { COMMAND_TIMEOUT, type Program, TTL } from "./program.ts";

/** What the application's callbacks throw. */
export const APPLICATION_ERROR: Error = new Error("the application has failed");

/** Far more than any program needs. */
const MAX_CLOCK_READS = 50_000;

/** The backend and the clock that a program's instances share, and what has gone wrong so far. */
export class World {
  readonly clock: VirtualClock = virtualClock();
  readonly violations: string[] = [];
  /** What has been started and has not settled yet. */
  readonly unsettled: Set<{ what: string }> = new Set();
  /** For how long the program has blocked the event loop, in milliseconds. */
  stalledFor = 0;
  hasForced = false;
  /** The keys of the responses that `close` has given up on. */
  readonly leftToExpire: Set<string> = new Set();
  readonly #program: Program;
  readonly #began = this.clock.monotonic();
  readonly #stores: MemoryTransport[];
  readonly #leases: Lease[] = [];
  #clockReads = 0;

  constructor(program: Program) {
    this.#program = program;
    this.#stores = Array.from({ length: program.backend === "quorum" ? 3 : 1 }, () => memory({ clock: this.clock }));
  }

  get now(): number {
    return this.clock.monotonic() - this.#began;
  }

  /** Whether every request has had a timely response. */
  get isHealthy(): boolean {
    return !this.#program.outage && this.stalledFor === 0;
  }

  get heldLocks(): string[] {
    return this.#stores.flatMap(lockKeys);
  }

  createLocks(options: LocksOptions = {}): Locks {
    const { clock } = this;
    const wires = this.#stores.map((store) => wire(store, clock, () => this.#treatRequest()));
    const { wakeups } = this.#stores[0]!;
    const transports = {
      "pub/sub": () => ({ ...wires[0]!, wakeups, sharesProcess: true }),
      polling: () => wires[0]!,
      quorum: () => quorum(wires),
    };

    const defaults = {
      clock: { ...clock, monotonic: () => this.#readClock() },
      ttl: TTL,
      wait: TTL,
      commandTimeout: COMMAND_TIMEOUT,
    };
    return createLocks(transports[this.#program.backend](), { ...defaults, ...options });
  }

  /** A busy loop that waits for the time to pass would never end on a virtual clock. */
  #readClock(): number {
    if (++this.#clockReads === MAX_CLOCK_READS) {
      this.fail("the library is in a busy loop");
      this.clock.block(TTL);
      this.#clockReads = 0;
    }
    return this.clock.monotonic();
  }

  #treatRequest(): Treatment {
    const { outage, latency } = this.#program;
    const isDown = outage && this.now >= outage.at && this.now < outage.at + outage.duration;
    if (!isDown) return { requestDelay: latency, responseDelay: latency };

    return outage.isSilent ? BLACK_HOLE : { refuses: new Error("connect ECONNREFUSED") };
  }

  fail(text: string): void {
    this.violations.push(`at ${this.now} ms: ${text}`);
  }

  sleep(ms: number): Promise<void> {
    return this.track("a timer", () => new Promise<void>((resolve) => void this.clock.timer(ms, resolve)));
  }

  /** Starts something that has to settle, and may only fail for a reason. The result never rejects. */
  async track(what: string, start: () => unknown): Promise<void> {
    const entry = { what };
    this.unsettled.add(entry);
    try {
      await start();
    } catch (error) {
      if (!this.#isExpected(error)) this.fail(`${what} failed with ${error}`);
    }
    this.unsettled.delete(entry);
  }

  #isExpected(error: unknown): boolean {
    if (isLockError(error, "BACKEND")) return !this.isHealthy;
    return error === APPLICATION_ERROR || isLockError(error);
  }

  /** Checks that no other lease excludes this new one. A forced release does not wait for the holder to notice. */
  admit(lease: Lease): void {
    const sharesName = (other: Lease) => other.names?.some((name) => lease.names?.includes(name));
    const isExcludedBy = (other: Lease) => sharesName(other) && [lease.mode, other.mode].includes("exclusive");
    const hasRival = this.#leases.some((other) => isExcludedBy(other) && other.held);
    if (hasRival && !this.hasForced) this.fail(`${lease.names} has two holders`);

    this.#leases.push(lease);
  }
}
