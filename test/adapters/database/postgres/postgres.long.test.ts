import { setTimeout as sleep } from "node:timers/promises";
import { PGlite } from "@electric-sql/pglite";
import { drizzle } from "drizzle-orm/pglite";
import { afterAll, afterEach, expect, onTestFinished, test } from "vitest";
import { database } from "../../../../adapters/database.ts";
import { createLocks } from "../../../../src/index.ts";
import { Clients } from "../../../support/drivers/sql-clients.ts";
import { startTcpProxy } from "../../../support/network/tcp-proxy.ts";
import { expectBackendError, failsWith } from "../../../support/outcome.ts";
import { runCommand } from "../../../support/processes/command.ts";
import { startPostgres } from "../../../support/servers/postgres.ts";
import { inVirtualTime } from "./support/virtual-time.ts";

const server = await startPostgres("wal_level=logical", "max_connections=400");
const clients = new Clients();
afterEach(() => clients.close());
afterAll(() => server.stop());

test("replication of all tables keeps working after a rejected acquire, and after following the error's advice", async () => {
  const admin = clients.open("pg", server.url);
  async function newDatabase(name: string) {
    await admin.query(`CREATE DATABASE ${name}`);
    const pool = clients.open("pg", server.url.replace(/postgres$/, name));
    await pool.query("CREATE TABLE notes (id int)");
    return pool;
  }
  const [publisher, subscriber] = [await newDatabase("publisher"), await newDatabase("subscriber")];
  async function replicates(id: number): Promise<void> {
    await publisher.query(`INSERT INTO notes VALUES (${id})`);
    const hasArrived = async () => !!(await subscriber.query(`SELECT FROM notes WHERE id = ${id}`)).rowCount;
    await expect.poll(hasArrived, { message: "the replication stopped" }).toBe(true);
  }
  await publisher.query("CREATE PUBLICATION everything FOR ALL TABLES");
  // On the same server as its publisher, a subscription cannot create its own slot.
  await publisher.query("SELECT pg_create_logical_replication_slot('everything', 'pgoutput')");
  const { port } = (await admin.query("SHOW port")).rows[0];
  await subscriber.query(`CREATE SUBSCRIPTION everything
    CONNECTION 'postgres://postgres@127.0.0.1:${port}/publisher' PUBLICATION everything WITH (create_slot = false)`);
  await replicates(1);

  await using locks = createLocks(database(publisher));
  const { message } = await expectBackendError(locks.acquire("a"), /a publication/, /on each subscriber first/);
  await replicates(2);
  for (const db of [subscriber, publisher]) await db.query(message.split("\n\n")[1] ?? "");
  await locks.request("a", () => {});
  await replicates(3);
});

test("a high-latency holder keeps its lock while 100 low-latency clients wait, and each gets its turn", async () => {
  const proxy = await startTcpProxy(server.port, server.host);
  onTestFinished(() => proxy.close());
  proxy.delay(40);
  const pool = clients.open("pg", `postgres://postgres@127.0.0.1:${proxy.port}/postgres`);
  await using distant = createLocks(database(pool), { ttl: "9s" });
  const { waiters } = await distant.request("b", async () => {
    // Run the waiters in another process, because on a busy machine they would delay this event loop for longer than a
    // reservation lasts.
    const waiters = runCommand(process.execPath, [`${import.meta.dirname}/support/waiters-child.ts`, server.url, "b"]);
    await sleep(20_000);
    return { waiters };
  });
  expect((await waiters).stdout).toBe("100\n");
});

/** A pool whose round trips take 2 ms, so that it serves a few hundred locks a second. */
async function distantPool() {
  const proxy = await startTcpProxy(server.port, server.host);
  onTestFinished(() => proxy.close());
  proxy.delay(1);
  return clients.open("pg", `postgres://postgres@127.0.0.1:${proxy.port}/postgres`);
}

