/** Shows the limit of a second failover in docs/operate/replicas.md, and the two ways to avoid it. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Redis } from "ioredis";
import { type TestContext, test } from "vitest";
import { ioredis } from "../../../../adapters/ioredis.ts";
import { createLocks, type Locks } from "../../../../src/index.ts";
import { connectIoredis } from "../../../support/failover/lockers.ts";
import { startHealthyDeployment, untilInfo } from "../../../support/failover/planned.ts";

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
