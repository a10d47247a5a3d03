// The manual's clients, with their real timeouts, in a failover, in a stall and behind a pooler.
import { setTimeout as sleep } from "node:timers/promises";
import { Pool } from "pg";
import postgres from "postgres";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { type DatabaseOptions, database, pgOptions } from "../../../../adapters/database.ts";
import { createLocks, type Locks } from "../../../../src/index.ts";
import { poolAt } from "../../../support/drivers/postgres.ts";
import { startTcpProxy } from "../../../support/network/tcp-proxy.ts";
import { failsWith, outcome } from "../../../support/outcome.ts";
import { startPgBouncer } from "../../../support/servers/pgbouncer.ts";
import { startPostgres } from "../../../support/servers/postgres.ts";
import { countSessions, hangCommits } from "../../../support/servers/postgres-stall.ts";
import { findLostUpdates } from "./support/lost-updates.ts";

const server = await startPostgres();
const admin = poolAt(server.url);
await admin.query(`${database(admin).schema} CREATE USER locks SUPERUSER`);
afterAll(() => admin.end().finally(server.stop));

const CLIENTS = {
  pg: (connectionString: string) => new Pool({ ...pgOptions, connectionString }),
  "postgres.js": (url: string) => postgres(url, { max: 2, connect_timeout: 5, query_timeout: 10, onnotice() {} }),
};

function locksOver(client: { end(): Promise<void> }, options?: DatabaseOptions): Locks {
  const locks = createLocks(database(client, options));
  onTestFinished(() => locks.close({ grace: 0 }).then(() => client.end()));
  return locks;
}

const request = (locks: Locks) => locks.request(crypto.randomUUID(), () => true);

/** Requests two locks a second, and resolves to the outcomes once the time is over and they have settled. */
async function requestFor(seconds: number, locks: Locks, meanwhile: () => unknown = () => {}) {
  const calls = [];
  while (calls.length < 2 * seconds) {
    calls.push(outcome(request(locks)));
    await sleep(500);
  }
  await meanwhile();
  return Promise.all(calls);
}

async function startPooler(poolSize?: number): Promise<string> {
  const pooler = await startPgBouncer(server, poolSize);
  onTestFinished(pooler.stop);
  return pooler.url;
}

test("two busy processes share statements and exclude each other through PgBouncer", async () => {
  expect(await findLostUpdates(await startPooler(3))).toEqual([]);
});

test("postgres.js recovers if the connections that it opened during a failover stay silent", async () => {
  const proxy = await startTcpProxy(server.port, server.host);
  onTestFinished(() => proxy.close());
  const locks = locksOver(CLIENTS["postgres.js"](`postgres://postgres@127.0.0.1:${proxy.port}/postgres`));
  await Promise.all([request(locks), request(locks)]);
  proxy.blackhole(true);
  await requestFor(20, locks, () => {
    proxy.forget();
    proxy.blackhole(false);
  });
  expect(await request(locks.withOptions({ wait: "30s" }))).toBe(true);
});

test.each(["directly", "through PgBouncer"])("a stall of 45 s does not add up sessions, %s", async (way) => {
  const application = way.replace(" ", "-");
  const url = way === "directly" ? server.url : await startPooler();
  const locks = locksOver(CLIENTS.pg(`${url}?application_name=${application}`), { wakeups: false });
  await request(locks);
  const resume = await hangCommits(admin);
  await requestFor(45, locks, async () => {
    expect(await countSessions(admin, application)).toBeOneOf([2, 3, 4, 5, 6]);
    await resume();
  });
  expect(await request(locks)).toBe(true);
});

test("the query_timeout of postgres.js lets an acquisition succeed without its synchronous standby", async () => {
  const locks = locksOver(postgres(server.url, { max: 2, query_timeout: 1, onnotice() {} }));
  await hangCommits(admin);
  expect(await request(locks)).toBe(true);
});

test("postgres.js with max_pipeline: 1 serves concurrent locks behind PgBouncer", async () => {
  const options = { max: 2, prepare: false, max_pipeline: 1 };
  const locks = locksOver(postgres(await startPooler(), options), { wakeups: false });
  for (const length of [1, 5, 5, 20])
    expect(await Promise.all(Array.from({ length }, () => request(locks)))).toHaveLength(length);
});

test("behind PgBouncer, only a separate user keeps the locks from waiting for the application", async () => {
  const url = await startPooler(1);
  const [same, separate] = [url, url.replace("postgres@", "locks@")].map((each) =>
    locksOver(CLIENTS.pg(each), { wakeups: false }).withOptions({ wait: 0, commandTimeout: "1s" }),
  );
  const application = poolAt(url);
  const tx = await application.connect();
  onTestFinished(() => {
    tx.release(true);
    return application.end();
  });
  await tx.query("BEGIN");
  expect(await request(separate as Locks)).toBe(true);
  await failsWith("BACKEND", request(same as Locks));
});
