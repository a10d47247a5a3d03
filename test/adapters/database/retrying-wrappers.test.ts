// A wrapper that resends a release hides the response of the copy that has freed the lock.
import { neonConfig } from "@neondatabase/serverless";
import { Client, Pool } from "pg";
import postgres from "postgres";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { database } from "../../../adapters/database.ts";
import { createLocks } from "../../../src/index.ts";
import { type PostgresServer, startPostgres } from "../../support/servers/postgres.ts";
import { neonOver } from "./support/neon.ts";

type Send = (...args: unknown[]) => Promise<unknown>;

let server: PostgresServer;
beforeAll(async () => {
  server = await startPostgres();
});
afterAll(() => server?.stop());

function closeAfterTest<Opened extends { end(): Promise<unknown> }>(client: Opened): Opened {
  onTestFinished(async () => void (await client.end()));
  return client;
}

const openPool = (PoolClass = Pool) => closeAfterTest(new PoolClass({ connectionString: server.url }));
const openPostgresJs = () => closeAfterTest(postgres(server.url, { onnotice() {} }));

async function openConnection(): Promise<Client> {
  const client = closeAfterTest(new Client(server.url));
  await client.connect();
  return client;
}

let losesNextResponse = false;

function withRetry(send: Send): Send {
  return async (...args) => {
    if (losesNextResponse) {
      losesNextResponse = false;
      await send(...args);
    }
    return send(...args);
  };
}

function addRetry(client: object, method: string): object {
  return Object.assign(client, { [method]: withRetry(Object(client)[method].bind(client)) });
}

class RetryingPool extends Pool {
  override query(...args: unknown[]): never {
    return withRetry(super.query.bind(this) as Send)(...args) as never;
  }
}

function openRetryingNeon(): object {
  const sql = neonOver(openPool());
  neonConfig.fetchFunction = withRetry(neonConfig.fetchFunction);
  return sql;
}

describe("a release that has freed its lock reports no loss", () => {
  test.for<[string, () => object | Promise<object>]>([
    ["a pool's replaced query", () => addRetry(openPool(), "query")],
    ["a subclass of Pool", () => openPool(RetryingPool)],
    ["a connection's replaced query", async () => addRetry(await openConnection(), "query")],
    ["a replaced unsafe of postgres.js", () => addRetry(openPostgresJs(), "unsafe")],
    ["Neon's fetchFunction", openRetryingNeon],
  ])("behind %s", async ([, open]) => {
    await using locks = createLocks(database(await open(), { wakeups: false }));
    const lease = await locks.acquire(crypto.randomUUID());

    losesNextResponse = true;

    expect(await lease.release()).toBe(true);
  });
});

test.for<[string, () => object | Promise<object>]>([
  ["a pool", () => openPool()],
  ["a connection", openConnection],
  ["postgres.js", openPostgresJs],
])("without a wrapper, %s reports a lock that has vanished", async ([, open]) => {
  await using locks = createLocks(database(await open(), { wakeups: false }), { onEvent() {} });
  const lease = await locks.acquire(crypto.randomUUID());

  await openPool().query("DELETE FROM holdfast.locks");

  expect(await lease.release()).toBe(false);
});
