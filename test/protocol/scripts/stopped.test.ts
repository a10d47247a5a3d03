// Runs each scenario once for every write of its scripts, and stops the script after that write. See "Stopped scripts"
// in docs/internals/protocol.md.
import { Redis } from "ioredis";
import { afterAll, describe, expect, inject, test } from "vitest";
import type { Lease, Locks, LocksOptions } from "../../../src/index.ts";
import { SCRIPTS } from "../../../src/protocol/all.ts";
import { HOLDERS_PREFIX, QUEUE_PREFIX } from "../../../src/protocol/keys.ts";
import { failsWith, outcome } from "../../support/outcome.ts";
import { seededRandom } from "../../support/random/random.ts";
import { Run } from "./stopped-run.ts";
import { arriveAfterCleanup, replaceManyLostHolders, SCENARIOS, type Scenario } from "./stopped-scenarios.ts";
import { WRITING_LINES } from "./stopping-upstash.ts";

const redis = new Redis(inject("redisUrl"));
afterAll(() => redis.disconnect());

const stoppedScripts = new Set<string>();
const stoppedLines = new Set<string>();

/** Resolves to whether the scenario has that many writes. With `countedLine`, the writes of other lines do not count. */
async function stopAfter(writes: number, scenario: Scenario, countedLine?: string): Promise<boolean> {
  const run = new Run(redis);
  run.server.countedLine = countedLine;
  await run.server.stopAfter(writes);

  const { error } = await outcome(scenario(run).finally(() => run.end()));
  const [stop] = run.server.stops;
  if (error) throw new Error(`write ${writes}, ${JSON.stringify(stop)}: ${error}`, { cause: error });
  if (!stop) return false;

  stoppedScripts.add(stop.script);
  stoppedLines.add(stop.line);
  return true;
}

const RUNS_AT_A_TIME = 8;

test.concurrent.each(Object.entries(SCENARIOS))("a stop after any write does no harm to %s", async (_, scenario) => {
  for (let first = 1, hasMoreWrites = true; hasMoreWrites; first += RUNS_AT_A_TIME) {
    const runs = Array.from({ length: RUNS_AT_A_TIME }, (_, index) => stopAfter(first + index, scenario));
    await Promise.allSettled(runs);
    hasMoreWrites = (await Promise.all(runs)).every(Boolean);
  }
});

test("the scenarios stop every script that writes", () => {
  const writing = Object.keys(SCRIPTS).filter((name) => !/(query|scan)$/.test(name));

  expect([...stoppedScripts].sort()).toEqual(writing.sort());
});

test("the scenarios stop after every line that writes", async () => {
  // The number of polls varies, so counting the writes can skip a line.
  for (const line of WRITING_LINES) {
    for (const scenario of [replaceManyLostHolders, ...Object.values(SCENARIOS)]) {
      if (!stoppedLines.has(line)) await stopAfter(1, scenario, line);
    }
  }

  expect(WRITING_LINES.filter((line) => !stoppedLines.has(line))).toEqual([]);
});

// What a stopped script leaves behind until it is repeated, or if it never is. See "Stopped scripts" in
// docs/internals/protocol.md.

const NO_TTL = -1;
const SHARED = { mode: "shared" } as const;

/** A new waiter tries to set the TTL, adds its address, removes expired addresses and adds its entry. */
const WRITES_TO_ADDRESS = 2;
const WRITES_TO_ENTRY = 4;
/** A shared lock's first grant writes the record and adds its holder. */
const WRITES_TO_HOLDER = 2;
/** The cleanup writes the record, and the late request then writes the lock key. */
const WRITES_TO_LATE_LOCK = 2;

const ttlOf = (run: Run, auxiliary: string): Promise<number> => redis.pttl(`${auxiliary}${run.prefix}a`);

/** Stops a caller's first request, and lets neither a repeat nor a cleanup through. */
async function stopWithoutRepeat(run: Run, writes: number, options: LocksOptions): Promise<void> {
  const locks = run.locks(options);
  await run.server.stopAfter(writes);
  run.server.failsAfterStop = true;

  await failsWith("BACKEND", locks.acquire("a"));
  await locks.close();
  run.server.failsAfterStop = false;
}

