import { setTimeout as sleep } from "node:timers/promises";
import type { TcpProxy } from "../../test/support/network/tcp-proxy.ts";
import { replyText, respClient } from "../../test/support/redis/resp.ts";
import { startRedis } from "../../test/support/servers/redis.ts";
import { startReplicatedPair, untilReplicating } from "../../test/support/servers/redis-replica.ts";

/** The jobs of a round end at random times within this many milliseconds. */
export const RELEASE_PERIOD = 250;

const RESETS_PER_ROUND = 5;
const CACHE_ENTRIES = 5000;
const CACHE_BATCH = 100;

/** The Redis of one round, and what happens to it. */
interface Stage {
  port: number;
  /** Runs when half of the jobs have their locks. */
  halfway?(): Promise<void>;
  /** Runs when all jobs have their locks. `endpoint` is the address at which everyone reaches Redis. */
  beforeRivals?(endpoint: TcpProxy): Promise<void>;
  /** `links` carry the clients' connections, over TCP and HTTP. */
  duringReleases?(links: TcpProxy[]): Promise<void>;
}

export interface Scenario {
  title: string;
  note: string;
  rounds: number;
  start(stack: AsyncDisposableStack): Promise<Stage>;
}

/** Fills a cache, limits the memory to its size, and writes enough further entries to evict about half of all keys. */
async function overfillCache(url: string): Promise<void> {
  const redis = respClient(url);
  const createEntry = () => ["SET", crypto.randomUUID(), "x".repeat(1000), "EX", "3600"];
  async function writeEntries(count: number): Promise<void> {
    for (let written = 0; written < count; written += CACHE_BATCH) {
      await redis.sendAll(Array.from({ length: CACHE_BATCH }, createEntry));
    }
  }

  try {
    await writeEntries(CACHE_ENTRIES);
    const [, usedMemory = ""] = /used_memory:(\d+)/.exec(replyText(await redis.send("INFO", "memory"))) ?? [];
    replyText(await redis.send("CONFIG", "SET", "maxmemory", usedMemory));
    await writeEntries(CACHE_ENTRIES * Math.LN2);
    // A lock that refuses its rival must still be there for its release, or a true report would count as false.
    replyText(await redis.send("CONFIG", "SET", "maxmemory", "0"));
  } finally {
    redis.close();
  }
}

async function resetAtRandom(links: TcpProxy[]): Promise<void> {
  for (const link of links) link.delay(2);
  for (let resets = 0; resets < RESETS_PER_ROUND; resets++) {
    // A fixed interval could coincide with a client's delay before it retries.
    await sleep((2 * Math.random() * RELEASE_PERIOD) / RESETS_PER_ROUND);
    for (const link of links) link.reset();
  }
}

async function startEvictingRedis(stack: AsyncDisposableStack): Promise<Stage> {
  const { port, url, stop } = await startRedis({ args: ["--maxmemory-policy", "volatile-random"] });
  stack.defer(stop);
  return { port, beforeRivals: () => overfillCache(url) };
}

export const SCENARIOS: Scenario[] = [
  {
    title: "Lost locks under eviction",
    note: "A cache outgrows maxmemory, and volatile-random evicts about half of the keys.",
    rounds: 20,
    start: startEvictingRedis,
  },
  {
    title: "Lost locks while connections reset",
    note: `After such an eviction, every connection is reset ${RESETS_PER_ROUND} times at random as the jobs end.`,
    rounds: 20,
    async start(stack) {
      return { ...(await startEvictingRedis(stack)), duringReleases: resetAtRandom };
    },
  },
  {
    title: "Lost locks in failovers",
    note: "Replication stalls after half of the acquisitions. The primary is then killed, and its replica promoted.",
    rounds: 20,
    async start(stack) {
      const { primary, replica, link, failOver, stop } = await startReplicatedPair();
      stack.defer(stop);
      return {
        port: primary.port,
        async halfway() {
          await untilReplicating(primary);
          link.blackhole(true);
        },
        async beforeRivals(endpoint) {
          await failOver();
          endpoint.retarget(replica.port);
        },
      };
    },
  },
  {
    title: "False reports while connections reset",
    note: `No lock is lost, but every connection is reset ${RESETS_PER_ROUND} times at random as the jobs end.`,
    rounds: 40,
    async start(stack) {
      const { port, stop } = await startRedis();
      stack.defer(stop);
      return { port, duringReleases: resetAtRandom };
    },
  },
];
