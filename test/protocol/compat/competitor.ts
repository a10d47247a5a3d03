/**
 * A process of one version, started by versions.test.ts, that runs the callers for each contested lock. Callers keep
 * going until every caller has had its turns, so that the lock stays contended.
 */
import { Redis } from "ioredis";
import { type Caller, CONTESTED, TURNS, VERSIONS, type Version } from "./versions.ts";

const [version = "", redisUrl = "", restUrl = "", token = "", prefix = ""] = process.argv.slice(2);
const { createLocks, ioredis, upstash } = VERSIONS[version] as Version;
/** What an exclusive holder adds to the holder counter: more than all shared holders combined. */
const ALONE = 1000;

const redis = new Redis(redisUrl);
const witness = new Redis(redisUrl);
const over = {
  TCP: createLocks(ioredis(redis), { prefix }),
  REST: createLocks(upstash({ url: restUrl, token, allowHttp: true }), { prefix }),
};

async function compete(name: string, { over: way, options }: Caller, callers: number): Promise<void> {
  const limit = options.mode === "shared" ? ALONE - 1 : (options.limit ?? 1);
  const weight = limit === 1 ? ALONE : 1;
  const finished = `${prefix}finished:${name}`;
  const goesOn = async () => Number(await witness.get(finished)) < callers * Object.keys(VERSIONS).length;
  for (let turn = 1; turn <= TURNS || (await goesOn()); turn++) {
    await over[way].request(name, { wait: "10m", ...options }, async (lease) => {
      const inside = await witness.incrby(`${prefix}inside:${name}`, weight);
      const isAllowed = limit === 1 ? inside === ALONE : inside <= limit;
      const fence = options.fence !== false && lease.fence;
      await witness.rpush(`${prefix}turns:${name}`, JSON.stringify({ version, way, inside, isAllowed, fence }));
      await new Promise((resolve) => setTimeout(resolve, 5));
      await witness.decrby(`${prefix}inside:${name}`, weight);
    });
    if (turn === TURNS) await witness.incr(finished);
  }
}

await Promise.all(
  Object.entries(CONTESTED).flatMap(([name, callers]) => callers.map((each) => compete(name, each, callers.length))),
);
await Promise.all([over.TCP.close(), over.REST.close()]);
for (const client of [redis, witness]) client.disconnect();
