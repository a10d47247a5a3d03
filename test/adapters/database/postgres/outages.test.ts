// A pg pool whose statements hang, on the server or on the network.
import { Client, Pool, type PoolConfig } from "pg";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { database } from "../../../../adapters/database.ts";
import { createLocks, type Locks } from "../../../../src/index.ts";
import { poolAt } from "../../../support/drivers/postgres.ts";
import { startTcpProxy } from "../../../support/network/tcp-proxy.ts";
import { outcome } from "../../../support/outcome.ts";
import { startPostgres } from "../../../support/servers/postgres.ts";
import { countSessions, hangCommits } from "../../../support/servers/postgres-stall.ts";
import { until } from "../../../support/until.ts";

const server = await startPostgres();
const admin = poolAt(server.url);
await admin.query(database(admin).schema);
afterAll(() => admin.end().finally(server.stop));

const STILL_RUNNING = /still running/;

function locksWith(config: PoolConfig, commandTimeout = 5000): Locks {
  const { host, port } = server;
  const pool = new Pool({ host, port, user: "postgres", max: 2, query_timeout: 300, ...config });
  const locks = createLocks(database(pool), { prefix: "", ttl: "5m", wait: 0, maxAttempts: 1, commandTimeout });
  onTestFinished(() => locks.close({ grace: 0 }).then(() => pool.end()));
  return locks;
}

const errorOf = async (locks: Locks, name: string = crypto.randomUUID()) =>
  `${Object((await outcome(locks.request(name, () => {}))).error).message ?? ""}`;

const works = (locks: Locks, name?: string) => expect.poll(() => errorOf(locks, name), { timeout: 10_000 }).toBe("");

async function proxied() {
  const proxy = await startTcpProxy(server.port, server.host);
  onTestFinished(() => proxy.close());
  return { proxy, address: { host: "127.0.0.1", port: proxy.port } };
}

test("while commits hang, the sessions stay near the pool's size, and locks work again afterwards", async () => {
  const locks = locksWith({ application_name: "stalled" });
  await works(locks);
  const resume = await hangCommits(admin);
  for (let round = 0; round < 2; round++) {
    const errors = await Promise.all(Array.from({ length: 10 }, () => errorOf(locks)));
    expect(errors).not.toContain("");
  }
  expect(await countSessions(admin, "stalled")).toBeLessThanOrEqual(6);
  await until(async () => /still running.*SyncRep.*standby/.test(await errorOf(locks)), "no error named the cause");
  await resume();
  await works(locks);
});

/** As long as dd-trace's, which is longer than the part of a statement that identifies it. */
const COMMENT = `/*dddbs='shop',traceparent='${"0".repeat(200)}'*/`;

/** A connection whose statements a tracer changes. */
function tracedClient(trace: (text: string) => string): PoolConfig["Client"] {
  return class extends Client {
    override query(...[statement, ...rest]: never[]): never {
      return Reflect.apply(super.query, this, [
        { ...Object(statement), text: trace(Object(statement).text) },
        ...rest,
      ]) as never;
    }
  };
}

test.each<[string, (text: string) => string]>([
  ["no comment", (text) => text],
  ["a comment before each statement", (text) => `${COMMENT} ${text}`],
  ["a comment after each statement", (text) => `${text} ${COMMENT}`],
])("a row that somebody has locked stops only its own lock, with %s", async (_, trace) => {
  const locks = locksWith({ application_name: "one row", Client: tracedClient(trace) });
  await works(locks, "edited");
  const editor = await admin.connect();
  onTestFinished(() => editor.release(true));
  await editor.query("BEGIN; SELECT FROM holdfast.locks WHERE key = 'edited' FOR UPDATE");
  await until(async () => STILL_RUNNING.test(await errorOf(locks, "edited")), "statements were still sent");
  await works(locks);
  expect(await countSessions(admin, "one row")).toBeLessThanOrEqual(6);
  await editor.query("COMMIT");
  // A statement that timed out may acquire the lock now, so the holder is unknown.
  await locks.forceRelease("edited");
  await works(locks, "edited");
});

test("after a proxy drops a hanging statement's connection, the next call reports that it is still running", async () => {
  const name = "given up";
  const { proxy, address } = await proxied();
  const locks = locksWith({ ...address, query_timeout: 60_000, application_name: name }, 30_000);
  await works(locks, name);
  const editor = await admin.connect();
  onTestFinished(() => editor.release(true));
  await editor.query("BEGIN");
  await editor.query("SELECT FROM holdfast.locks WHERE key = $1 FOR UPDATE", [name]);

  const error = errorOf(locks, name);
  const waiting = "SELECT FROM pg_stat_activity WHERE application_name = $1 AND wait_event_type = 'Lock'";
  await expect
    .poll(async () => (await admin.query(waiting, [name])).rowCount, { message: "the statement did not hang" })
    .toBeTruthy();
  await admin.query("SELECT pg_sleep(1.1)");
  proxy.cut();
  await error;
  expect(await errorOf(locks, name)).toMatch(STILL_RUNNING);
});

test("a lock works again after its statement was lost on the network, even while another lock's statement hangs", async () => {
  const { proxy, address } = await proxied();
  const [locks, other] = [locksWith(address), locksWith({})];
  await works(locks, "old");
  const editor = await admin.connect();
  onTestFinished(() => editor.release(true));
  await editor.query("BEGIN; SELECT FROM holdfast.locks WHERE key = 'old' FOR UPDATE");
  await errorOf(other, "old");
  await admin.query("SELECT pg_sleep(1.5)");
  proxy.forget();
  expect(await errorOf(locks, "lost")).toMatch(/timeout/);
  await works(locks, "lost");
});

test("a pool that was connecting during a failover recovers if it has connectionTimeoutMillis", async () => {
  const { proxy, address } = await proxied();
  const locks = locksWith({ ...address, connectionTimeoutMillis: 300 });
  proxy.blackhole(true);
  const errors = Promise.all([errorOf(locks), errorOf(locks)]);
  await expect.poll(() => proxy.connections, { message: "the pool did not connect" }).toBe(2);
  proxy.forget();
  proxy.blackhole(false);
  expect((await errors).join()).not.toContain("connectionTimeoutMillis");
  await works(locks);
});

test("without connectionTimeoutMillis, the errors of a stuck pool advise it", async () => {
  const { proxy, address } = await proxied();
  const locks = locksWith(address, 200);
  proxy.blackhole(true);
  expect(await errorOf(locks)).toContain("connectionTimeoutMillis");
  await proxy.close();
});

test("a role that cannot see pg_stat_activity recovers from a timeout", async () => {
  await admin.query("CREATE USER blind IN ROLE pg_write_all_data; GRANT SELECT ON holdfast.locks TO blind");
  await admin.query("REVOKE SELECT ON pg_stat_activity FROM PUBLIC");
  onTestFinished(async () => void (await admin.query("GRANT SELECT ON pg_stat_activity TO PUBLIC")));
  const { proxy, address } = await proxied();
  const locks = locksWith({ ...address, user: "blind", database: "postgres" });
  await works(locks);
  proxy.forget();
  expect(await errorOf(locks)).toMatch(/timeout/);
  await works(locks);
});
