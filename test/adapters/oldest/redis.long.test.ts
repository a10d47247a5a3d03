import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { clientOptions, ioredis } from "../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { upstash } from "../../../adapters/upstash.ts";
import { classifyRedis } from "../../../src/backend/redis-errors.ts";
import { createLocks } from "../../../src/index.ts";
import { SCRIPTS } from "../../../src/protocol/all.ts";
import { type Client, requireOldest } from "../../support/drivers/oldest.ts";
import { getWithConda } from "../../support/install/conda.ts";
import { SERVERS } from "../../support/install/server-versions.ts";
import type { ConnectCluster, ConnectedTransport } from "../../support/redis/clients.ts";
import { testClusterConformance, testConformance } from "../../support/redis/conformance.ts";
import { type RespReply, respClient, sendOnce } from "../../support/redis/resp.ts";
import { startOwnCluster } from "../../support/servers/redis.ts";
import { spawnRedis } from "../../support/servers/redis-process.ts";
import { untilReplicating } from "../../support/servers/redis-replica.ts";
import { SHORT_SUITE } from "../../support/short-suite.ts";
import { locksOver } from "../../support/stores/store.ts";
import { overRest } from "../../support/upstash/over-rest.ts";
import { startRestServer } from "../../support/upstash/server.ts";
import { PASSWORD, withLogin } from "./login.ts";
import { receivesMessages } from "./notifications.ts";

const binary = await getWithConda(`redis-server=${SERVERS.Redis[0]}`, "redis-server");
const args = ["--requirepass", PASSWORD, "--masterauth", PASSWORD];
const primary = await spawnRedis(binary, { args });
const replica = await spawnRedis(binary, { args: [...args, "--replicaof", primary.host, `${primary.port}`] });
const cluster = await startOwnCluster();
afterAll(() => Promise.all([primary.stop(), replica.stop(), cluster.stop()]));
const url = withLogin(primary.url, "");
await untilReplicating({ ...primary, url });

function overIoredis(client: Client, replicas = 0): ConnectedTransport {
  client.on("error", () => {});
  return { transport: ioredis(client, { replicas }), close: () => client.disconnect() };
}

async function overNodeRedis(client: Client, replicas = 0): Promise<ConnectedTransport> {
  await client.on("error", () => {}).connect();
  return { transport: nodeRedis(client, { replicas }), close: () => client.disconnect() };
}

/** node-redis before 4.6 lacks methods that notifications, `replicas` and Clusters need. */
const LISTENERS = {
  "the oldest ioredis": async (url: string, replicas?: number) =>
    overIoredis(new (requireOldest("ioredis"))(url, clientOptions), replicas),
  "node-redis 4.6": (url: string, replicas?: number) =>
    overNodeRedis(requireOldest("redis46").createClient({ url }), replicas),
};

const oldestNodeRedis = (url: string) => overNodeRedis(requireOldest("redis").createClient({ url }));

const CLUSTERS: Record<string, ConnectCluster> = {
  "the oldest ioredis": async (roots) =>
    overIoredis(new (requireOldest("ioredis").Cluster)(roots, { redisOptions: clientOptions })),
  // Before 5.11, its own pipelines would send a script to the wrong node.
  "the oldest ioredis with auto-pipelining": async (roots) =>
    overIoredis(
      new (requireOldest("ioredis").Cluster)(roots, { redisOptions: clientOptions, enableAutoPipelining: true }),
    ),
  "node-redis 4.6": (roots) =>
    overNodeRedis(requireOldest("redis46").createCluster({ rootNodes: roots.map((socket) => ({ socket })) })),
};

/** The later releases differ in how they pipeline commands. */
const UPSTASH = {
  "the oldest @upstash/redis": requireOldest("@upstash/redis"),
  "@upstash/redis 1.31": requireOldest("upstash31"),
  "@upstash/redis 1.34": await import("upstash34"),
};

