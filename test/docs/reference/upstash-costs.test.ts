import { afterAll, beforeAll, expect, test } from "vitest";
import { durableObject } from "../../../adapters/durable-object.ts";
import { memory } from "../../../adapters/memory.ts";
import { upstash } from "../../../adapters/upstash.ts";
import { runScheduled } from "../../../src/cron.ts";
import {
  createLocks,
  type Locks,
  type LocksOptions,
  type LockTimeoutError,
  type Transport,
} from "../../../src/index.ts";
import { type Quorum, quorum } from "../../../src/quorum.ts";
import { cached, type SingleFlightOptions, singleFlight } from "../../../src/single-flight.ts";
import { virtualClock } from "../../../src/testing/virtual-clock.ts";
import { expectRows } from "../../support/docs/tables.ts";
import { outcome } from "../../support/outcome.ts";
import { type RedisServer, startRedis } from "../../support/servers/redis.ts";
import { type RestServer, startRestServer } from "../../support/upstash/server.ts";

const PAGE = "docs/reference/costs.md";
const DETAILS = "docs/internals/benchmarks.md";

let redis: RedisServer;
let server: RestServer;
beforeAll(async () => {
  redis = await startRedis();
  server = await startRestServer({ redisUrl: redis.url });
});
afterAll(async () => {
  await server?.close();
  await redis?.stop();
});

interface Cost {
  requests: number;
  /** The number of commands that Upstash would bill. */
  commands: number;
}
type Work = (locks: Locks) => Promise<unknown>;

/** Counts what is sent until the work and its cleanups have finished. */
async function cost(transport: Transport | Quorum, options: LocksOptions, work: Work): Promise<Cost> {
  // These prevent retries and renewals on a busy machine. A longer TTL would cost another command.
  const locks = createLocks(transport, { commandTimeout: "1m", renew: false, ...options });
  const before = server.requests.length;
  const { billed } = await server.countBilled(async () => {
    await work(locks);
    await locks.close();
  });
  return { requests: server.requests.length - before, commands: billed };
}

const done = () => "done";

const listOf = (name: string, length: number) => Array.from({ length }, (_, index) => `${name}:${10 + index}`);

/** Sets up one scenario and measures its cost. */
type Way = (transport: Transport, name: string) => Promise<Cost>;
const counted =
  (work: (locks: Locks, name: string) => Promise<unknown>, options: LocksOptions = {}, before?: typeof work): Way =>
  async (transport, name) => {
    if (before) await before(createLocks(transport, { ttl: "1h" }), name);
    return cost(transport, options, (locks) => work(locks, name));
  };
const held = (locks: Locks, name: string) => locks.acquire(name, { owner: "other" });

/** Resolves once the call's background work has ended too. */
async function readCache(locks: Locks, name: string, keep = "1m"): Promise<void> {
  const background: Promise<unknown>[] = [];
  const waitUntil = (promise: Promise<unknown>) => void background.push(promise);
  await cached(locks, name, { keep, stale: "1h", ttl: "30s", maxOutage: "1m", waitUntil }, done);
  await Promise.all(background);
}

/** Measures the nth poll of a wait for a held lock, excluding the cleanup after the wait. */
const poll =
  (
    nth: number,
    options: LocksOptions = {},
    call = (locks: Locks, name: string): Promise<unknown> => locks.acquire(name),
  ): Way =>
  async (transport, name) => {
    async function first(polls: number): Promise<Cost> {
      const busy = `${name}, ${polls}`;
      const holders = createLocks(transport, { ttl: "1h", ...options });
      for (let permits = options.limit ?? 1; permits > 0; permits--) await held(holders, busy);
      let sent = 0;
      const refused = Object.assign(new Error("the wait is over"), { definitive: true });
      const noMore: Transport = {
        set: transport.set,
        eval: async (...args) => (++sent > polls ? Promise.reject(refused) : transport.eval(...args)),
      };
      const wait = { ...options, maxAttempts: polls, retry: { min: 5, max: 5 } };
      return cost(noMore, wait, (locks) => outcome(call(locks, busy)));
    }
    const [all, before] = [await first(nth), nth > 1 ? await first(nth - 1) : { requests: 0, commands: 0 }];
    return { requests: all.requests - before.requests, commands: all.commands - before.commands };
  };

