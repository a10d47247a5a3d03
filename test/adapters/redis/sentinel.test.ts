// Sentinel's failovers, and its TLS: pub/sub and `replicas` open connections of their own,
// which need the client's settings.
import { Redis } from "ioredis";
import { Redis as Redis5 } from "ioredis5";
import { createSentinel } from "redis";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { createLocks, type Transport, type Wakeups } from "../../../src/index.ts";
import { sendOnce } from "../../support/redis/resp.ts";
import type { RedisServer } from "../../support/servers/redis.ts";
import { startReplicatedPair } from "../../support/servers/redis-replica.ts";
import { startSentinel } from "../../support/servers/redis-sentinel.ts";
import { type Announced, startTlsDeployment, type TlsDeployment } from "../../support/servers/sentinel-tls.ts";
import { survivesFailovers } from "./survives-failovers.ts";

const IOREDIS = { "ioredis 5": Redis5 as unknown as typeof Redis, "ioredis 6": Redis };
const NODE_REDIS = {
  "node-redis 6": createSentinel,
};
const ANNOUNCED: Announced[] = ["127.0.0.1", "localhost"];

async function deploy(host: Announced): Promise<TlsDeployment> {
  const deployment = await startTlsDeployment(host);
  onTestFinished(deployment.stop);
  return deployment;
}

function createIoredis(Client: typeof Redis, { address, tls }: TlsDeployment): Redis {
  const options = { name: "it", sentinels: [address], sentinelTLS: tls, tls, enableTLSForSentinelMode: true };
  const client = new Client({ ...options, lazyConnect: true }).on("error", () => {});
  onTestFinished(() => client.disconnect());
  return client;
}

async function connectNodeRedis(create: typeof createSentinel, { address, tls }: TlsDeployment): Promise<Transport> {
  const secure = { socket: { tls: true as const, ...tls } };
  const options = {
    name: "it",
    sentinelRootNodes: [address],
    sentinelClientOptions: secure,
    nodeClientOptions: secure,
  };
  const client = create(options).on("error", () => {});
  onTestFinished(() => client.destroy());
  return nodeRedis(await client.connect(), { replicas: 1 });
}

async function expectNotification(transport: Transport, primary: RedisServer): Promise<void> {
  const onMessage = vi.fn();
  const stop = await (transport.wakeups as Wakeups).listen("news", onMessage);
  onTestFinished(() => stop());

  await sendOnce(primary.url, "PUBLISH", "news", "hello");

  await expect.poll(() => onMessage.mock.calls).toEqual([["hello"]]);
}

async function expectConfirmedLock(transport: Transport, primary: RedisServer): Promise<void> {
  const locks = createLocks(transport, { ttl: "5m", wait: "30s", commandTimeout: "30s" });
  onTestFinished(() => locks.close({ grace: 0 }));

  const { token } = await locks.acquire("x");

  expect(await sendOnce(primary.url, "GET", "lock:x")).toBe(token);
}

const FEATURES = Object.entries({ "pub/sub": expectNotification, replicas: expectConfirmedLock });

describe.each(Object.entries(IOREDIS))("%s", (_, Client) => {
  // The client is not connected, so only the Sentinel can lead to the primary.
  test.each(FEATURES)("%s finds the primary through a Sentinel over TLS", async (_, expectFeature) => {
    const deployment = await deploy("localhost");
    const client = createIoredis(Client, deployment);

    await expectFeature(ioredis(client, { replicas: 1 }), deployment.primary);
  });

  describe.each(ANNOUNCED)("with a certificate for %s", (host) => {
    test.each(FEATURES)("%s uses TLS while the Sentinel is down", async (_, expectFeature) => {
      const deployment = await deploy(host);
      const client = createIoredis(Client, deployment);
      await client.ping();

      await deployment.sentinel.kill("SIGKILL");

      await expectFeature(ioredis(client, { replicas: 1 }), deployment.primary);
    });
  });

  // ioredis ignores `tls` behind a Sentinel unless `enableTLSForSentinelMode` is set.
  test("an ignored tls option stays ignored while the Sentinel is down", async () => {
    const { primary, stop } = await startReplicatedPair();
    onTestFinished(stop);
    const sentinel = await startSentinel(primary);
    onTestFinished(sentinel.stop);
    const sentinels = [{ host: sentinel.host, port: sentinel.port }];
    const client = new Client({ name: "it", sentinels, tls: {} }).on("error", () => {});
    onTestFinished(() => client.disconnect());
    await client.ping();

    await sentinel.kill("SIGKILL");

    await expectConfirmedLock(ioredis(client, { replicas: 1 }), primary);
  });
});

describe.each(Object.entries(NODE_REDIS))("%s", (_, create) => {
  test.each(FEATURES)("%s works behind a Sentinel over TLS", async (_, expectFeature) => {
    const deployment = await deploy("localhost");

    await expectFeature(await connectNodeRedis(create, deployment), deployment.primary);
  });

  test("a closed client opens no connection to subscribe", async () => {
    const { primary, stop } = await startReplicatedPair();
    onTestFinished(stop);
    const { host, port, stop: stopSentinel } = await startSentinel(primary);
    onTestFinished(stopSentinel);
    const client = create({ name: "it", sentinelRootNodes: [{ host, port }] }).on("error", () => {});
    const { wakeups } = nodeRedis(await client.connect());

    await client.close();

    await expect(wakeups?.listen("news", () => {})).rejects.toThrow("not connected");
  });

  // The Sentinel is only paused, because node-redis runs no command at all once its last Sentinel has exited.
  test.each(FEATURES)("%s uses TLS while the Sentinel hangs", async (_, expectFeature) => {
    const deployment = await deploy("localhost");
    const transport = await connectNodeRedis(create, deployment);

    await deployment.sentinel.kill("SIGSTOP");

    await expectFeature(transport, deployment.primary);
  });
});

test("a Sentinel failover admits a second holder, unless replicas is set", () =>
  survivesFailovers(["ioredis 6", "node-redis 6"], { replicas: 1, failovers: 2, processes: 2 }));