const runs = { only: SHORT_SUITE };

const publishAt = (url: string) => (channel: string, message: string) => sendOnce(url, "PUBLISH", channel, message);

describe.each(Object.entries(LISTENERS))("%s", (_, connect) => {
  testConformance((url) => connect(url), runs, url);
  receivesMessages(() => connect(url), publishAt(url));
  describe("with replicas: 1", () => testConformance((url) => connect(url, 1), runs, url));
});

// Its waiters fall back to polling, so it runs every test but the one that requires a notification.
const WITHOUT_NOTIFICATIONS = new RegExp(`^(?!.*listen, if implemented)${SHORT_SUITE.source}`);
describe("the oldest node-redis", () => testConformance(oldestNodeRedis, { only: WITHOUT_NOTIFICATIONS }, url));

test("the oldest node-redis is refused with a database number", () => {
  expect(() => nodeRedis(requireOldest("redis").createClient({ url: `${url}/2` }))).toThrow("database 0");
});

test("a cluster from the oldest node-redis is rejected with the version that it needs", () => {
  expect(() => nodeRedis(requireOldest("redis").createCluster({ rootNodes: [{ url }] }))).toThrow(/needs redis 4\.6/);
});

test.each(Object.entries({ ...LISTENERS, "the oldest node-redis": oldestNodeRedis }))(
  "%s completes the calls that were made while Redis was down",
  async (_, connect) => {
    let server = await spawnRedis(binary, { args });
    onTestFinished(() => server.stop());
    const { transport, close } = await connect(withLogin(server.url, ""));
    const locks = locksOver({ transport, close: async () => void (await close()) });
    await locks.request("before", () => {});
    await server.stop();
    const calls = Promise.all(["a", "b", "c"].map((name) => locks.request(name, () => name)));
    server = await spawnRedis(binary, { args, port: server.port });
    expect(await calls).toEqual(["a", "b", "c"]);
  },
);

describe.each(Object.entries(CLUSTERS))("%s on a Cluster", (_, connect) => {
  const { nodes } = cluster;
  testClusterConformance(connect, runs, nodes);
  receivesMessages(() => connect(nodes), publishAt(`redis://${nodes[0]?.host}:${nodes[0]?.port}`));
});

describe.each(Object.entries(UPSTASH))("%s", (_, { Redis }) => {
  testConformance(
    overRest(async (server) => upstash(new Redis(server))),
    runs,
    url,
  );

  test("returns numbers and nil unchanged", async () => {
    const server = await startRestServer({ redisUrl: url });
    onTestFinished(server.close);
    const transport = upstash(new Redis({ url: server.url, token: server.token }));
    const evaluate = (value: string) => transport.eval(`return ${value}`, [], []);

    const replies = await Promise.all(["{'held', 299999}", "{}", "299999", "nil"].map(evaluate));

    expect(replies).toEqual([["held", 299999], [], 299999, null]);
  });

  test("is refused without the adapter", () => {
    expect(() => createLocks(new Redis({ url: "https://x.invalid", token: "token" }))).toThrow("upstash(client)");
  });
});

test("the oldest Redis gives a recognizable reason if it has no memory for a result", async () => {
  const { url, stop } = await spawnRedis(binary, { args: [] });
  onTestFinished(() => stop());
  const redis = respClient(url);
  onTestFinished(redis.close);
  await redis.send("SET", "lock", "token");
  await redis.send("CONFIG", "SET", "maxmemory", "1");

  const keys = ["lock", "record", "result"];
  const reply = await redis.send(
    "EVAL",
    SCRIPTS["result-release"],
    "3",
    ...keys,
    "token",
    "0",
    "",
    "",
    "60000",
    "1 =x",
  );
  const [outcome, , , reason = ""] = (reply as RespReply[]).map(String);
  expect(outcome).toBe("refused");
  expect(classifyRedis(new Error(reason.slice(1)))).toMatchObject({ kind: "capacity" });
});