/** Measures a cycle on a quorum of three stores, simulated by three key prefixes on one server. */
const overQuorum =
  (options: LocksOptions, untilGranted: number) =>
  async (name: string): Promise<Cost> => {
    let answered = 0;
    const stores = ["a", "b", "c"].map((store): Transport => {
      // Each has its own adapter, or their commands would share a request.
      const transport = upstash({ url: server.url, token: server.token });
      const own = (key: string) => `${store}:${key}`;
      return {
        set: (key, ...rest) => transport.set(own(key), ...rest),
        eval: (script, keys, args) => transport.eval(script, keys.map(own), args).finally(() => answered++),
      };
    });
    // If the work finished before all stores had responded, the cycle would cost an extra request.
    const work = () => expect.poll(() => answered, { message: "not all have answered" }).toBe(untilGranted);
    return cost(quorum(stores, { maxTtl: 0, timeout: "1m" }), options, (locks) => locks.request(name, work));
  };

const BEGAN = Math.floor(Date.now() / 1000) * 1000;
const minutesAgo = (minutes: number) => new Date(BEGAN - minutes * 60_000);

/** A pub/sub stub that never delivers a message. */
const SILENT = { listen: async () => () => {} };

/** The calls whose costs the manual lists. */
const WAYS: Record<string, Way> = {
  "`request`, or `acquire` and `release`": counted((locks, name) => locks.request(name, done)),
  "`request` with `fence: false`": counted((locks, name) => locks.request(name, done), { fence: false }),
  "`request` with a `ttl` above 30 seconds": counted((locks, name) => locks.request(name, done), { ttl: "1m" }),
  "`request` with `wait: 0` or `skipIfHeld`": async (transport, name) => {
    const withoutWait = await counted((locks) => locks.request(name, { wait: 0 }, done))(transport, name);
    const skipping = await counted((locks) => locks.request(name, { skipIfHeld: true }, done))(transport, name);
    expect(skipping).toEqual(withoutWait);
    return skipping;
  },
  "`request` with `skipIfHeld` and `minHold`": counted(
    (locks, name) => locks.request(name, { skipIfHeld: true }, done),
    {
      minHold: "1m",
    },
  ),
  "`tryAcquire` or `skipIfHeld` on a held lock": counted((locks, name) => locks.tryAcquire(name), {}, held),
  "`tryAcquire` on a held lock, with `fence: false`": counted(
    (locks, name) => locks.tryAcquire(name),
    { fence: false },
    held,
  ),
  "First failed poll": poll(1),
  "Each later poll": poll(2),
  "Renewal or `extend`": async (transport, name) => {
    const lease = await createLocks(transport).acquire(name);
    return cost(transport, {}, () => lease.extend());
  },
  "`verify`": async (transport, name) => {
    const lease = await createLocks(transport).acquire(name);
    return cost(transport, {}, () => lease.verify());
  },
  "`query` on a held lock": counted((locks, name) => locks.query(name), {}, held),
  "`query` on a free lock": counted((locks, name) => locks.query(name)),
  "`forceRelease` on a held lock": counted((locks, name) => locks.forceRelease(name), {}, held),
  "`forceRelease` on a free lock": counted((locks, name) => locks.forceRelease(name)),
  "`singleFlight` that computes": counted((locks, name) => singleFlight(locks, name, { keep: "1m" }, done)),
  "`singleFlight` that finds a result": counted(
    (locks, name) => singleFlight(locks, name, { keep: "1m" }, done),
    {},
    (locks, name) => singleFlight(locks, name, { keep: "1m" }, done),
  ),
  "`cached` that computes": counted(readCache),
  "`cached` that finds a fresh result": counted(readCache, {}, readCache),
  "`cached` that finds a stale result": counted(
    (locks, name) => readCache(locks, name, "0ms"),
    {},
    (locks, name) => Promise.all([readCache(locks, name), held(locks, `${name}#cooldown`)]),
  ),
  "`runScheduled` that runs its job": counted(
    (locks, name) => runScheduled(locks, name, { at: minutesAgo(1) }, done),
    {},
    (locks, name) => runScheduled(locks, name, { at: minutesAgo(2) }, done),
  ),
  "`runScheduled` that finds its run, or `lastRun`": counted(
    (locks, name) => runScheduled(locks, name, { at: minutesAgo(1) }, done),
    {},
    (locks, name) => runScheduled(locks, name, { at: minutesAgo(1) }, done),
  ),
  "Each later poll of `singleFlight`": poll(2, {}, (locks, name) => singleFlight(locks, name, { keep: "1m" }, done)),
  "`request` with `fair: true`": counted((locks, name) => locks.request(name, done), {
    fair: true,
  }),
  "`tryAcquire` on a held lock, with `fair: true`": counted(
    (locks, name) => locks.tryAcquire(name),
    { fair: true },
    held,
  ),
  "Poll from the front of the wait queue": poll(4, { fair: true }),
  "`request` with pub/sub": (transport, name) =>
    counted((locks) => locks.request(name, done))({ ...transport, wakeups: SILENT }, name),
  "`request` with pub/sub and `fence: false`": (transport, name) =>
    counted((locks) => locks.request(name, done), { fence: false })({ ...transport, wakeups: SILENT }, name),
  "`singleFlight` that computes, with pub/sub": (transport, name) =>
    counted((locks) => singleFlight(locks, name, { keep: "1m" }, done))({ ...transport, wakeups: SILENT }, name),
  '`request` with `limit` or `mode: "shared"`': counted((locks, name) => locks.request(name, { limit: 2 }, done)),
  "`request` with a `weight` above 1": counted((locks, name) => locks.request(name, { limit: 5, weight: 3 }, done)),
  "Renewal of a shared lock": async (transport, name) => {
    const lease = await createLocks(transport).acquire(name, { limit: 2 });
    return cost(transport, {}, () => lease.extend());
  },
  "Attempt on a full semaphore, or a poll in the first second": counted(
    (locks, name) => locks.tryAcquire(name, { limit: 2 }),
    {},
    (locks, name) => Promise.all([1, 2].map(() => locks.acquire(name, { limit: 2 }))),
  ),
  "Each later poll of a full semaphore, from the front of the wait queue": poll(4, { limit: 2, fair: true }),
  "`request` for 2 names": counted((locks, name) => locks.request(listOf(name, 2), done)),
  "`request` for 24 names": counted((locks, name) => locks.request(listOf(name, 24), done)),
  "`tryAcquire` for 24 names, of which the last is held": counted(
    (locks, name) => locks.tryAcquire(listOf(name, 24)),
    {},
    (locks, name) => held(locks, `${name}:33`),
  ),
};

