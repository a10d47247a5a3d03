// One script acquires several names only where all of them are on one server.
import { Redis } from "ioredis";
import { createSentinel } from "redis";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { createLocks, type Transport } from "../../../src/index.ts";
import { NAME_BY_SOURCE } from "../../../src/protocol/all.ts";
import { checkLongLists } from "../../support/long-lists.ts";
import { sendOnce } from "../../support/redis/resp.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { startReplicatedPair } from "../../support/servers/redis-replica.ts";
import { startSentinel } from "../../support/servers/redis-sentinel.ts";
import { startTwemproxy } from "../../support/servers/twemproxy.ts";
import { CLIENTS, KINDS } from "./replicas/clients.ts";

const NAMES = Array.from({ length: 20 }, (_, index) => `seat:${index}`);
const PATIENT = { ttl: "5m", wait: "1m", commandTimeout: "30s" } as const;

describe("behind twemproxy", async () => {
  const shards = await Promise.all([startRedis(), startRedis()]);
  const proxy = await startTwemproxy(shards);
  const client = new Redis(proxy.url, { protocol: 2, enableReadyCheck: false, disableClientInfo: true });
  const transport = ioredis(client, { wakeups: false });
  afterAll(async () => {
    client.disconnect();
    await Promise.all([proxy, ...shards].map((server) => server.stop()));
  });

  test("no name of a multi-key lock gets a second holder", async () => {
    await using locks = createLocks(transport, { ...PATIENT, prefix: "second:" });

    await locks.request(NAMES, async () => {
      for (const name of NAMES) expect(await locks.tryAcquire(name), name).toBe(null);
      for (const { url } of shards) expect(await sendOnce(url, "DBSIZE"), "the keys of a shard").not.toBe("0");
    });

    await using later = createLocks(transport, { ...PATIENT, prefix: "second:" });
    expect(await later.request(NAMES, { skipIfHeld: true }, () => "ran")).toBe("ran");
  });

  test("overlapping long lists take turns", () => checkLongLists(transport));
});

describe("with a primary and a replica", async () => {
  const pair = await startReplicatedPair();
  const sentinel = await startSentinel(pair.primary);
  const sentinels = [{ host: sentinel.host, port: sentinel.port }];
  afterAll(() => Promise.all([sentinel.stop(), pair.stop()]));

  const CONNECTIONS: Record<string, () => Promise<Transport>> = {
    async "ioredis through Sentinel"() {
      const client = new Redis({ sentinels, name: "it" });
      onTestFinished(() => client.disconnect());
      return ioredis(client);
    },
    async "node-redis through Sentinel"() {
      const client = await createSentinel({ name: "it", sentinelRootNodes: sentinels, replicaPoolSize: 1 }).connect();
      onTestFinished(() => client.destroy());
      return nodeRedis(client);
    },
  };
  for (const kind of KINDS) {
    CONNECTIONS[`${kind} with replicas: 1`] = async () => {
      const { adapter, close } = await CLIENTS[kind](pair.primary.url);
      onTestFinished(async () => void (await close()));
      return adapter();
    };
  }

  test.for(Object.entries(CONNECTIONS))("%s acquires all names with one script", async ([, connect]) => {
    const transport = await connect();
    const scripts: unknown[] = [];
    const recordScript: Transport["eval"] = (script, ...rest) => {
      scripts.push(NAME_BY_SOURCE.get(script));
      return transport.eval(script, ...rest);
    };
    await using locks = createLocks({ ...transport, eval: recordScript }, PATIENT);

    const lease = await locks.acquire(NAMES);

    expect(new Set(scripts)).toEqual(new Set(["list-acquire"]));
    expect(await lease.release()).toBe(true);
  });
});
