/**
 * A process of one version, run by versions.test.ts: its callers for each contested lock. They all go on until each caller of
 * the versions with a line has had its turns, so that no lock is left to whoever is there alone. Callers of 1e1ffc4 take their
 * own turns only: they know no line, and may keep the lock among themselves.
 */
import { Redis } from "ioredis";
import { type Caller, CONTESTED, TURNS, VERSIONS, type Version } from "./versions.ts";

const [version = "", redisUrl = "", restUrl = "", token = "", prefix = ""] = process.argv.slice(2);
const { createLocks, ioredis, upstash } = VERSIONS[version] as Version;
/** How much a holder that is alone adds to the number of those inside: more than all who share. */
const ALONE = 1000;

const redis = new Redis(redisUrl);
const witness = new Redis(redisUrl);
const over = {
  TCP: createLocks(ioredis(redis), { prefix }),
  REST: createLocks(upstash({ url: restUrl, token, allowHttp: true }), { prefix }),
};
const isFirst = version === "1e1ffc4";

async function compete(name: string, { over: way, options }: Caller, callers: number): Promise<void> {
  const { limit: asked = 1, mode, ...others } = options;
  // The first version cannot share: it wants the lock alone.
  const limit = isFirst ? 1 : mode === "shared" ? ALONE - 1 : asked;
  const sharing = limit === 1 ? {} : mode ? { mode } : { limit };
  const weight = limit === 1 ? ALONE : 1;
  const finished = `${prefix}finished:${name}`;
  const goesOn = async () => Number(await witness.get(finished)) < callers * (Object.keys(VERSIONS).length - 1);
  for (let turn = 1; turn <= TURNS || (!isFirst && (await goesOn())); turn++) {
    await over[way].request(name, { wait: "10m", ...others, ...sharing }, async (lease) => {
      const inside = await witness.incrby(`${prefix}inside:${name}`, weight);
      const isAllowed = limit === 1 ? inside === ALONE : inside <= limit;
      const fence = options.fence !== false && lease.fence;
      await witness.rpush(`${prefix}turns:${name}`, JSON.stringify({ version, way, inside, isAllowed, fence }));
      await new Promise((resolve) => setTimeout(resolve, 5));
      await witness.decrby(`${prefix}inside:${name}`, weight);
    });
    if (turn === TURNS && !isFirst) await witness.incr(finished);
  }
}

await Promise.all(
  Object.entries(CONTESTED).flatMap(([name, callers]) => callers.map((each) => compete(name, each, callers.length))),
);
await Promise.all([over.TCP.close(), over.REST.close()]);
for (const client of [redis, witness]) client.disconnect();
