// Prints the keys that this version writes to Redis, for test/protocol/compat/released/redis-N.json.

import { Redis } from "ioredis";
import { ioredis } from "../../../adapters/ioredis.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { storeSampleLocks } from "../../support/stores/record.ts";
import { storeAdditions } from "../../support/stores/record-additions.ts";
import { withStoppedClock } from "./stopped-clock.ts";

/** The scripts' clock stays at this time, so that a test can read the permits and queue entries before they expire. */
const time = Date.UTC(2030, 0);

const server = await startRedis();
const redis = new Redis(server.url);
const { locks, held, release } = await storeSampleLocks(withStoppedClock(ioredis(redis), time));
const additions = await storeAdditions(locks);

const strings: Record<string, unknown> = {};
const sortedSets: Record<string, unknown> = {};
for (const key of (await redis.keys("*")).toSorted()) {
  if ((await redis.type(key)) === "string") strings[key] = await redis.get(key);
  else sortedSets[key] = await readScores(key);
}

console.log(
  JSON.stringify({ time, strings, sortedSets, leases: { held: held.handOver() }, release, additions }, null, 2),
);
await locks.close();
redis.disconnect();
await server.stop();

async function readScores(key: string): Promise<Record<string, unknown>> {
  const scores: Record<string, unknown> = {};
  for (const member of await redis.zrange(key, "0", "-1")) scores[member] = await redis.zscore(key, member);
  return scores;
}
