/** node-redis 5 writes its offline queue to a socket that has just been reset, and then mixes up its responses. */
import { createRequire } from "node:module";
import { describe, expect, test } from "vitest";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { createLocks } from "../../../src/index.ts";
import { startTcpProxy } from "../../support/network/tcp-proxy.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { acceptClientInfo } from "./client-info.ts";
import { runTrial, WORST_TRIALS } from "./drop-moments.ts";
import { ignore, SECRET } from "./entries.ts";

type Redis = typeof import("redis");

const require = createRequire(import.meta.url);
const RELEASES: Record<string, Redis> = {
  "5.0": require("redis50"),
  "5.6": require("redis56"),
  "5.12": require("redis5"),
  "5.12.5": require("redis5-last"),
};
const SAFE = { disableOfflineQueue: true };
const PATIENT = { ttl: "10m", commandTimeout: "10s" } as const;
const ADVICE = /Upgrade to redis 6.*disableOfflineQueue/;

describe.each(Object.entries(RELEASES))("node-redis %s", (_, { createClient, createCluster }) => {
  test("a client with an offline queue is refused, also as a view or behind a lazy Proxy", () => {
    const client = createClient();
    const lazy = new Proxy({} as typeof client, { get: (_, key) => Reflect.get(client, key) });

    for (const each of [client, client.withCommandOptions({}), lazy]) expect(() => nodeRedis(each)).toThrow(ADVICE);
  });

  test("a cluster with an offline queue is refused", () => {
    expect(() => nodeRedis(createCluster({ rootNodes: [SAFE] }))).toThrow(ADVICE);
  });

  test("a shared client without an offline queue is not granted a held lock after a reset", async () => {
    await using stack = new AsyncDisposableStack();
    const server = stack.adopt(await startRedis({ args: ["--requirepass", SECRET] }), ({ stop }) => stop());
    const proxy = stack.adopt(await startTcpProxy(server.port, server.host), ({ close }) => close());
    acceptClientInfo(proxy);
    async function connect(url: string) {
      const client = createClient({ ...SAFE, url, password: SECRET }).on("error", ignore);
      return stack.adopt(await client.connect(), (each) => each.destroy());
    }
    const holder = stack.use(createLocks(nodeRedis(await connect(server.url)), PATIENT));
    await holder.acquire("held");
    const client = await connect(proxy.url);
    const locks = stack.use(createLocks(nodeRedis(client.withCommandOptions({})), PATIENT));

    function reset(): void {
      client.get("session").catch(ignore);
      proxy.reset();
    }
    for (const trial of WORST_TRIALS) await runTrial({ locks, proxy: { ...proxy, reset }, holder }, trial);
  });
});

test("a pool and a Sentinel client of node-redis 5 are refused, because they hide their options", () => {
  const { createClientPool, createSentinel }: Redis = require("redis5");
  const sentinel = createSentinel({ name: "it", sentinelRootNodes: [], nodeClientOptions: SAFE });

  expect(() => nodeRedis(createClientPool(SAFE))).toThrow(ADVICE);
  expect(() => nodeRedis(sentinel)).toThrow(ADVICE);
});
