import { DatabaseSync } from "node:sqlite";
import { Client, Pool } from "pg";
import postgres from "postgres";
import type * as databaseAdapter from "../../adapters/database.ts";
import { mysql2Options, pgOptions } from "../../adapters/database.ts";
import type * as ioredisAdapter from "../../adapters/ioredis.ts";
import type * as mongodbAdapter from "../../adapters/mongodb.ts";
import type * as holdfast from "../../src/index.ts";
import { MongoClient } from "../../test/support/drivers/mongodb.ts";
import { createPool } from "../../test/support/drivers/mysql.ts";
import { openIoredis } from "../contenders/clients.ts";
import { type LockClient, TTL } from "../contenders/contender.ts";
import { built } from "../support/built.ts";
import type { RunContext } from "../support/suite.ts";
import type { Defer, Environment } from "./environment.ts";

export type Acquire = LockClient["acquire"];

/** Opens one lock implementation with its own connections. */
export type OpenContender = (environment: Environment, defer: Defer) => Promise<Acquire>;

export const OVER_PG = "holdfast, pg";
const OVER_POSTGRES_JS = "holdfast, postgres.js";
export const VERROU = "verrou, PostgreSQL";
export const VERROU_ON_MYSQL = "verrou, MySQL";

export function openPool({ postgresUrl }: Environment, defer: Defer): Pool {
  // `end` resolves before the connections have closed, so stopping the server may still drop them.
  const pool = new Pool({ ...pgOptions, connectionString: postgresUrl }).on("error", () => {});
  defer(() => pool.end());
  return pool;
}

export async function openStore(client: object): Promise<databaseAdapter.DatabaseTransport> {
  return (await built<typeof databaseAdapter>("database")).database(client);
}

export async function openLocks(transport: holdfast.Transport, defer: Defer): Promise<holdfast.Locks> {
  const { createLocks } = await built<typeof holdfast>("index");
  const locks = createLocks(transport, { ttl: TTL, wait: Number.POSITIVE_INFINITY });
  defer(() => locks.close());
  return locks;
}

function holdfastOver(connect: (environment: Environment, defer: Defer) => Promise<holdfast.Transport>): OpenContender {
  return async (environment, defer) => {
    const locks = await openLocks(await connect(environment, defer), defer);
    return async (name) => {
      const lease = await locks.acquire(name);
      return () => lease.release();
    };
  };
}

export const overPg: OpenContender = holdfastOver((environment, defer) => openStore(openPool(environment, defer)));

const overPostgresJs = holdfastOver(({ postgresUrl }, defer) => {
  const sql = postgres(postgresUrl, { max: 2 });
  defer(() => sql.end());
  return openStore(sql);
});

export function openSqlite(path: string, defer: Defer): DatabaseSync {
  const file = new DatabaseSync(path);
  defer(() => file.close());
  file.exec("PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL");
  return file;
}

export function openMysqlPool(uri: string, defer: Defer): object {
  const pool = createPool({ ...mysql2Options, uri });
  defer(() => pool.end());
  return pool;
}

const overSqlite = holdfastOver(({ sqliteFile }, defer) => openStore(openSqlite(sqliteFile as string, defer)));

const overMysql = holdfastOver(({ mysqlUrl }, defer) => openStore(openMysqlPool(mysqlUrl as string, defer)));

const overMongo = holdfastOver(async ({ mongoUrl }, defer) => {
  const client = new MongoClient(mongoUrl as string);
  defer(() => client.close());
  return (await built<typeof mongodbAdapter>("mongodb")).mongodb(client.db());
});

const overRedis = holdfastOver(async ({ redisPort }, defer) => {
  const { client, close } = await openIoredis({ port: redisPort });
  defer(close);
  return (await built<typeof ioredisAdapter>("ioredis")).ioredis(client as never);
});

const advisory: OpenContender = async ({ postgresUrl }, defer) => {
  const client = new Client(postgresUrl);
  await client.connect();
  defer(() => client.end());
  const call = (name: string, lock: string) =>
    client.query({ name, text: `SELECT ${name}(hashtextextended($1, 0))`, values: [lock] });
  return async (name) => {
    await call("pg_advisory_lock", name);
    return () => call("pg_advisory_unlock", name);
  };
};

export function verrou(client: string, address: "postgresUrl" | "mysqlUrl", connections = 2): OpenContender {
  return async (environment, defer) => {
    // Import through variables, so that type checking does not need bench/node_modules.
    const [{ LockFactory }, { knexStore }, { default: knex }] = await Promise.all(
      ["@verrou/core", "@verrou/core/drivers/knex", "knex"].map((name) => import(name)),
    );
    const connection = knex({ client, connection: environment[address], pool: { max: connections } });
    defer(() => connection.destroy());
    const locks = new LockFactory(knexStore({ connection }).factory());
    return async (name) => {
      const lock = locks.createLock(name, TTL);
      if (!(await lock.acquire())) throw new Error("verrou gave up waiting");
      return () => lock.release();
    };
  };
}

export const overVerrou: OpenContender = verrou("pg", "postgresUrl");

/** The lock implementations by name, in table order. */
export function contendersFor(
  { sqliteFile, mysqlUrl, mongoUrl }: Environment,
  { peers }: RunContext,
): [string, OpenContender][] {
  return Object.entries({
    [OVER_PG]: overPg,
    [OVER_POSTGRES_JS]: overPostgresJs,
    ...(sqliteFile && { "holdfast, node:sqlite": overSqlite }),
    ...(mysqlUrl && { "holdfast, MySQL": overMysql }),
    ...(mongoUrl && { "holdfast, MongoDB": overMongo }),
    "holdfast, Redis": overRedis,
    "session advisory lock, pg": advisory,
    ...(peers && { [VERROU]: overVerrou }),
    ...(peers && mysqlUrl && { [VERROU_ON_MYSQL]: verrou("mysql2", "mysqlUrl") }),
  });
}
