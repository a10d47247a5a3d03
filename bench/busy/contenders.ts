// The libraries of the busy server. holdfast has its two recommended connections, as do the peers on PostgreSQL. Those on
// MySQL and MongoDB have their clients' larger default pools.
import { Client } from "pg";
import type * as mongodbAdapter from "../../adapters/mongodb.ts";
import type { Transport } from "../../src/index.ts";
import { MongoClient } from "../../test/support/drivers/mongodb.ts";
import { contenders } from "../contenders/all.ts";
import { type Address, runCycle, TTL } from "../contenders/contender.ts";
import { REQUEST } from "../contenders/holdfast.ts";
import { UPSTASH_LOCK } from "../contenders/peers.ts";
import {
  type Acquire,
  openLocks,
  openMysqlPool,
  openPool,
  openSqlite,
  openStore,
  overVerrou,
  verrou,
} from "../database/contenders.ts";
import type { Environment } from "../database/environment.ts";
import { built } from "../support/built.ts";

type Database = "PostgreSQL" | "MySQL" | "MongoDB" | "SQLite";

/** The `url` of SQLite is a folder, in which each library has its own file. */
export type Backend = { kind: Database; url: string } | { kind: "REST"; address: Address };

/** Acquires and releases one lock. */
type Cycle = (name: string) => Promise<unknown>;

const VERROU = "verrou";
const INSERT_AND_DELETE = "insert and delete";

const KNEX_DEFAULT_CONNECTIONS = 10;

/** The connections end with the process. */
const keepOpen = (): void => {};

/** The libraries of each database: holdfast, and then its peers, with the baseline first. */
const LIBRARIES: Record<Database, Record<string, (url: string) => Promise<Cycle>>> = {
  PostgreSQL: {
    [REQUEST]: (postgresUrl) => requestOver(openStore(openPool({ postgresUrl } as Environment, keepOpen))),
    [VERROU]: (postgresUrl) => cycleOver(overVerrou({ postgresUrl } as Environment, keepOpen)),
    "session advisory locks": openAdvisoryLocks,
  },
  MySQL: {
    [REQUEST]: (url) => requestOver(openStore(openMysqlPool(url, keepOpen))),
    [VERROU]: (mysqlUrl) =>
      cycleOver(verrou("mysql2", "mysqlUrl", KNEX_DEFAULT_CONNECTIONS)({ mysqlUrl } as Environment, keepOpen)),
  },
  MongoDB: {
    [REQUEST]: (url) => requestOver(openMongoStore(url)),
    [INSERT_AND_DELETE]: openMongoInserts,
  },
  SQLite: {
    [REQUEST]: (folder) => requestOver(openStore(openSqlite(`${folder}/holdfast.db`, keepOpen))),
    [INSERT_AND_DELETE]: openSqliteInserts,
  },
};

export function peersOf({ kind }: Backend): string[] {
  return kind === "REST" ? [UPSTASH_LOCK] : Object.keys(LIBRARIES[kind]).filter((name) => name !== REQUEST);
}

export async function openContender(name: string, backend: Backend): Promise<Cycle> {
  if (backend.kind !== "REST") return LIBRARIES[backend.kind][name]!(backend.url);

  const client = await contenders("REST", [name])[0]!.open(backend.address);
  return (lock) => runCycle(client, lock);
}

async function requestOver(transport: Promise<Transport>): Promise<Cycle> {
  const locks = await openLocks(await transport, keepOpen);
  return (lock) => locks.request(lock, () => {});
}

async function cycleOver(opening: Promise<Acquire>): Promise<Cycle> {
  const acquire = await opening;
  return async (lock) => (await acquire(lock))();
}

async function openMongoStore(url: string): Promise<Transport> {
  const { mongodb, mongoClientOptions } = await built<typeof mongodbAdapter>("mongodb");
  return mongodb(new MongoClient(url, mongoClientOptions).db());
}

/** The least that a durable lock can do. It has no fencing token, and never takes over an expired lock. */
async function openMongoInserts(url: string): Promise<Cycle> {
  const writeConcern = { w: 1, journal: true };
  const locks = new MongoClient(url).db().collection<{ _id: string; expires: Date }>("plain_locks", { writeConcern });
  return async (_id) => {
    const owned = { _id, token: crypto.randomUUID() };
    await locks.insertOne({ ...owned, expires: new Date(Date.now() + TTL) });
    await locks.deleteOne(owned);
  };
}

async function openSqliteInserts(folder: string): Promise<Cycle> {
  const file = openSqlite(`${folder}/plain.db`, keepOpen);
  file.exec("CREATE TABLE plain_locks (name text PRIMARY KEY, token, expires)");
  const insert = file.prepare("INSERT INTO plain_locks VALUES (?, ?, ?)");
  const remove = file.prepare("DELETE FROM plain_locks WHERE name = ? AND token = ?");
  return async (name) => {
    const token = crypto.randomUUID();
    insert.run(name, token, Date.now() + TTL);
    remove.run(name, token);
  };
}

/** Each session holds many locks at once. That is their best case, and only works because no lock is ever busy. */
async function openAdvisoryLocks(url: string): Promise<Cycle> {
  const sessions = await Promise.all([openSession(url), openSession(url)]);
  let cycles = 0;
  return async (lock) => {
    const call = sessions[cycles++ % sessions.length]!;
    await call("pg_try_advisory_lock", lock);
    await call("pg_advisory_unlock", lock);
  };
}

/** Resolves to a function that calls a PostgreSQL function with a lock's hash, once the earlier calls have ended. */
async function openSession(url: string): Promise<(name: string, lock: string) => Promise<unknown>> {
  const client = new Client(url);
  await client.connect();

  let last: Promise<unknown> = Promise.resolve();
  return (name, lock) => {
    last = last.then(() => client.query({ name, text: `SELECT ${name}(hashtextextended($1, 0))`, values: [lock] }));
    return last;
  };
}