const count = (number: number) => number.toLocaleString("en-US");

/** The calls that the users' page lists. The others are in the details. */
const COMMON_CALLS = [
  "`request` for 2 names",
  "`request` for 24 names",
  "`request`, or `acquire` and `release`",
  "`request` with `fence: false`",
  "`request` with a `ttl` above 30 seconds",
  "`request` with `wait: 0` or `skipIfHeld`",
  "`request` with `skipIfHeld` and `minHold`",
  "`request` with `fair: true`",
  '`request` with `limit` or `mode: "shared"`',
  "`tryAcquire` or `skipIfHeld` on a held lock",
  "Each later poll",
  "Renewal or `extend`",
  "`cached` that computes",
  "`cached` that finds a fresh result",
  "`cached` that finds a stale result",
  "`runScheduled` that runs its job",
  "`runScheduled` that finds its run, or `lastRun`",
];

test("a list of names costs the same with fence: false", async () => {
  const rest = upstash({ url: server.url, token: server.token });
  const lockList = (fence: boolean) => counted((locks, name) => locks.request(listOf(name, 2), { fence }, done));

  expect(await lockList(false)(rest, "unfenced list")).toEqual(await lockList(true)(rest, "fenced list"));
});

test("each method costs what the manual says", { timeout: 120_000 }, async () => {
  const rest = upstash({ url: server.url, token: server.token });
  const [common, others]: [string[][], string[][]] = [[], []];
  const commands: Record<string, number> = {};
  for (const [what, way] of Object.entries(WAYS)) {
    const { requests, commands: billed } = await way(rest, what);
    const rows = COMMON_CALLS.includes(what) ? common : others;
    rows.push([what, requests, billed].map(String));
    commands[what] = billed;
  }
  expectRows(PAGE, common);
  expectRows(DETAILS, others);

  const [minutes, renewals] = [30 * 24 * 60, 30 * 24 * 360];
  const each = (what: string) => commands[what] ?? Number.NaN;
  // It reads the old history, finds the lock held and its TTL, and reads the new history.
  const simultaneousCall =
    2 * each("`runScheduled` that finds its run, or `lastRun`") + each("Each later poll of `singleFlight`") + 1;
  const month: [string, number][] = [
    ["One lock per minute", minutes * each("`request`, or `acquire` and `release`")],
    ["One lock per second", minutes * 60 * each("`request`, or `acquire` and `release`")],
    ["One lock per second, with `fence: false`", minutes * 60 * each("`request` with `fence: false`")],
    [
      "A cron job every minute on 10 instances",
      minutes * (each("`runScheduled` that runs its job") + 9 * simultaneousCall),
    ],
    ["One lock held continuously, with the default TTL", renewals * each("Renewal or `extend`")],
    [
      'One `cached` call per second, with `keep: "1m"`',
      minutes * (each("`cached` that computes") + 59 * each("`cached` that finds a fresh result")),
    ],
  ];
  const dollars = (all: number) => `$${((all * 0.2) / 100_000).toFixed(2)}`;
  expectRows(
    PAGE,
    month.map(([what, all]) => [what, count(all), dollars(all)]),
  );

  const compared = (cycle: string) => [
    cycle,
    ...[cycle, "Each later poll", "Renewal or `extend`"].map(each).map(count),
  ];
  expectRows(DETAILS, ["`request` with `fence: false`", "`request`, or `acquire` and `release`"].map(compared));
});