async function leaveQueueWithoutTtl(run: Run): Promise<void> {
  await run.locks().request("a", () => stopWithoutRepeat(run, WRITES_TO_ADDRESS, { fair: true }));
}

test("a reader does not overtake a writer whose wait queue has no TTL", async () => {
  await using run = new Run(redis);
  await run.locks(SHARED).acquire("a");
  await stopWithoutRepeat(run, WRITES_TO_ENTRY, { fair: true });
  expect(await ttlOf(run, QUEUE_PREFIX)).toBe(NO_TTL);

  expect(await run.locks(SHARED).tryAcquire("a")).toBeFalsy();
});

test("a wait queue stays without a TTL while the lock is uncontended", async () => {
  await using run = new Run(redis);
  await leaveQueueWithoutTtl(run);

  for (const options of [{}, { fair: true }, SHARED]) await run.locks(options).request("a", () => {});

  expect(await ttlOf(run, QUEUE_PREFIX)).toBe(NO_TTL);
});

test("a wait queue gets its missing TTL when the next caller is queued", async () => {
  await using run = new Run(redis);
  await leaveQueueWithoutTtl(run);
  const holder = await run.locks().acquire("a");

  const waiting = outcome(run.locks({ fair: true }).request("a", () => {}));
  await run.untilQueued(1);
  expect(await ttlOf(run, QUEUE_PREFIX)).toBeGreaterThan(0);

  await holder.release();
  await waiting;
});

test("a set of holders stays without a TTL until the lock is next shared", async () => {
  await using run = new Run(redis);
  await stopWithoutRepeat(run, WRITES_TO_HOLDER, SHARED);

  await run.locks().request("a", () => {});
  expect(await ttlOf(run, HOLDERS_PREFIX)).toBe(NO_TTL);

  await run.locks(SHARED).request("a", () => {});
  expect(await ttlOf(run, HOLDERS_PREFIX)).toBeGreaterThan(0);
});

test("a request that is stopped after its own cleanup leaves the lock held until its TTL ends", async () => {
  await using run = new Run(redis);
  await run.server.stopAfter(WRITES_TO_LATE_LOCK);

  await arriveAfterCleanup(run);

  expect(await run.locks().tryAcquire("a")).toBeFalsy();
  expect(await redis.pttl(`${run.prefix}a`)).toBeGreaterThan(0);
});

// Stops several scripts in one history, and lets other callers in before each repeat. See "Stopped takeovers" in
// docs/internals/protocol.md.

const STEAL = { steal: true } as const;

/** Stops a `steal` after `writes`, lets `rival` acquire the lock, and stops the next takeover after its first write. */
async function stealStoppedTwice(run: Run, writes: number, rival: Locks): Promise<{ thief: Lease; victim: Lease }> {
  let victim: Lease | undefined;
  run.server.onStop = async () => {
    run.server.onStop = undefined;
    victim = await rival.acquire("a", STEAL);
    await run.server.stopAfter(1);
  };

  await run.server.stopAfter(writes);
  const thief = await run.locks().acquire("a", STEAL);
  expect(run.server.stops).toHaveLength(2);
  return { thief, victim: victim as Lease };
}

/** On a free lock, the first write is the record. */
const stealWithSpentToken = (run: Run) => stealStoppedTwice(run, 1, run.locks());

/** On a held lock, the takeover is complete after the second write. */
async function stealWithForcedOutToken(run: Run): ReturnType<typeof stealStoppedTwice> {
  await run.locks().acquire("a");
  return stealStoppedTwice(run, 2, run.locks());
}

