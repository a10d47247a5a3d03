/** Shows the reversed failover in docs/operate/replicas.md, and that a number does not have it. */
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import { expect, onTestFinished, type TestContext, test } from "vitest";
import { ioredis } from "../../../../adapters/ioredis.ts";
import { createLocks, type Locks } from "../../../../src/index.ts";
import { startFlappingDeployment } from "../../../support/failover/flapping.ts";
import { connectIoredis } from "../../../support/failover/lockers.ts";
import { startHealthyDeployment, untilInfo } from "../../../support/failover/planned.ts";
import { expectBackendError } from "../../../support/outcome.ts";
import { sendOnce } from "../../../support/redis/resp.ts";
import type { RedisServer } from "../../../support/servers/redis.ts";
import { startReplicatedPair } from "../../../support/servers/redis-replica.ts";
import { CLIENTS, KINDS } from "./clients.ts";

/** Sentinel demotes a replica that has reported itself as a primary for 8 seconds, and has not gone down in that time. */
const UNTIL_SENTINEL_DEMOTES_MS = 14_000;

/** Each setting has its own prefix, and no lock expires during the test. */
function locksOn({ url }: RedisServer, replicas: number | "all"): Locks {
  const redis = new Redis(url).on("error", () => {});
  const locks = createLocks(ioredis(redis, { replicas }), { prefix: `${replicas}:`, ttl: "10m", wait: "1m" });
  onTestFinished(() => locks.close({ grace: 0 }).finally(() => redis.disconnect()));
  return locks;
}

test('a reversed failover admits a second holder with "all", but not with the number of replicas', async () => {
  const { primary, replica, isolatedSentinel, setNetwork, stop } = await startFlappingDeployment();
  onTestFinished(stop);
  const [rivalWithAll, rivalWithNumber] = [locksOn(primary, "all"), locksOn(primary, 1)];
  await rivalWithAll.request("counts the replicas", () => {});
  const earlier = await locksOn(primary, 1).acquire("earlier");

  setNetwork("partitioned");
  await untilInfo(replica, /role:master/);

  // The network recovers for a moment, so the isolated Sentinel sees the new role, but not the reason for it.
  setNetwork("one connection");
  await expect
    .poll(() => sendOnce(isolatedSentinel.url, "SENTINEL", "REPLICAS", "it"))
    .toMatch(/role-reported\W+master/);
  setNetwork("partitioned");

  const [holder] = await Promise.all([
    locksOn(replica, "all").acquire("job"),
    expect(locksOn(replica, 1).acquire("job", { wait: "5s" })).rejects.toThrow(/of 1 required replicas/),
    sleep(UNTIL_SENTINEL_DEMOTES_MS),
  ]);

  // When the network heals, that connection is again the first to recover.
  setNetwork("one connection");
  await untilInfo(replica, /role:slave/);
  setNetwork("healthy");

  const rival = await rivalWithAll.acquire("job");
  expect({ holder: holder.held, rival: rival.held }).toEqual({ holder: true, rival: true });

  // With the number, nobody held "job" yet, and the earlier lock is intact.
  expect(await rivalWithNumber.acquire("job")).toMatchObject({ held: true });
  expect(await rivalWithNumber.tryAcquire("earlier")).toBeNull();
  await earlier.extend();
}, 240_000);

/** Shows the limit of a second failover in docs/operate/replicas.md, and the two ways to avoid it. */

const ONE_ONLINE = /state=online/;
const BOTH_ONLINE = /state=online.*state=online/s;
/** During a failover, Sentinel only asks a server for its offset if its last `INFO` is more than a second old. */
const SENTINEL_REFRESH_MS = 1100;

async function setUp({ onTestFinished }: TestContext) {
  const deployment = await startHealthyDeployment();
  onTestFinished(deployment.stop);

  async function connect(): Promise<Redis> {
    const redis = await connectIoredis(deployment.sentinelPort);
    onTestFinished(() => redis.disconnect());
    return redis;
  }

  /** A new client on the current primary. Each setting has its own prefix, and no lock expires during the test. */
  async function locksWith(replicas: number | "all"): Promise<Locks> {
    const transport = ioredis(await connect(), { replicas });
    const locks = createLocks(transport, { prefix: `${replicas}:`, ttl: "10m", wait: "1m" });
    onTestFinished(() => locks.close({ grace: 0 }));
    return locks;
  }

  /** Fails over while an application writes to the old primary, which thereby gets the highest replication offset. */
  async function failOverInUse() {
    const cache = await connect();
    const promoted = await deployment.failOver();
    await cache.set("page", "x".repeat(100_000));
    return promoted;
  }

  return { ...deployment, locksWith, failOverInUse };
}

