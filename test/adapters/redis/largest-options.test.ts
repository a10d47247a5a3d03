import { Redis } from "ioredis";
import { afterAll, test } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { quorum } from "../../../src/quorum.ts";
import { failuresWithLargestOptions, HUGE } from "../../support/largest-options.ts";
import { CLIENTS, REST_CLIENTS } from "../../support/redis/clients.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { overRest } from "../../support/upstash/over-rest.ts";

// Private servers, because these keys last for years.
const servers = await Promise.all([startRedis(), startRedis(), startRedis()]);
const clients = servers.map(({ url }) => new Redis(url));
afterAll(async () => {
  for (const client of clients) client.disconnect();
  await Promise.all(servers.map((server) => server.stop()));
});

const OVER_REST = Object.entries(REST_CLIENTS).map(([name, speak]) => [name, overRest(speak)] as const);

test.concurrent.for([...Object.entries(CLIENTS), ...OVER_REST])(
  "the largest options work over %s",
  async ([, connect], { expect, onTestFinished }) => {
    const { transport, close } = await connect(servers[0].url);
    onTestFinished(async () => void (await close()));

    expect(await failuresWithLargestOptions(transport)).toEqual([]);
  },
);

test.concurrent("the largest options work in memory", async ({ expect }) => {
  expect(await failuresWithLargestOptions(memory())).toEqual([]);
});

test.concurrent.for([HUGE, Infinity])(
  "the largest options work on a quorum with a timeout of %d",
  async (timeout, { expect }) => {
    const backend = quorum(
      clients.map((client) => ioredis(client)),
      { quorum: 3, timeout, maxTtl: 0 },
    );

    expect(await failuresWithLargestOptions(backend)).toEqual([]);
  },
);

test.for([HUGE, Infinity])("a quorum with a maxTtl of %d grants nothing", async (maxTtl, { expect }) => {
  await using locks = createLocks(
    quorum(
      clients.map((client) => ioredis(client)),
      { maxTtl },
    ),
  );

  await expect(locks.acquire(crypto.randomUUID(), { wait: "2s" })).rejects.toThrow(/maxTtl/);
});

test("the largest number of replicas grants nothing", async ({ expect }) => {
  await using locks = createLocks(ioredis(clients[0] as Redis, { replicas: HUGE }));

  await expect(locks.acquire(crypto.randomUUID(), { wait: "2s" })).rejects.toThrow(/required replicas/);
});