test("a lock on a quorum of three takes three rounds, or two without a fencing token", async () => {
  // A store whose counter happens to be ahead of the majority's needs one write fewer.
  expect(await overQuorum({}, 6)("fenced")).toEqual({ requests: 9, commands: expect.toBeOneOf([46, 47]) });
  expect(await overQuorum({ fence: false }, 3)("unfenced")).toEqual({ requests: 6, commands: 18 });
});

/** The request counts of waits that time out, one per seed. `hears` selects pub/sub instead of polling. */
async function requests(hears: boolean, options: LocksOptions, seeds: number): Promise<number[]> {
  const sent: number[] = [];
  for (let seed = 1; seed <= seeds; seed++) {
    const clock = virtualClock(seed);
    const backend = memory({ clock, wakeups: hears });
    const locks = createLocks(backend, { clock, ...options });
    await createLocks(backend, { clock }).acquire("busy", { ttl: "1h" });
    const { error } = await clock.runUntilSettled(outcome(locks.acquire("busy")));
    sent.push((error as LockTimeoutError).attempts);
  }
  return sent;
}
/** Rounded to two significant digits, so that the result does not depend on the random numbers. */
const mean = (numbers: number[]) =>
  Number(Math.round(numbers.reduce((sum, each) => sum + each) / numbers.length).toPrecision(2));

test("waits send as many requests as the manual says", async () => {
  const ways: [string, LocksOptions, number][] = [
    ["10 seconds (the default)", {}, 100],
    ["10 seconds, `retry: { min: 2000 }`", { retry: { min: 2000 } }, 100],
    ["10 minutes", { wait: "10m" }, 10],
    ["10 minutes, `retry: { min: 5000, max: 30000 }`", { wait: "10m", retry: { min: 5000, max: 30_000 } }, 100],
  ];
  const rows: string[][] = [];
  for (const [wait, options, seeds] of ways) {
    const sent = await requests(false, options, seeds);
    rows.push([wait, ...[sent, await requests(true, options, 5)].map((each) => count(mean(each)))]);
  }
  expectRows(DETAILS, rows);
});

type Keep = SingleFlightOptions<void, void>["keep"];

/**
 * Counts the requests of a caller that waits for a whole computation, including its subscription. Without `hears`, the
 * caller polls.
 */
async function flightRequests(takes: number, keep: Keep, seed: number, hears?: { interval?: number }): Promise<number> {
  const clock = virtualClock(seed);
  const store = memory({ clock });
  let sent = 0;
  const counting =
    <Args extends unknown[], Result>(send: (...args: Args) => Result) =>
    (...args: Args) => {
      sent++;
      return send(...args);
    };
  const wakeups = hears && store.wakeups && { ...store.wakeups, ...hears, listen: counting(store.wakeups.listen) };
  const fly = (transport: Transport) =>
    singleFlight(
      createLocks(transport, { clock }),
      "flight",
      { keep, wait: "10m" },
      () => new Promise<void>((resolve) => clock.timer(takes, resolve)),
    );
  const computing = fly(store);
  await clock.advance(1);
  await clock.runUntilSettled(Promise.all([computing, fly({ set: store.set, eval: counting(store.eval), wakeups })]));
  return sent;
}

test("a singleFlight waiter sends as many commands as docs/internals/benchmarks.md says", async () => {
  const interval = durableObject({ idFromName: () => ({}) } as never).wakeups?.interval;
  const ways: [string, number, Keep][] = [
    ["0.3 s", 300, "50m"],
    ["3 s", 3000, "50m"],
    ["1 minute", 60_000, "50m"],
    ["1 minute, `keep` is a function", 60_000, () => "50m"],
  ];
  const rows: string[][] = [];
  for (const [what, takes, keep] of ways) {
    const row = [what];
    for (const hears of [undefined, {}, { interval }]) {
      const sent: number[] = [];
      for (let seed = 1; seed <= (hears ? 5 : 50); seed++) sent.push(await flightRequests(takes, keep, seed, hears));
      row.push(count(mean(sent)));
    }
    rows.push(row);
  }
  expectRows(DETAILS, rows);
});
