import { hostname } from "node:os";
import { Redis } from "ioredis";
import { createSentinel } from "redis";
import { describe, expect, onTestFinished, test } from "vitest";
import { clientOptions, ioredis } from "../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { createLocks, type Locks } from "../../../src/index.ts";
import { quorum } from "../../../src/quorum.ts";
import { createLocksProject, expectTurns, startMain } from "../../support/docs/locks-project.ts";
import { connect, expectStillHeld, locksOn, untilConnected, works } from "../../support/docs/replica-tools.ts";
import { AsyncFunction, findSample, sampleBody } from "../../support/docs/samples.ts";
import { startDeployment } from "../../support/failover/deployment.ts";
import { sendOnce } from "../../support/redis/resp.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { startDurable } from "../../support/servers/redis-durable.ts";
import { untilReplicating } from "../../support/servers/redis-replica.ts";

const PAGE = "docs/backends/redis-failovers.md";
const PATIENT = { wait: "1m" };

/** Runs the example against the Sentinel on this port. */
async function runExample(port: number): Promise<Locks> {
  const local = sampleBody(PAGE, "replicas: 2")
    .replace('"mymaster"', '"it"')
    .replace('"sentinel.internal", port: 26379', `"127.0.0.1", port: ${port}`);
  expect(local).toContain(`"127.0.0.1", port: ${port}`);
  const process = { env: { LOCK_PREFIX: "lock:" } };
  const globals = { Redis, clientOptions, createLocks, hostname, ioredis, process, console: { error() {} } };
  const example = new AsyncFunction(...Object.keys(globals), `${local}return { redis, locks };`);
  const { redis, locks }: { redis: Redis; locks: Locks } = await example(...Object.values(globals));
  onTestFinished(async () => {
    await locks.close();
    redis.disconnect();
  });
  return locks;
}

test("the replicas example grants only confirmed locks, and keeps them through a failover", async () => {
  const deployment = await startDeployment(2);
  onTestFinished(() => deployment.stop());
  await deployment.untilInSync();
  const locks = await runExample(deployment.sentinelPort);
  const lease = await locks.acquire("confirmed", { ttl: "10m", wait: "1m" });

  deployment.stall();
  await expect(locks.tryAcquire("unconfirmed")).rejects.toThrow(/only 0 of 2 required replicas/);

  await deployment.failOver();
  await locks.request("new", { wait: "1m" }, () => lease.extend());
  const other = await runExample(deployment.sentinelPort);
  expect(await other.tryAcquire("confirmed")).toBeNull();
  expect(await other.query("confirmed")).toMatchObject({ holders: [{ fence: lease.fence }] });
});

test("node-redis's Sentinel client keeps its lock through a failover", async () => {
  const deployment = await startDeployment(2);
  onTestFinished(() => deployment.stop());
  await deployment.untilInSync();
  const local = sampleBody(PAGE, "createSentinel")
    .replace('"mymaster"', '"it"')
    .replace('"sentinel.internal", port: 26379', `"127.0.0.1", port: ${deployment.sentinelPort}`);
  expect(local).not.toContain("sentinel.internal");
  const example = new AsyncFunction("createSentinel", "console", `${local}return redis;`);
  const redis: ReturnType<typeof createSentinel> = await example(createSentinel, { error() {} });
  const locks = createLocks(nodeRedis(redis, { replicas: 2 }), { ttl: "10m", onEvent() {} });
  onTestFinished(async () => {
    await locks.close();
    await redis.destroy();
  });
  const lease = await locks.acquire("confirmed", PATIENT);

  await deployment.failOver();

  await locks.request("new", PATIENT, () => lease.extend());
  expect(await lease.verify()).toBe(true);
});

