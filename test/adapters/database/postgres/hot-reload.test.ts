// A development server evaluates holdfast again after every edit, while the application's pg clients live on.
import { drizzle } from "drizzle-orm/node-postgres";
import { Kysely, PostgresDialect } from "kysely";
import { Client, Pool, type PoolClient } from "pg";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { type DatabaseTransport, database } from "../../../../adapters/database.ts";
import { createLocks } from "../../../../src/index.ts";
import { startPostgres } from "../../../support/servers/postgres.ts";

const server = await startPostgres();
afterAll(server.stop);

vi.resetModules();
const reloaded = await import("../../../../adapters/database.ts");

function openPool(): Pool {
  const pool = new Pool({ connectionString: server.url, max: 1, idleTimeoutMillis: 0 });
  onTestFinished(() => pool.end());
  return pool;
}

/** Resolves to the pool's only connection, after returning it to the pool. */
async function getIdleConnection(pool: Pool): Promise<PoolClient> {
  const connection = await pool.connect();
  connection.release();
  return connection;
}

async function runGuardedTransaction(store: DatabaseTransport, db: object): Promise<void> {
  await using locks = createLocks(store);
  await locks.request("job", (lease) => store.transaction(db, lease, () => {}));
}

test.each([
  ["a pool", () => new Pool()],
  ["a sealed pool", () => Object.seal(new Pool())],
  ["a single client", () => new Client()],
])("a hot reload adds no error listener to %s", (_, createClient) => {
  const client = createClient();
  database(client);

  reloaded.database(client);

  expect(client.listenerCount("error")).toBe(1);
});

test("a pool gets its error listener back if a hot reload has removed it", () => {
  const pool = new Pool();
  database(pool);
  pool.removeAllListeners("error");

  reloaded.database(pool);

  expect(pool.listenerCount("error")).toBe(1);
});

test("the application's error listener does not stand in for ours", () => {
  const onError = () => {};
  const pool = new Pool().on("error", onError);
  database(pool);

  pool.off("error", onError);

  expect(pool.listenerCount("error")).toBe(1);
});

test("a custom client may use the name listeners for something else", () => {
  const client = { query: async () => [], on: () => client, off: () => client, listeners: new Map() };

  expect(() => database(client)).not.toThrow();
});

test.each([
  ["pg", (pool: Pool) => pool],
  ["Drizzle", (pool: Pool) => drizzle(pool)],
])("a hot reload adds no error listener to the connection of a transaction in %s", async (_, createDb) => {
  const [locksPool, pool] = [openPool(), openPool()];
  const connection = await getIdleConnection(pool);
  await runGuardedTransaction(database(locksPool), createDb(pool));
  const listenersBefore = connection.listenerCount("error");

  await runGuardedTransaction(reloaded.database(locksPool), createDb(pool));

  expect(connection.listenerCount("error")).toBe(listenersBefore);
});

test("a hot reload does not wrap Kysely's connection again", async () => {
  const [locksPool, pool] = [openPool(), openPool()];
  const db = new Kysely({ dialect: new PostgresDialect({ pool }) });
  const wire = (await getIdleConnection(pool)).connection;
  await runGuardedTransaction(database(locksPool), db);
  const emitBefore = wire.emit;

  await runGuardedTransaction(reloaded.database(locksPool), db);

  expect(wire.emit).toBe(emitBefore);
});