describe.each([
  ["spent", stealWithSpentToken],
  ["forced out", stealWithForcedOutToken],
])("a stopped takeover whose token is already recorded as %s", (_, steal) => {
  test("gets a larger fencing token than its victim", async () => {
    await using run = new Run(redis);
    const { thief, victim } = await steal(run);

    expect(thief.fence).toBeGreaterThan(victim.fence);
  });

  test("makes its victim's release report the loss", async () => {
    await using run = new Run(redis);
    const { victim } = await steal(run);

    expect(await victim.release()).toBe(false);
  });
});

test.each([
  ["it releases", (_: Run, victim: Lease) => victim.release()],
  ["a second takeover comes", (run: Run) => run.locks().acquire("a", STEAL)],
])("a victim's release reports the loss if %s before a stopped takeover is repeated", async (_, meanwhile) => {
  await using run = new Run(redis);
  const victim = await run.locks().acquire("a");
  run.server.onStop = () => meanwhile(run, victim);

  await run.server.stopAfter(1);
  const thief = await run.locks().acquire("a", STEAL);

  expect(thief.fence).toBeGreaterThan(victim.fence);
  expect(await victim.release()).toBe(false);
});

const SEEDS = Array.from({ length: 60 }, (_, seed) => seed);
const CALLS_PER_HISTORY = 5;
const STOPS_PER_HISTORY = 6;

/** Random calls on one lock. A call starts when the previous one has ended, or when that one's script is stopped. */
class History {
  /** The leases in the order in which their callers got them. */
  readonly leases: Lease[] = [];
  readonly #run: Run;
  readonly #random: () => number;
  #lastReleased: Lease | undefined;

  constructor(run: Run, seed: number) {
    this.#run = run;
    this.#random = seededRandom(seed);
  }

  async play(): Promise<void> {
    const { server } = this.#run;
    const interruptions: Promise<void>[] = [];
    server.onStop = () => {
      const interruption = this.#interrupt();
      interruptions.push(interruption);
      return interruption;
    };

    await this.#planStop();
    for (let calls = 0; calls < CALLS_PER_HISTORY; calls++) await this.#call();

    // A cleanup in the background may have been stopped too.
    server.onStop = undefined;
    await Promise.all(interruptions);
    await server.stopAfter(0);
  }

  async #interrupt(): Promise<void> {
    if (this.#random() < 0.7) await this.#call();
    await this.#planStop();
  }

  async #planStop(): Promise<void> {
    const { server } = this.#run;
    if (server.stops.length < STOPS_PER_HISTORY) await server.stopAfter(this.#pick([1, 1, 1, 2, 3]));
  }

  async #call(): Promise<void> {
    const locks = this.#run.locks();
    const steal = async () => this.leases.push(await locks.acquire("a", STEAL));
    const tryOnce = async (fair: boolean) => {
      // A single attempt rejects if its script is stopped.
      const { value: lease } = await outcome(locks.tryAcquire("a", { fair }));
      if (lease) this.leases.push(lease);
    };

    await this.#pick<() => Promise<unknown>>([
      steal,
      steal,
      () => tryOnce(this.#random() < 0.5),
      () => locks.forceRelease("a"),
      () => this.#releaseLatest(),
    ])();
  }

  /** A second release would wait for the first one, which may be the call that it interrupts. */
  async #releaseLatest(): Promise<void> {
    const lease = this.leases.at(-1);
    if (lease === this.#lastReleased) return;

    this.#lastReleased = lease;
    await lease?.release();
  }

  #pick<T>(choices: T[]): T {
    return choices[Math.floor(this.#random() * choices.length)] as T;
  }
}

test.concurrent.each(SEEDS)("several stops do no harm to random history %i", async (seed) => {
  await using run = new Run(redis);
  const history = new History(run, seed);
  await history.play();

  const fences = history.leases.map(({ fence }) => fence);
  const increasingFences = [...new Set(fences)].sort((a, b) => a - b);
  expect(fences, "the fencing tokens").toEqual(increasingFences);
  for (const lease of history.leases.slice(0, -1)) expect(await lease.verify(), "an earlier lease").toBe(false);

  await history.leases.at(-1)?.release();
  await run.expectFree(fences.at(-1) ?? 0);
  await run.end();
});
