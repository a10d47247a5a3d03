// Uses the largest value that each numeric option accepts. It also runs in workerd, so it cannot import Vitest.
import { atLeast, equal, ok, rejectsWithCode } from "../../../src/conformance/assert.ts";
import { DAY } from "../../../src/core/duration.ts";
import { type AcquireOptions, createLocks, type Locks, type Transport } from "../../../src/index.ts";
import type { Quorum } from "../../../src/quorum.ts";
import { respond } from "../../../src/respond.ts";
import { singleFlight } from "../../../src/single-flight.ts";

export const HUGE: number = Number.MAX_SAFE_INTEGER;

const LARGEST_RETRY = { min: DAY, max: DAY, factor: DAY, jitter: 1 };
const LONGEST_KEEP = 30 * DAY;

interface Trial {
  locks: Locks;
  name: string;
  /** Every option that does not keep a waiter from getting the lock. */
  options: AcquireOptions;
  /** The value for options that have no upper bound. */
  largest: number;
  /** Resolves once a call has begun to wait. */
  waiting: Promise<void>;
}

type Scenario = (trial: Trial) => Promise<void>;

const ON_ANY_BACKEND: Record<string, Scenario> = {
  async "a holder and a waiter"({ locks, name, options, waiting }) {
    const holder = await locks.acquire(name, options);
    await holder.extend(DAY);
    const [shown] = (await locks.query(name)).holders;
    equal(shown?.fence, holder.fence, "the fencing token");
    atLeast(shown?.remaining ?? 0, DAY / 2, "the remaining time");

    const waiter = locks.acquire(name, options);
    equal(await Promise.race([waiter, waiting]), undefined, "a second holder");
    ok(await holder.release(), "the holder lost its lock");
    atLeast((await waiter).fence, holder.fence + 1, "the next fencing token");
    await (await waiter).release();
  },

  async "minHold and retry"({ locks, name, options }) {
    await locks.request(name, { ...options, minHold: DAY }, () => {});

    atLeast((await locks.query(name)).remaining, DAY / 2, "the remaining time");
    await rejectsWithCode(
      locks.acquire(name, { ...options, retry: LARGEST_RETRY, wait: "2s" }),
      "TIMEOUT",
      "a second call",
    );
  },

  async keep({ locks, name, options }) {
    const compute = (value: string) => singleFlight(locks, name, { ...options, keep: LONGEST_KEEP }, () => value);

    await compute("first");
    equal(await compute("second"), "first", "the result");
  },

  async drain({ locks, name, options }) {
    const response = await respond(locks, name, { ...options, drain: DAY }, () => new Response("body"));

    equal(await response.text(), "body", "the body");
    equal((await locks.query(name)).held, false, "held after the response");
  },
};

const WITHOUT_A_QUORUM: Record<string, Scenario> = {
  async limit({ locks, name, options, largest }) {
    const shared = { ...options, limit: largest, fair: true };
    const permits = [await locks.acquire(name, shared), await locks.acquire(name, shared)];

    equal((await locks.query(name)).holders.length, 2, "the number of holders");
    equal(await locks.tryAcquire(name), null, "an exclusive holder");
    for (const permit of permits) ok(await permit.release(), "a holder lost its permit");
  },

  async "several names"({ locks, name, options }) {
    const rival = await locks.request([name, `${name}:2`], options, () => locks.tryAcquire(name));

    equal(rival, null, "a second holder");
  },

  async steal({ locks, name, options }) {
    const victim = await locks.acquire(name, options);

    equal(await locks.request(name, { ...options, steal: true }, () => victim.verify()), false, "the victim's lease");
  },
};

async function run(scenario: Scenario, backend: Transport | Quorum, largest: number): Promise<void> {
  const { promise: waiting, resolve: onWaiting } = Promise.withResolvers<void>();
  const locks = createLocks(backend, {
    onEvent({ type }) {
      if (type === "waiting") onWaiting();
    },
  });
  const options = { ttl: DAY, commandTimeout: DAY, wait: largest, maxAttempts: largest, maxHold: largest, renew: true };

  try {
    await scenario({ locks, name: crypto.randomUUID(), options, largest, waiting });
    await locks.close({ grace: largest });
  } finally {
    await locks.close();
  }
}

/** Runs every scenario with the largest integer and with Infinity, and resolves to a description of each failure. */
export async function failuresWithLargestOptions(backend: Transport | Quorum): Promise<string[]> {
  const scenarios = "majority" in backend ? ON_ANY_BACKEND : { ...ON_ANY_BACKEND, ...WITHOUT_A_QUORUM };
  const failures: string[] = [];

  const runs = Object.entries(scenarios).flatMap(([title, scenario]) =>
    [HUGE, Infinity].map((largest) =>
      run(scenario, backend, largest).catch((error) => failures.push(`${title}, with ${largest}: ${error.message}`)),
    ),
  );
  await Promise.all(runs);
  return failures;
}
