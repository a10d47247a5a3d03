// The elections of test/support/election.ts, on every backend.
import { Redis } from "ioredis";
import { afterAll, test } from "vitest";
import { database } from "../../../adapters/database.ts";
import { ioredis } from "../../../adapters/ioredis.ts";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, type LocksOptions, type Transport } from "../../../src/index.ts";
import { lead } from "../../../src/leader.ts";
import { type Quorum, quorum } from "../../../src/quorum.ts";
import { close, type Kind, OPEN } from "../../support/drivers/sql-clients.ts";
import { EXPECTED_HISTORIES, runElections } from "../../support/election.ts";
import { CLIENTS, type Connect, type ConnectRest, REST_CLIENTS } from "../../support/redis/clients.ts";
import { startMongo } from "../../support/servers/mongodb.ts";
import { startMysql } from "../../support/servers/mysql.ts";
import { startPostgres } from "../../support/servers/postgres.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { storageFolder } from "../../support/servers/storage-folder.ts";
import { overRest } from "../../support/upstash/over-rest.ts";
import { connectMongo, connectMysql } from "./clients.ts";
import type { Order } from "./entries/scenarios.ts";
import { useWorker } from "./workerd.ts";

const [postgres, mariadb, mongo, ...redisServers] = await Promise.all([
  startPostgres(),
  startMysql(),
  startMongo(),
  startRedis(),
  startRedis(),
  startRedis(),
]);
const folder = storageFolder();
afterAll(async () => {
  await Promise.all([postgres, mariadb, mongo, ...redisServers].map((server) => server.stop()));
  folder.remove();
});

const runInWorker = await useWorker<Order>("scenarios.ts");
const redisUrl = redisServers[0].url;
const store = memory();

interface Connection {
  transport: Transport | Quorum;
  close(): unknown;
}

function connectSql(kind: Kind, address: string): Connection {
  const client = OPEN[kind](address);
  return { transport: database(client), close: () => close(client) };
}

function connectQuorum(): Connection {
  const clients = redisServers.map(({ url }) => new Redis(url));
  const stores = clients.map((client) => ioredis(client));

  return {
    // Without `maxTtl: 0`, servers that have just started would not vote.
    transport: quorum(stores, { maxTtl: 0, timeout: "10s" }),
    close() {
      for (const client of clients) client.disconnect();
    },
  };
}

/** Each candidate gets its own connection. */
const BACKENDS: Record<string, () => Connection | Promise<Connection>> = {
  "over ioredis": () => CLIENTS["ioredis 6"](redisUrl),
  "over node-redis": () => (CLIENTS["node-redis 6"] as Connect)(redisUrl),
  "over Valkey GLIDE": () => (CLIENTS["Valkey GLIDE"] as Connect)(redisUrl),
  "over Bun's client": () => (CLIENTS.Bun as Connect)(redisUrl),
  "over Upstash's REST API": () => overRest(REST_CLIENTS.REST)(redisUrl),
  "over @upstash/redis": () => overRest(REST_CLIENTS["@upstash/redis"] as ConnectRest)(redisUrl),
  "on a quorum": connectQuorum,
  "in memory": () => ({ transport: store, close() {} }),
  "with pg": () => connectSql("pg", postgres.url),
  "with postgres.js": () => connectSql("postgres.js", postgres.url),
  "with node:sqlite": () => connectSql("node:sqlite", `${folder.path}/locks`),
  "with mysql2": () => connectMysql(mariadb.url),
  "on MongoDB": () => connectMongo(mongo.url),
};

test.concurrent.for(Object.entries(BACKENDS))(
  "one candidate at a time leads %s",
  async ([name, connect], { expect, onTestFinished }) => {
    async function open(options: LocksOptions) {
      const connection = await connect();
      onTestFinished(async () => void (await connection.close()));
      return createLocks(connection.transport, options);
    }

    expect(await runElections({ lead, open, name })).toEqual(EXPECTED_HISTORIES);
  },
);

test.concurrent.for(["Durable Objects", "D1"] as const)(
  "one candidate at a time leads on %s",
  async (backend, { expect }) => {
    expect(await runInWorker({ scenario: "leader", backend })).toEqual(EXPECTED_HISTORIES);
  },
);
