// Simulates `singleFlight` with the unmodified library. The source data keeps changing, and callers either ask for a
// fresh result or reject a stale one, while the network, the clocks and the processes misbehave.
//
// No caller may get a result that is based on older data than it asked for or that was deleted before its call, and no
// finished call may still hold the lock. This simulation is part of `npm test -- --all`.
import { type MemoryTransport, memory } from "../../../../adapters/memory.ts";
import type { Lease, Locks, Transport } from "../../../../src/index.ts";
import { createLocks, isLockError } from "../../../../src/index.ts";
import { quorum } from "../../../../src/quorum.ts";
import { deleteResult, singleFlight } from "../../../../src/single-flight.ts";
import { ClientClock } from "../world/clock.ts";
import type { Random } from "../world/random.ts";
import { randomOf } from "../world/random.ts";
import { Timeline } from "../world/timeline.ts";

const EPOCH = Date.UTC(2026, 10, 1);
const TTL = 1000;
const HORIZON = 600_000;
/** More events than any run needs. Exceeding it means that a caller is in a busy loop. */
const MANY = 30_000;
/** The maximum one-way latency between a client and a server, in milliseconds. */
const FAR = 60;
const ORIGIN_DOWN = new Error("the origin is down");

export interface FlightsOutcome {
  /** The invariants that were violated. */
  violations: string[];
  /** How often each event occurred. */
  tally: Map<string, number>;
}

/** Modifies a request in transit, so that a test can disable a protocol rule. */
export type Tamper = (args: string[]) => string[];

/** One process, with its clock and its locks. */
interface Client {
  clock: ClientClock;
  locks: Locks;
}

class World {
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

  client(id: number): Client {
    const random = this.#random;
    const rate = 1 + random.between(-0.0045, 0.0045);
    const plan = { start: random.between(0, 1e6), offset: random.between(-1e6, 1e6), rate, frozen: false };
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

/** The result of a computation, with the version of the data that it read at its start. */
interface Made {
  version: number;
  mine: boolean;
}

/** Runs one seed to completion. The same seed always gives the same history. */
export async function simulateFlights(seed: number, tamper: Tamper = (args) => args): Promise<FlightsOutcome> {
  const world = new World(seed, tamper);
  const { timeline } = world;
  const random = randomOf(seed, "programs");
  const pace = random.pick([10, 100, 500, 2000]);
  const open = new Set<string>();
  for (let id = 0; id < random.whole(2, 4); id++) {
    const client = world.client(id);
    for (let caller = 0; caller < random.whole(1, 4); caller++) {
      const name = `c${id}.${caller}`;
      open.add(name);
      const ended = program(world, client, randomOf(seed, name), pace, name);
      ended.then(
        () => open.delete(name),
        (error) => world.fail(`${name} ended with ${error?.stack ?? error}`),
      );
    }
    if (!random.chance(0.2)) continue;
    timeline.after(random.between(0, 5 * pace), () => {
      client.clock.dead = true;
      world.count("fault: crash");
      for (const name of open) if (name.startsWith(`c${id}.`)) open.delete(name);
    });
  }
  try {
    await timeline.run(HORIZON);
  } catch (error) {
    world.fail(`${error}`);
  }
  for (const name of open) world.fail(`${name} waits forever`);
  const late = world.runs.filter(({ began }) => began > world.lastTrigger).length;
  // A second computation is allowed for callers that arrived between the first one's grant and its start.
  if (!world.faulty && !world.isOriginDown && !world.tally.has("fault: crash") && late > 2)
    world.fail(`${late} runs after the last trigger`);
  return world;
}

/** Runs the first `count` seeds, and returns their violations and event counts. */
export async function simulateSeeds(count: number): Promise<{ failed: string[]; tally: Map<string, number> }> {
  const failed: string[] = [];
  const tally = new Map<string, number>();
  for (let seed = 1; seed <= count; seed++) {
    const { violations, tally: one } = await simulateFlights(seed);
    for (const [what, times] of one) tally.set(what, (tally.get(what) ?? 0) + times);
    if (violations[0]) failed.push(`seed ${seed}: ${violations[0]}`);
  }
  return { failed, tally };
}

async function program(world: World, client: Client, random: Random, pace: number, who: string): Promise<void> {
  const { clock, locks } = client;
  const sleep = (ms: number) => new Promise<void>((resolve) => void clock.timer(ms, resolve));

  async function run(lease: Lease): Promise<Made> {
    const { version } = world;
    if (world.runs.some((other) => other.lease.held)) world.fail(`${who} computes at the same time as another caller`);
    world.runs.push({ lease, began: world.timeline.now });
    world.count("run");
    await sleep(random.between(0, pace));
    if (world.isOriginDown && random.chance(0.8)) throw ORIGIN_DOWN;
    return { version, mine: true };
  }

  // A read-only caller calls often, so that it has a reply in flight whenever the data changes.
  const onlyReads = random.chance(0.3);
  for (let calls = random.whole(1, onlyReads ? 20 : 5); calls > 0; calls--) {
    await sleep(random.between(0, onlyReads ? 20 : pace));
    const kind = onlyReads ? "plain" : random.pick(["fresh", "fresh", "accept", "plain", "delete"]);
    if (kind !== "plain") world.version++;
    const { version, dropped } = world;
    const options = { wait: "5m", owner: `${who} call ${calls}` } as const;
    world.lastTrigger = world.timeline.now;
    try {
      if (kind === "delete") {
        await deleteResult(locks, "x", options);
        world.dropped = Math.max(world.dropped, version);
        world.lastTrigger = world.timeline.now;
      }
      const accept = (kept: Made) => kind !== "accept" || kept.version >= version;
      const made = await singleFlight(locks, "x", { ...options, keep: "10m", fresh: kind === "fresh", accept }, run);
      const least = kind === "plain" ? dropped : version;
      if (made.version < least)
        world.fail(`${who}, ${kind}: got version ${made.version}, but ${least} already existed`);
      // A caller gets its own result even if its release is lost.
      if (kind === "fresh" && !world.faulty) world.dropped = Math.max(world.dropped, version);
      world.count(`${kind}: done`);
    } catch (error) {
      // Lost requests and late timers can cause a lost lease or a backend error, but nothing else.
      if (isLockError(error, "LOST") || isLockError(error, "BACKEND")) world.count(`${kind}: ${error.code}`);
      else if (error !== ORIGIN_DOWN) throw error;
    }
    world.judgeLock(options.owner, clock);
  }
}
