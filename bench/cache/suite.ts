import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { RedisServer } from "../../test/support/servers/redis.ts";
import { openIoredis } from "../contenders/clients.ts";
import { defined, failuresOf, interleave, series, type Task } from "../support/interleave.ts";
import { median } from "../support/statistics.ts";
import { type RunContext, type Section, type Suite, scaledRounds } from "../support/suite.ts";
import { number } from "../support/table.ts";
import { withRedis } from "../workloads/redis.ts";
import { CACHES, type Get } from "./caches.ts";

const INSTANCES = 3;
const BURST = 60;
const STALE_HITS = 100;
const HOUR = 3_600_000;
const FRESH = { keep: HOUR, stale: HOUR };

/** The number of products in a result, by its approximate size as JSON. */
const RESULT_SIZES = { "100 B": 2, "50 kB": 1000 };

/** The instances of one library, each with its own connection. They share nothing but Redis. */
interface Fleet {
  library: string;
  instances: Get[];
}

const pickInstance = ({ instances }: Fleet, index: number): Get => instances[index % INSTANCES] as Get;

async function countColdComputations(fleet: Fleet): Promise<number> {
  const name = randomUUID();
  let computations = 0;
  const load = () => sleep(200, ++computations);

  await Promise.all(Array.from({ length: BURST }, (_, index) => pickInstance(fleet, index)(name, FRESH, load)));
  return computations;
}

async function countRefusedCalls(fleet: Fleet, { quick }: RunContext): Promise<number> {
  const name = randomUUID();
  const lifetime = { keep: quick ? 1000 : 5000, stale: HOUR };
  await pickInstance(fleet, 0)(name, lifetime, async () => "old");
  await sleep(lifetime.keep + 100);

  let calls = 0;
  async function refuse(): Promise<never> {
    calls++;
    await sleep(20);
    throw new Error("HTTP 429, as the benchmark intends");
  }
  for (let index = 0; index < STALE_HITS; index++) {
    const result = await pickInstance(fleet, index)(name, lifetime, refuse);
    if (result !== "old") throw new Error(`${fleet.library} did not serve the stale result`);
    await sleep(quick ? 1 : 100);
  }
  return calls;
}

function createHitTask(fleet: Fleet, [size, length]: [string, number], hits: number): Task {
  const get = pickInstance(fleet, 0);
  const name = randomUUID();
  const load = async () => Array.from({ length }, (_, id) => ({ id, name: `Product ${id}`, price: id * 1.25 }));
  return {
    name: `${fleet.library} ${size}`,
    row: fleet.library,
    async runRound() {
      await get(name, FRESH, load);
      const before = process.cpuUsage();
      for (let hit = 0; hit < hits; hit++) await get(name, FRESH, load);
      const { user, system } = process.cpuUsage(before);
      return { cpu: (user + system) / hits };
    },
  };
}

async function compare(fleets: Fleet[], context: RunContext): Promise<Section> {
  context.progress("a cold burst and a refusing source");
  const cold = await Promise.all(fleets.map(countColdComputations));
  const refused = await Promise.all(fleets.map((fleet) => countRefusedCalls(fleet, context)));

  const sizes = Object.entries(RESULT_SIZES);
  const tasks = fleets.flatMap((fleet) => sizes.map((size) => createHitTask(fleet, size, context.quick ? 5 : 1000)));
  const results = await interleave(tasks, {
    rounds: scaledRounds(context, 15),
    warmUp: 3,
    progress: (done, total) => context.progress("hits", done / total),
  });
  const cpuOf = (task: string) => number(median(defined(series(results.get(task), "cpu"))));

  return {
    title: "A cache in Redis",
    notes: [
      `Each library has ${INSTANCES} instances. ${BURST} callers arrive together while nothing is cached.`,
      `Then ${STALE_HITS} callers find a stale result within 10 s, while the source refuses. Hits come one at a time.`,
    ],
    failures: failuresOf(results),
    head: ["contender", "cold computations", "refused calls", ...sizes.map(([size]) => `CPU µs per hit, ${size}`)],
    rows: fleets.map(({ library }, index) => [
      library,
      `${cold[index]}`,
      `${refused[index]}`,
      ...sizes.map(([size]) => cpuOf(`${library} ${size}`)),
    ]),
  };
}

async function measure(context: RunContext, redis: RedisServer): Promise<Section> {
  await using stack = new AsyncDisposableStack();
  const fleets: Fleet[] = [];
  for (const [library, open] of Object.entries(CACHES)) {
    if (!context.peers && library !== "holdfast") continue;

    const clients = await Promise.all(Array.from({ length: INSTANCES }, () => openIoredis(redis)));
    for (const { close } of clients) stack.defer(close);
    fleets.push({ library, instances: await Promise.all(clients.map(({ client }) => open(client))) });
  }
  return await compare(fleets, context);
}

export const cacheSuite: Suite = {
  name: "cache",
  summary: "how often a cache calls its source, and the CPU time of a hit",
  packages: ["ioredis", "@epic-web/cachified", "bentocache"],
  run: (context) =>
    withRedis(async function* (redis) {
      yield await measure(context, redis);
    }),
};
