// The servers, networks and processes of the simulations of `singleFlight` and of scheduled runs.
import { type MemoryTransport, memory } from "../../../../adapters/memory.ts";
import { createLocks, type Lease, type Locks, type Transport } from "../../../../src/index.ts";
import { quorum } from "../../../../src/quorum.ts";
import { ClientClock } from "../world/clock.ts";
import { type Random, randomOf } from "../world/random.ts";
import { Timeline } from "../world/timeline.ts";

export const EPOCH: number = Date.UTC(2026, 10, 1);
const TTL = 1000;
export const HORIZON = 600_000;
/** More events than any run needs. Exceeding it means that a caller is in a busy loop. */
const MANY = 30_000;
/** The maximum one-way latency between a client and a server, in milliseconds. */
const FAR = 60;

/** Modifies a request in transit, so that a test can disable a protocol rule. */
export type Tamper = (args: string[]) => string[];

/** One process, with its clock and its locks. */
export interface Client {
  clock: ClientClock;
  locks: Locks;
}

export class World {
  readonly timeline: Timeline = new Timeline();
  readonly violations: string[] = [];
  readonly tally: Map<string, number> = new Map();
  readonly faulty: boolean;
  /** Whether most computations throw, which makes their waiters join the wait queue. */
  readonly isOriginDown: boolean;
  /** The version of the source data, which each change increments. */
  version = 0;
  /** The oldest version that a new caller may get. */
  dropped = 0;
  /** The newest version that a failed run has read. */
  failedVersion = -1;
  lastTrigger = 0;
  readonly runs: { lease: Lease; began: number }[] = [];
  readonly #random: Random;
  readonly #randomFailures: Random;
  /** One server, or three independent ones with their own clocks. */
  readonly #servers: MemoryTransport[];
  readonly #tamper: Tamper;

  constructor(seed: number, tamper: Tamper) {
    this.timeline.most = MANY;
    this.#random = randomOf(seed, "flights");
    this.#randomFailures = randomOf(seed, "quick failures");
    this.#tamper = tamper;
    this.faulty = this.#random.chance(0.5);
    this.isOriginDown = seed % 3 === 0;
    const offsets = seed % 4 ? [0] : [0, 1, 2].map(() => this.#random.between(-50, 50));
    this.#servers = offsets.map((offset) => memory({ clock: { now: () => EPOCH + offset + this.timeline.now } }));
  }

  count(what: string): void {
    this.tally.set(what, (this.tally.get(what) ?? 0) + 1);
  }

  fail(text: string): void {
    this.violations.push(`at ${Math.round(this.timeline.now)} ms: ${text}`);
  }

  /**
   * Checks that a finished call's token is gone once its cleanup has had time to arrive. Skipped if requests can be
   * lost.
   */
  judgeLock(owner: string, clock: ClientClock): void {
    if (this.faulty) return;
    this.timeline.after(4 * FAR, () => {
      const locks = this.#servers.flatMap((server) => server.entries().filter(({ key }) => key === "lock:x"));
      if (!clock.dead && locks.some(({ value }) => value.endsWith(` ${owner}`)))
        this.fail(`${owner} has ended, but still holds the lock`);
    });
  }

  /** What each server has stored as the lock's result. */
  readResults(): (string | undefined)[] {
    return this.#servers.map((server) => server.entries().find(({ key }) => key === "result.qdb:lock:x")?.value);
  }

  /** `maxSkew` is how far its wall clock may be off, in milliseconds. */
  client(id: number, maxSkew = 1e6): Client {
    const random = this.#random;
    const rate = 1 + random.between(-0.0045, 0.0045);
    const plan = { start: random.between(0, 1e6), offset: random.between(-maxSkew, maxSkew), rate, frozen: false };
    const clock = new ClientClock(this.timeline, { ...plan, late: random.pick([0, 0, 3, 50]) }, random);
    const listens = random.chance(0.5);
    const longest = random.pick([5, FAR]);
    const lines = this.#servers.map((server) => this.#line(clock, server, listens, longest));
    const transport = lines.length > 1 ? quorum(lines, { maxTtl: TTL }) : (lines[0] as Transport);
    return {
      clock,
      locks: createLocks(transport, {
        clock: clock.face,
        owner: `c${id}`,
        ttl: TTL,
        commandTimeout: 300,
        onEvent() {},
      }),
    };
  }

  /** The server executes a request whose connection is reset, but not one whose connection is refused. */
  #chooseQuickFailure(): "refused" | "reset" | undefined {
    if (!this.faulty || !this.#randomFailures.chance(0.1)) return undefined;
    return this.#randomFailures.pick(["refused", "reset"] as const);
  }

  /**
   * A connection to a server that delays, drops or duplicates requests, drops replies, and delays replies and messages.
   * It can also fail quickly, so that a quorum learns of the failure before its other votes.
   */
  #line(clock: ClientClock, server: Transport, listens: boolean, longest: number): Transport {
    const after = (ms: number, run: () => void) => this.timeline.after(ms, run);
    const trip = () => this.#random.between(0.1, longest);
    const send = (execute: () => Promise<unknown>): Promise<unknown> => {
      const fault =
        this.faulty && this.#random.chance(0.1) ? this.#random.pick(["lost", "unanswered", "twice", "late"]) : "";
      if (fault) this.count(`fault: ${fault}`);
      const there = trip() + (fault === "late" ? this.#random.between(0, 2 * TTL) : 0);
      if (fault === "twice") after(there + this.#random.between(0, 2 * TTL), () => void execute().catch(() => {}));
      return new Promise((resolve, reject) => {
        const answer = (tell: () => void) => fault !== "unanswered" && after(trip(), () => clock.whenAwake(tell));
        if (fault === "lost") return;
        after(there, () => {
          execute().then(
            (reply) => answer(() => resolve(reply)),
            (error) => answer(() => reject(error)),
          );
        });
      });
    };
    const sendOrFail = (execute: () => Promise<unknown>): Promise<unknown> => {
      const failure = this.#chooseQuickFailure();
      if (!failure) return send(execute);

      this.count(`fault: ${failure}`);
      if (failure === "reset") after(trip(), () => void execute().catch(() => {}));
      return new Promise((_, reject) => after(1, () => clock.whenAwake(() => reject(new Error(failure)))));
    };
    const { set, eval: run, wakeups } = server;
    const line: Transport = {
      set: (...args) => sendOrFail(() => set(...args)),
      eval: (script, keys, args) => sendOrFail(() => run(script, keys, this.#tamper(args))),
    };
    if (!listens || !wakeups) return line;
    const listen: NonNullable<Transport["wakeups"]>["listen"] = (channel, received) =>
      wakeups.listen(channel, (message) => void after(trip(), () => clock.whenAwake(() => received(message))));
    const sharesProcess = this.#random.chance(0.5);
    return { ...line, sharesProcess, wakeups: { listen, independent: this.#random.chance(0.5) } };
  }
}