test.each([
  ["a pool", "10s"],
  ["a pool", "1s"],
  ["a wrapper around a pool", "10s"],
] as const)("%s recovers from a 15 s stall under steady load, with wait: %s", async (kind, wait) => {
  const pool = await distantPool();
  const client = kind === "a pool" ? pool : { query: (text: string, values: string[]) => pool.query(text, values) };
  const locks = createLocks(database(client, { table: "stall.locks" }), { wait });
  await locks.request("creates the table", () => {});
  let streak = 0;
  const request = () =>
    locks
      .request(crypto.randomUUID(), () => {})
      .then(
        () => streak++,
        () => {
          streak = 0;
        },
      );
  const load = setInterval(request, 14);
  try {
    await clients.open("pg", server.url).query("BEGIN; LOCK stall.locks; SELECT pg_sleep(15); COMMIT");
    expect(pool.waitingCount).toBeLessThanOrEqual(64);
    await expect.poll(() => streak, { message: "calls did not succeed again" }).toBeGreaterThan(300);
  } finally {
    clearInterval(load);
    await locks.close();
  }
});

test("a holder keeps its lock during a burst of 10,000 requests from its own process", async () => {
  // On a real clock, a busy machine needs so long for these calls that the event loop stalls for most of the TTL.
  const { pool, runToEnd } = inVirtualTime(clients.open("pg", server.url), { roundTrip: 4 });
  const locks = createLocks(database(pool, { table: "burst.locks", wakeups: false }));
  // Shorter than the 4 s for which the burst stays queued, so a renewal has to overtake it.
  const held = locks.request("holder", { ttl: "3s" }, async (lease) => {
    await Promise.allSettled(Array.from({ length: 10_000 }, (_, index) => locks.request(`burst ${index}`, () => {})));
    return lease.verify();
  });

  expect(await runToEnd(held.finally(() => locks.close()))).toBe(true);
}, 600_000);

test("a handover takes about as many writes with 100 clients as with 10", async () => {
  const proxy = await startTcpProxy(server.port, server.host);
  onTestFinished(() => proxy.close());
  proxy.delay(1);
  let reservations = 0;
  async function writesPerHandover(size: number): Promise<number> {
    let [writes, handovers, writesBefore] = [0, 0, 0];
    async function compete(): Promise<void> {
      const pool = clients.open("pg", `postgres://postgres@127.0.0.1:${proxy.port}/postgres`);
      const query = pool.query.bind(pool) as (statement: object) => unknown;
      pool.query = ((statement: { text: string }) => {
        const isReservation = statement.text.startsWith("WITH reserved");
        if (isReservation) reservations++;
        if ((isReservation || statement.text.includes("AS outcome")) && handovers < 400) writes++;
        return query(statement);
      }) as never;
      await using locks = createLocks(database(pool), { wait: "100s" });
      while (handovers < 400)
        await locks.request(`crowd ${size}`, () => {
          // The first hundred form the queue.
          if (++handovers === 100) writesBefore = writes;
          return sleep(5);
        });
    }
    await Promise.all(Array.from({ length: size }, compete));
    return (writes - writesBefore) / 300;
  }
  expect(await writesPerHandover(100)).toBeLessThan(2 * (await writesPerHandover(10)));
  expect(reservations, "reservations are recognized").toBeGreaterThan(0);
});

test("in PGlite a loop of acquisitions lets timers run", async () => {
  await using client = new PGlite();
  await using locks = createLocks(database(client), { commandTimeout: "30s", wait: "1m" });
  await locks.request("creates the table", () => {});
  const signal = AbortSignal.timeout(50);
  for (let item = 0; !signal.aborted && item < 5000; item++) await locks.request(`${item}`, () => {});
  expect(signal.aborted).toBe(true);
});

test("in PGlite the guard rejects a stale holder, and sets no idle timeout, which would hang the process", async () => {
  await using client = new PGlite();
  const store = database(client);
  await using locks = createLocks(store, { commandTimeout: "30s", wait: "1m" });
  const lease = await locks.acquire("a");
  const show = () =>
    store.transaction(drizzle(client), lease, (tx) => tx.execute("SHOW idle_in_transaction_session_timeout"));
  expect((await show()).rows).toEqual([{ idle_in_transaction_session_timeout: "0" }]);
  await locks.forceRelease("a");
  await failsWith("LOST", show());
});
