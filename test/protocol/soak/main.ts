// Usage: node test/protocol/soak/main.ts SECONDS
// Runs a hundred callers over three clients whose connections drop at random. Any resource that keeps growing, in this
// process or in Redis, is a leak.
import { setTimeout as sleep } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { createLocks, isLockError, type Locks } from "../../../src/index.ts";
import { RECEIPT_TTL } from "../../../src/protocol/formats.ts";
import { startTcpProxy } from "../../support/network/tcp-proxy.ts";
import { seededRandom } from "../../support/random/random.ts";
import { CLIENTS, REST_CLIENTS } from "../../support/redis/clients.ts";
import { type RespClient, respClient } from "../../support/redis/resp.ts";
import { tcpClient } from "../../support/redis/tcp-clients.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { until } from "../../support/until.ts";
import { type RestServer, startRestServer } from "../../support/upstash/server.ts";

const WAITERS = 100;
const LOCKS = 12;
/** What PTTL returns for a key without a TTL. */
const NO_EXPIRY = -1;

/** The growth that is tolerated as noise: a fraction of the earlier value plus a fixed amount. */
const NOISE = {
  "heap after collection": { share: 0.05, fixed: 1e6 },
  "timers and sockets": { share: 0.1, fixed: WAITERS / 10 },
  "keys in Redis": { share: 0, fixed: LOCKS },
};

const median = (values: number[]): number => [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0;

/** Makes one random call, so that waits and leases end in many different ways. */
async function once(locks: Locks, random: () => number): Promise<void> {
  const name = `soak ${Math.floor(random() * LOCKS)}`;
  const dice = random();
  const hold = () => sleep(random() * 10);
  if (dice < 0.1) {
    await using _lease = await locks.acquire(name, { signal: AbortSignal.timeout(Math.ceil(random() * 2000)) });
    await hold();
  } else if (dice < 0.2) {
    const lease = await locks.acquire(name, { wait: 1000, renew: true });
    lease.signal.addEventListener("abort", () => {});
    await hold();
    await lease.release();
  } else {
    await locks.request(name, hold);
  }
}

async function use(redis: RespClient, rest: RestServer): Promise<Record<keyof typeof NOISE, number>> {
  // The REST server logs requests for other tests, which would look like a leak here.
  rest.requests.length = 0;
  setFlagsFromString("--expose-gc");
  runInNewContext("gc")();
  return {
    "heap after collection": process.memoryUsage().heapUsed,
    "timers and sockets": process.getActiveResourcesInfo().length,
    "keys in Redis": await countKeys(redis),
  };
}

/** Leaves out the receipts that will expire, because their number follows the rate of releases. */
async function countKeys(redis: RespClient): Promise<number> {
  const keys = ((await redis.send("KEYS", "*")) as Buffer[]).map(String);
  const receipts = keys.filter((key) => key.includes("#"));
  const ttls = (await redis.sendAll(receipts.map((key) => ["PTTL", key]))).map(Number);
  return keys.length - ttls.filter((ttl) => ttl !== NO_EXPIRY && ttl <= RECEIPT_TTL).length;
}

/** Lists the lock keys, which must not outlive their callers. */
async function locksLeft(redis: RespClient): Promise<string[]> {
  return ((await redis.send("KEYS", "*")) as Buffer[]).map(String).filter((key) => key.startsWith("lock:"));
}

/** Returns true if nothing leaked and there were no unexpected errors. */
async function soak(seconds: number): Promise<boolean> {
  const random = seededRandom(1);
  const server = await startRedis();
  const redis = respClient(server.url);
  const rest = await startRestServer({ redisUrl: server.url });
  const proxies = [await startTcpProxy(server.port), await startTcpProxy(server.port)] as const;
  const clients = [
    await CLIENTS["ioredis 6"](proxies[0].url),
    await tcpClient("node-redis", proxies[1].url),
    { transport: await REST_CLIENTS.REST(rest), close() {} },
  ];
  const options = { ttl: "5s", wait: "15s", commandTimeout: "1s" } as const;
  const all = clients.map(({ transport }) => createLocks(transport, options));
  const now = () => performance.now();
  const end = now() + seconds * 1000;
  const faults: string[] = [];
  let served = 0;

  async function wait(locks: Locks): Promise<void> {
    while (now() < end) {
      await once(locks, random).then(
        () => served++,
        (error: Error) => {
          if (!isLockError(error) && error.name !== "TimeoutError") faults.push(String(error.stack));
        },
      );
      await sleep(random() * 50);
    }
  }

  const waits = Array.from({ length: WAITERS }, (_, index) => wait(all[index % all.length] as Locks));
  const samples: Awaited<ReturnType<typeof use>>[] = [];
  while (now() < end) {
    // Exercise cleanups, reconnects and script reloads too.
    if (random() < 0.3) await redis.send("SCRIPT", "FLUSH");
    else proxies[random() < 0.5 ? 0 : 1].cut();
    await sleep(Math.max(500, (seconds * 1000) / 120));
    samples.push(await use(redis, rest));
  }
  await Promise.all(waits);
  for (const locks of all) await locks.close();
  // A lock that was abandoned while its connection was down remains until its TTL expires.
  const clean = async () => (await locksLeft(redis)).length === 0;
  await until(clean, "keys were left", 20_000).catch((error) => faults.push(error.message));
  for (const { close } of clients) close();
  redis.close();
  await Promise.all([rest.close(), ...proxies.map((proxy) => proxy.close())]);
  await server.stop();

  for (const [what, { share, fixed }] of Object.entries(NOISE)) {
    // Skip the warm-up and compare the medians of the two halves, so that a single peak cannot fail the test.
    const values = samples.map((sample) => sample[what as keyof typeof NOISE]).slice(samples.length / 4);
    const [before, after] = [median(values.slice(0, values.length / 2)), median(values.slice(values.length / 2))];
    const grew = after > before * (1 + share) + fixed;
    if (grew) faults.push(`${what} grew`);
    console.log(`${grew ? "FAIL" : "ok  "} ${what}: ${before}, then ${after}`);
  }
  console.log([...faults, `${served} served, ${samples.length} samples, ${faults.length} faults`].join("\n"));
  return faults.length === 0;
}

process.exitCode = (await soak(Number(process.argv[2] ?? 120))) ? 0 : 1;
