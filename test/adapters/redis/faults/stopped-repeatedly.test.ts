// Stops several scripts in one history, and lets other callers in before each repeat. See "Stopped takeovers" in
// docs/internals/protocol.md.
import { Redis } from "ioredis";
import { afterAll, describe, expect, inject, test } from "vitest";
import type { Lease, Locks } from "../../../../src/index.ts";
import { outcome } from "../../../support/outcome.ts";
import { seededRandom } from "../../../support/random/random.ts";
import { Run } from "./stopped-run.ts";

const redis = new Redis(inject("redisUrl"));
afterAll(() => redis.disconnect());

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
