// When an adapter sends a script's source, and when its hash is enough.
import { Redis } from "ioredis";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { command } from "../../../adapters/command.ts";
import { createLocks, type Transport } from "../../../src/index.ts";
import { CLUSTER_CLIENTS, PUBSUB_CLIENTS } from "../../support/redis/clients.ts";
import { switchToEvalsha } from "../../support/redis/evalsha.ts";
import { sendOnce } from "../../support/redis/resp.ts";
import { type RedisCluster, type RedisServer, startOwnCluster } from "../../support/servers/redis.ts";
import { type ReplicatedPair, startReplicatedPair } from "../../support/servers/redis-replica.ts";
import { listLockNames } from "../../support/stores/store.ts";
import { CLIENTS as REPLICA_CLIENTS } from "./replicas/clients.ts";

let pair: ReplicatedPair;
let cluster: RedisCluster;
beforeAll(async () => {
  [pair, cluster] = await Promise.all([startReplicatedPair(), startOwnCluster()]);
});
afterAll(() => Promise.all([pair.stop(), cluster.stop()]));

/** Acquires and lists a lock through a new transport, and counts the scripts that the servers received in full. */
async function sourcesSentBy(newTransport: () => Transport, servers: RedisServer[]): Promise<number> {
  for (const { url } of servers) await sendOnce(url, "CONFIG", "RESETSTAT");

  const locks = createLocks(newTransport());
  expect(await locks.request("job", () => listLockNames(locks))).toEqual(["job"]);
  await locks.close();

  const statistics = await Promise.all(servers.map(({ url }) => sendOnce(url, "INFO", "commandstats")));
  return statistics.reduce((sum, text) => sum + Number(/cmdstat_eval:calls=(\d+)/.exec(text)?.[1] ?? 0), 0);
}

function connectIoredis(): Redis {
  const client = new Redis(pair.primary.url);
  onTestFinished(() => client.disconnect());
  return client;
}

describe("an adapter that is created for every request only sends hashes", () => {
  test.each(Object.entries(PUBSUB_CLIENTS))("%s", async (_, connect) => {
    const { again, close } = await connect(pair.primary.url);
    onTestFinished(async () => void (await close()));

    await expect.poll(() => sourcesSentBy(again as () => Transport, [pair.primary])).toBe(0);
  });

  test.each(Object.entries(CLUSTER_CLIENTS).filter(([name]) => name !== "Valkey GLIDE"))(
    "%s, Cluster",
    async (_, connect) => {
      const { again, close } = await connect(cluster.nodes);
      onTestFinished(async () => void (await close()));

      await expect.poll(() => sourcesSentBy(again as () => Transport, cluster.servers)).toBe(0);
    },
  );

  test.each(Object.entries(REPLICA_CLIENTS))("%s, with replicas", async (_, connect) => {
    const { adapter, close } = await connect(pair.primary.url);
    onTestFinished(async () => void (await close()));

    await expect.poll(() => sourcesSentBy(adapter, [pair.primary])).toBe(0);
  });

  test("command(), given the same function", async () => {
    const client = connectIoredis();
    const send = ([name = "", ...args]: string[]) => client.call(name, ...args);

    await expect.poll(() => sourcesSentBy(() => command(send), [pair.primary])).toBe(0);
  });
});

test('a script is sent again if the server says "ERR NOSCRIPT"', async () => {
  const client = connectIoredis();
  let misses = 0;
  const withPrefix = ({ message }: Error) => {
    misses++;
    throw new Error(`ERR ${message}`);
  };
  const locks = createLocks(command(([name = "", ...args]) => client.call(name, ...args).catch(withPrefix)));
  await switchToEvalsha(locks);
  await client.script("FLUSH");

  expect(await locks.request("job", { skipIfHeld: true }, () => "ran")).toBe("ran");
  expect(misses).toBeGreaterThan(0);
});
