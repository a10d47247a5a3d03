// Guarded transactions that take long, or continue after their lease has ended.
import { setTimeout as sleep } from "node:timers/promises";
import { Pool } from "pg";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { database, pgOptions } from "../../../../../adapters/database.ts";
import { createLocks, type Lease } from "../../../../../src/index.ts";
import { lead } from "../../../../../src/leader.ts";
import { OPEN } from "../../../../support/drivers/sql-clients.ts";
import { type Block, checkLongLists } from "../../../../support/long-lists.ts";
import { latch } from "../../../../support/network/fault-plan.ts";
import { outcome } from "../../../../support/outcome.ts";
import { startPostgres } from "../../../../support/servers/postgres.ts";
import { guardFixture } from "./support/guard-fixture.ts";

const server = await startPostgres();
const { pool, store, locks, expire, close } = guardFixture(server.url);
afterAll(() => close().finally(server.stop));

test("maxHold removes a holder whose guarded transactions always overlap", async () => {
  const lease = await locks.acquire("busy", { renew: true, ttl: "1500ms", maxHold: "1500ms" });
  let isWaiting = true;
  const next = outcome(locks.acquire("busy", { wait: "20s" })).finally(() => {
    isWaiting = false;
  });
  let refusal: unknown;
  let commitPrevious = async (): Promise<unknown> => undefined;
  while (isWaiting && !refusal) {
    const [begun, done] = [latch(), latch()];
    const call = store.transaction(pool, lease, () => {
      begun.open();
      return done.opened;
    });
    refusal = (await outcome(Promise.race([begun.opened, call]))).error;
    await commitPrevious();
    commitPrevious = () => {
      done.open();
      return call;
    };
  }
  await outcome(commitPrevious());
  expect((await next).value?.fence).toBeGreaterThan(lease.fence);
  expect(refusal).toMatchObject({ code: "LOST" });
  expect(lease.signal.reason).toMatchObject({ reason: "max-hold" });
});

test("a cursor that outlasts its lease is left alone while it advances", async () => {
  const ttl = 1000;
  const lease = locks.restore({ ...(await locks.acquire("cursor")).handOver(), ttl });
  await expire("cursor");
  const db = OPEN["postgres.js 3"](server.url);
  onTestFinished(() => db.end({ timeout: 0 }));
  const isActive = "SELECT FROM pg_stat_activity WHERE pid = $1 AND state = 'active'";
  const fetched = await db.begin(async (tx) => {
    await tx.unsafe(store.guard(lease));
    let count = 0;
    for await (const [row] of tx`SELECT pg_backend_pid() AS pid FROM generate_series(1, 3)`.cursor()) {
      // Like pg-cursor, postgres.js 3 stays in the middle of the statement between fetches, as a stalled client does.
      expect((await pool.query(isActive, [row?.pid])).rowCount).toBe(1);
      expect(await locks.tryAcquire("cursor")).toBeNull();
      if (++count < 3) await sleep(ttl + 50);
    }
    return count;
  });
  expect(fetched).toBe(3);
});

test("a pool with pgOptions does not limit how long a guarded statement takes", async () => {
  const db = new Pool({ ...pgOptions, connectionString: server.url });
  onTestFinished(() => db.end());
  const lease = await locks.acquire("slow", { ttl: "1d" });

  const timeouts = await database(db).transaction(db, lease, async (tx) => {
    // An hour passes on the driver's timers while the statement runs.
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const statement = tx.query("SELECT current_setting('statement_timeout') AS server, pg_sleep(1)");
    const anHour = vi.advanceTimersByTimeAsync(3_600_000).finally(() => vi.useRealTimers());
    const [{ rows }] = await Promise.all([statement, anHour]);
    return rows[0];
  });

  expect(timeouts).toMatchObject({ server: "0" });
});

test("a long list waits for a guarded transaction that has outlived its lock", async () => {
  const block: Block = (lease, work) =>
    store.transaction(pool, lease, async () => {
      await expire(lease.name);
      await work();
    });

  await checkLongLists(store, { block });
});

test("a guarded transaction accepts a leader's lease until it has a successor", async () => {
  await using locks = createLocks(store, { commandTimeout: "30s" });
  await pool.query("CREATE TABLE notes (note text)");
  const write = (lease: Lease, note: string) =>
    store.transaction(pool, lease, (tx) => tx.query("INSERT INTO notes VALUES ($1)", [note]));

  const resignation = new AbortController();
  const leases: Lease[] = [];
  await lead(locks, "guarded", { signal: resignation.signal }, async (lease) => {
    leases.push(lease);
    await write(lease, "while leading").finally(() => resignation.abort());
    await write(lease, "while stopping");
  });
  await locks.acquire("guarded");

  await expect(write(leases[0] as Lease, "afterwards")).rejects.toMatchObject({ code: "LOST" });
  const { rows } = await pool.query("SELECT note FROM notes ORDER BY note");
  expect(rows).toEqual([{ note: "while leading" }, { note: "while stopping" }]);
});