/** The quorum's `locks.ts`, on three new servers. */
async function startQuorum(): Promise<string> {
  const servers = await Promise.all([startRedis(), startRedis(), startRedis()]);
  for (const { stop } of servers) onTestFinished(stop);

  const urls = JSON.stringify(servers.map(({ url }) => url));
  const locksFile = findSample("locks.ts", "quorum(").replace(/\["redis:.*\]/, urls);
  expect(locksFile).toContain(urls);
  return locksFile;
}

test("with maxTtl: 0, the quorum's locks.ts lets three processes take turns and exit", async () => {
  const locksFile = (await startQuorum()).replace(/maxTtl: "\w+"/, "maxTtl: 0");

  await expectTurns(createLocksProject({ "locks.ts": locksFile }));
});

test("the quorum's locks.ts refuses a TTL that its maxTtl would not protect", async () => {
  const main = `import { closeLocks, locks } from "./locks.ts";
    await locks.acquire("job", { ttl: "2m" }).catch((error) => console.log(error.code));
    await closeLocks();`;
  const folder = createLocksProject({ "locks.ts": await startQuorum(), "main.ts": main });

  expect(await startMain(folder).succeeds()).toBe("OPTIONS\n");
});

describe.concurrent("in a rolling restart of three servers", () => {
  test.for([
    { replicas: 0, hasTwoHolders: true, keepsWorking: true },
    { replicas: 1, hasTwoHolders: true, keepsWorking: true },
    { replicas: 2, hasTwoHolders: false, keepsWorking: false },
    // A second holder takes more than this one failover, as in test/adapters/redis/replicas/failover.long.test.ts.
    { replicas: "all", hasTwoHolders: false, keepsWorking: false },
  ] as const)("replicas: $replicas admits a second holder: $hasTwoHolders", async (setup, context) => {
    const { replicas, hasTwoHolders, keepsWorking } = setup;
    const primary = await startDurable(context);
    const [successor, other] = await Promise.all([startDurable(context, primary), startDurable(context, primary)]);
    await untilReplicating(primary, 2);
    const locks = locksOn(context, connect(context, primary, replicas));
    const lease = await locks.acquire("held", PATIENT);

    for (const replica of [successor, other]) {
      await replica.stop();
      await untilConnected(primary, 1);
      context.expect(await works(locks, keepsWorking ? "1m" : "2s")).toBe(keepsWorking);
      await replica.start(primary);
      await untilReplicating(primary, 2);
      context.expect(await works(locks, "1m")).toBe(true);
    }

    // Sentinel promotes a replica before clients and the other replica learn of it.
    await sendOnce(successor.url, "REPLICAOF", "NO", "ONE");
    await untilConnected(primary, 1);
    await locksOn(context, connect(context, successor)).acquire("only on the new primary", PATIENT);
    context.expect(await locks.query("only on the new primary")).toMatchObject({ held: false });
    const first = await locks.acquire("contested", { wait: hasTwoHolders ? "1m" : "2s" }).catch(() => undefined);
    await sendOnce(other.url, "REPLICAOF", successor.host, `${successor.port}`);
    await primary.stop();
    await primary.start(successor);
    await untilReplicating(successor, 2);
    const moved = locksOn(context, connect(context, successor, replicas));
    const second = await moved.acquire("contested", PATIENT);
    context.expect([!!first?.held, second.held]).toEqual([hasTwoHolders, true]);
    await expectStillHeld(context, lease, moved);
  });

  test("a quorum keeps working, and admits no second holder", async (context) => {
    const servers = await Promise.all([1, 2, 3].map(() => startDurable(context)));
    function openLocks(): Locks {
      const transports = servers.map((server) => connect(context, server));
      return locksOn(context, quorum(transports, { maxTtl: 0 }));
    }
    const [locks, rival] = [openLocks(), openLocks()];
    const lease = await locks.acquire("held", PATIENT);

    for (const server of servers) {
      await server.stop();
      context.expect(await works(locks, "1m")).toBe(true);
      context.expect(await rival.tryAcquire("held").then(Boolean, () => false)).toBe(false);
      await server.start();
    }

    await expectStillHeld(context, lease, locks);
  });
});