test.concurrent('two failovers in a row admit a second holder with replicas: "all", but not with 2', async (context) => {
  const { expect } = context;
  const { firstPrimary, locksWith, failOverInUse, failOver } = await setUp(context);
  const earlier = await (await locksWith(2)).acquire("earlier");
  await (await locksWith("all")).request("counts the replicas", () => {});

  // The other replica joins the new primary well before the old primary does.
  const secondPrimary = await failOverInUse();
  const [withAll, withTwo] = await Promise.all([locksWith("all"), locksWith(2)]);
  await untilInfo(secondPrimary, ONE_ONLINE);
  const [holder] = await Promise.all([
    withAll.acquire("job"),
    expect(withTwo.acquire("job", { wait: "2s" })).rejects.toThrow(/of 2 required replicas/),
  ]);

  // Once it is demoted, the old primary waits 5 seconds for a snapshot.
  await untilInfo(firstPrimary, /role:slave/);
  await sleep(SENTINEL_REFRESH_MS);
  expect(await failOver(), "Sentinel promotes the old primary again").toBe(firstPrimary);

  const [rivalWithAll, rivalWithTwo] = await Promise.all([locksWith("all"), locksWith(2)]);
  await expect(rivalWithTwo.tryAcquire("too early")).rejects.toThrow(/of 2 required replicas/);

  const rival = await rivalWithAll.acquire("job");
  expect({ holder: holder.held, rival: rival.held }).toEqual({ holder: true, rival: true });

  // With 2, locks resume by themselves once both replicas have rejoined, and the earlier lock is intact.
  expect(await rivalWithTwo.acquire("job")).toMatchObject({ held: true });
  expect(await rivalWithTwo.tryAcquire("earlier")).toBeNull();
  await earlier.extend();
});

test.concurrent('replicas: "all" keeps a lock if the second failover waits for every replica', async (context) => {
  const { expect } = context;
  const { locksWith, failOverInUse, failOver } = await setUp(context);

  const secondPrimary = await failOverInUse();
  const promotedAt = performance.now();
  const locks = await locksWith("all");
  const holder = await locks.acquire("job");

  await untilInfo(secondPrimary, BOTH_ONLINE);
  await locks.request("counts the replicas", () => {});
  await context.annotate(`Both replicas confirmed a lock after ${Math.round(performance.now() - promotedAt)} ms`);

  const thirdPrimary = await failOver();
  await untilInfo(thirdPrimary, BOTH_ONLINE);

  const rival = await locksWith("all");
  await rival.request("another job", () => {});
  expect(await rival.tryAcquire("job")).toBeNull();
  await holder.extend();
});

test.concurrent.for(KINDS)("%s keeps waiting while the primary stalls for 8 seconds", async (kind, context) => {
  const { primary, stop } = await startReplicatedPair();
  const client = await CLIENTS[kind](primary.url);
  const locks = createLocks(client.adapter(), { wait: "1m" });
  context.onTestFinished(async () => {
    await locks.close({ grace: 0 });
    await client.close();
    await stop();
  });
  await locks.request("warm-up", () => {});
  await sendOnce(primary.url, "CLIENT", "PAUSE", "8000");
  const delays = [0, 500, 1000, 1500];
  const calls = delays.map((delay) => sleep(delay).then(() => locks.request(`${delay}`, () => delay)));
  context.expect(await Promise.all(calls)).toEqual(delays);
});

test.concurrent.for(KINDS)("%s reports a primary that stalls while the connection opens", async (kind, context) => {
  const { primary, stop } = await startReplicatedPair();
  const client = await CLIENTS[kind](primary.url);
  const locks = createLocks(client.adapter(), { commandTimeout: "30s" });
  context.onTestFinished(async () => {
    await primary.kill("SIGCONT");
    await locks.close({ grace: 0 });
    await client.close();
    await stop();
  });

  await primary.kill("SIGSTOP");

  await expectBackendError(locks.tryAcquire("x"), /no response within 5000 ms/, /Redis is running/);
});
