// The largest value of each numeric option, on every backend.
import { Redis } from "ioredis";
import { afterAll, test } from "vitest";
import { database } from "../../../adapters/database.ts";
import { ioredis } from "../../../adapters/ioredis.ts";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { quorum } from "../../../src/quorum.ts";
import { Clients, POSTGRES, SQLITE } from "../../support/drivers/sql-clients.ts";
import { CLIENTS, REST_CLIENTS } from "../../support/redis/clients.ts";
import { startMongo } from "../../support/servers/mongodb.ts";
import { startMysql } from "../../support/servers/mysql.ts";
import { startPostgres } from "../../support/servers/postgres.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { storageFolder } from "../../support/servers/storage-folder.ts";
import { overRest } from "../../support/upstash/over-rest.ts";
import { connectMongo, connectMysql } from "./clients.ts";
import type { Order } from "./entries/scenarios.ts";
import { failuresWithLargestOptions, HUGE } from "./largest-options.ts";
import { useWorker } from "./workerd.ts";

// The Redis servers are private too, because these keys last for years.
const [postgres, mariadb, mongo, ...redisServers] = await Promise.all([
  startPostgres(),
  startMysql(),
  startMongo("--setParameter", "ttlMonitorSleepSecs=1"),
  startRedis(),
  startRedis(),
  startRedis(),
]);
const folder = storageFolder();
const redisClients = redisServers.map(({ url }) => new Redis(url));
const sqlClients = new Clients();
afterAll(async () => {
  for (const client of redisClients) client.disconnect();
  await sqlClients.close();
  await Promise.all([postgres, mariadb, mongo, ...redisServers].map((server) => server.stop()));
  folder.remove();
});

const runInWorker = await useWorker<Order>("scenarios.ts");
const createStores = () => redisClients.map((client) => ioredis(client));

const OVER_REST = Object.entries(REST_CLIENTS).map(([name, speak]) => [name, overRest(speak)] as const);

test.concurrent.for([...Object.entries(CLIENTS), ...OVER_REST])(
  "the largest options work over %s",
  async ([, connect], { expect, onTestFinished }) => {
    const { transport, close } = await connect(redisServers[0].url);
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
    const backend = quorum(createStores(), { quorum: 3, timeout, maxTtl: 0 });

    expect(await failuresWithLargestOptions(backend)).toEqual([]);
  },
);

test.for([HUGE, Infinity])("a quorum with a maxTtl of %d grants nothing", async (maxTtl, { expect }) => {
  await using locks = createLocks(quorum(createStores(), { maxTtl }));

  await expect(locks.acquire(crypto.randomUUID(), { wait: "2s" })).rejects.toThrow(/maxTtl/);
});

test("the largest number of replicas grants nothing", async ({ expect }) => {
  await using locks = createLocks(ioredis(redisClients[0] as Redis, { replicas: HUGE }));

  await expect(locks.acquire(crypto.randomUUID(), { wait: "2s" })).rejects.toThrow(/required replicas/);
});

test.concurrent.for(POSTGRES)("the largest options work with %s", async (kind, { expect }) => {
  const store = database(sqlClients.open(kind, postgres.url));

  expect(await failuresWithLargestOptions(store)).toEqual([]);
});

test.concurrent.for([...SQLITE, "Turso"] as const)("the largest options work with %s", async (kind, { expect }) => {
  const store = database(sqlClients.open(kind, `${folder.path}/${crypto.randomUUID()}`));

  expect(await failuresWithLargestOptions(store)).toEqual([]);
});

test.concurrent.for([
  ["with mysql2", () => connectMysql(mariadb.url)],
  ["on MongoDB", () => connectMongo(mongo.url)],
] as const)("the largest options work %s", async ([, connect], { expect, onTestFinished }) => {
  const { transport, close } = connect();
  onTestFinished(close);

  expect(await failuresWithLargestOptions(transport)).toEqual([]);
});

test.for(["Durable Objects", "D1"] as const)("the largest options work on %s", async (backend, { expect }) => {
  expect(await runInWorker({ scenario: "largest options", backend })).toEqual([]);
});
