import { describe, expect, onTestFinished, test } from "vitest";
import { createLocksProject, expectRefusal, expectTurns } from "../../support/docs/locks-project.ts";
import { findSample } from "../../support/docs/samples.ts";
import { type ClusterNode, startOwnCluster, startRedis } from "../../support/servers/redis.ts";

const PAGE = "docs/backends/redis.md";
const IOREDIS = findSample(PAGE, "ioredis(redis)");

describe.each([
  ["ioredis", IOREDIS],
  ["node-redis 6", findSample(PAGE, "nodeRedis(")],
  ["node-redis 5", findSample(PAGE, "disableOfflineQueue").replace('from "redis"', 'from "redis5"')],
])("locks.ts with %s", (_, locksFile) => {
  test("lets three processes take turns and exit", async () => {
    const server = await startRedis();
    onTestFinished(() => server.stop());

    await expectTurns(createLocksProject({ "locks.ts": locksFile }), { REDIS_URL: server.url });
  });

  test("refuses to start without a URL", () => expectRefusal(locksFile, "REDIS_URL"));
});

test("locks.ts with the Cluster's client lets three processes take turns and exit", async () => {
  const { nodes, stop } = await startOwnCluster();
  onTestFinished(stop);
  const { host, port } = nodes[0] as ClusterNode;
  // This Cluster has no TLS.
  const client = findSample(PAGE, "new Cluster(")
    .replace(/^import { clientOptions.*/, "")
    .replace("port: 6379", `port: ${port}`)
    .replace("tls: {},", "");
  const locksFile = IOREDIS.replace(/^const url.*?(?=^export)/ms, client);
  expect(locksFile).toContain(`port: ${port}`);

  await expectTurns(createLocksProject({ "locks.ts": locksFile }), { REDIS_HOST: host });
});
