/** Runs both versions of each example in docs/start/common-mistakes.md under contention, on real servers or in virtual time. */
import { setTimeout as sleep } from "node:timers/promises";
import type { CallHandler } from "@nestjs/common";
import { InterceptorsConsumer } from "@nestjs/core/interceptors/index.js";
import { Redis } from "ioredis";
import { Pool, type PoolClient } from "pg";
import "reflect-metadata";
import { from, lastValueFrom, type Observable } from "rxjs";
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, type Locks } from "../../../src/index.ts";
import { AsyncFunction, sampleBody } from "../../support/docs/samples.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";
import { startPostgres } from "../../support/servers/postgres.ts";
import { type RedisServer, startRedis } from "../../support/servers/redis.ts";

const PAGE = "docs/start/common-mistakes.md";
const CALLERS = 5;

let postgres: Awaited<ReturnType<typeof startPostgres>>;
let server: RedisServer;
let redis: Redis;
let db: Pool;
let locks: Locks;

beforeAll(async () => {
  [postgres, server] = await Promise.all([startPostgres(), startRedis()]);
  // `end` resolves before the sockets have closed, so stopping the server can still fail them.
  db = new Pool({ connectionString: postgres.url }).on("error", () => {});
  redis = new Redis(server.url);
  locks = createLocks(ioredis(redis));
});
beforeEach(async () => {
  await db.query(`DROP TABLE IF EXISTS accounts, invoices;
    CREATE TABLE accounts AS SELECT 0 AS balance;
    CREATE TABLE invoices AS SELECT 42 AS id, false AS paid, 0 AS charges`);
});
afterAll(async () => {
  await locks.close();
  await Promise.all([redis.quit(), db.end()]);
  await Promise.all([postgres.stop(), server.stop()]);
});

/** Runs the example that contains `comment` once for each caller, concurrently. */
async function contend(comment: string, globalsOf: (caller: number) => object): Promise<void> {
  const code = sampleBody(PAGE, comment);
  const calls = Array.from({ length: CALLERS }, (_, caller) => {
    const globals = { locks, db, ...globalsOf(caller) };
    return new AsyncFunction(...Object.keys(globals), code)(...Object.values(globals));
  });
  await Promise.all(calls);
}

/** Waits until each caller has either read the row or queued for the lock, so that any possible race happens. */
const allHaveArrived = (name: string, reads: () => number) =>
  expect
    .poll(async () => reads() + ((await locks.query(name)).waiting ?? 0), { message: "a caller is missing" })
    .toBeGreaterThanOrEqual(CALLERS);

const firstRow = async (table: string) => (await db.query(`SELECT * FROM ${table}`)).rows[0];
const payInvoice = (id: unknown) =>
  db.query("UPDATE invoices SET paid = true, charges = charges + 1 WHERE id = $1", [id]);

describe("releasing before the commit", () => {
  async function balanceAfter(comment: string): Promise<number> {
    let reads = 0;
    async function deposit(tx: PoolClient): Promise<void> {
      const { rows } = await tx.query("SELECT balance FROM accounts");
      reads++;
      await tx.query("UPDATE accounts SET balance = $1", [rows[0].balance + 1]);
    }
    async function transaction(callback: typeof deposit): Promise<void> {
      const tx = await db.connect();
      await tx.query("BEGIN");
      await callback(tx);
      await allHaveArrived("account:7", () => reads);
      await tx.query("COMMIT");
      tx.release();
    }

    await contend(comment, () => ({ deposit, transaction }));
    return (await firstRow("accounts")).balance;
  }

  test("a lock inside the transaction loses deposits", async () => {
    expect(await balanceAfter("Wrong: begin")).toBeLessThan(CALLERS);
  });

  test("a lock around the transaction loses none", async () => {
    expect(await balanceAfter("Right: acquire")).toBe(CALLERS);
  });
});

test.each([
  { source: "a lagging replica", isLagging: true, charges: CALLERS },
  { source: "the primary", isLagging: false, charges: 1 },
])("reading from $source makes $charges charge(s)", async ({ isLagging, charges }) => {
  const snapshot = await db.query("SELECT * FROM invoices");
  const replica = isLagging ? { query: async () => snapshot } : db;
  await contend("Wrong: the replica", () => ({ payInvoice, replica }));
  expect(await firstRow("invoices")).toMatchObject({ charges });
});

test.each([
  { id: "raw", comment: 'Wrong: "42"', charges: CALLERS },
  { id: "parsed", comment: "Right: every spelling", charges: 1 },
])("naming the lock after a $id ID makes $charges charge(s)", async ({ comment, charges }) => {
  let reads = 0;
  async function payIfUnpaid(id: unknown): Promise<void> {
    const { rows } = await db.query("SELECT paid FROM invoices WHERE id = $1", [id]);
    reads++;
    await allHaveArrived("invoice:42", () => reads);
    if (!rows[0].paid) await payInvoice(id);
  }

  await contend(comment, (caller) => ({ payIfUnpaid, params: { id: `${"0".repeat(caller)}42` } }));
  expect(await firstRow("invoices")).toMatchObject({ charges });
});

test("after one task has failed, the others end before the next holder starts", async () => {
  const app = new SimulatedApp();
  const failure = new Error("invalid batch");
  const log: string[] = [];
  async function importBatch(batch: string, { signal }: { signal: AbortSignal }): Promise<void> {
    if (batch === "invalid") throw failure;
    log.push("start");
    await app.sleep(5000);
    log.push(signal.aborted ? "aborted" : "end");
  }

  app.start(2, sampleBody(PAGE, "Promise.allSettled("), () => ({ batches: ["invalid", "slow"], importBatch }));
  await app.clock.advance(20_000);
  expect(log.join(" ")).toBe("start end start end");
  expect(app.states).toEqual([failure, failure]);
});

test.each([
  { comment: "Wrong: charge never learns", received: ["invoice"] },
  { comment: "Right: charge gets both", received: ["invoice", "idempotencyKey", "signal", "fence"] },
])('after "$comment", the work receives $received', async ({ comment, received }) => {
  const charge = vi.fn();

  await new SimulatedApp().run(sampleBody(PAGE, comment), { name: "invoice:42", invoice: 42, charge });

  const given = Object.entries(charge.mock.lastCall?.[0]).filter(([, value]) => value !== undefined);
  expect(given.map(([property]) => property)).toEqual(received);
});

test.each([
  { statement: "return await", held: true },
  { statement: "return", held: false },
])("with $statement, the await using example holds its lock during the work: $held", async ({ statement, held }) => {
  let wasHeld: boolean | undefined;
  async function fetchRates(): Promise<void> {
    await (await locks.acquire("other")).release();
    wasHeld = (await locks.query("rates")).held;
  }
  const body = sampleBody(PAGE, "refreshRates").replace("return await", statement);

  await new AsyncFunction("locks", "fetchRates", body)(locks, fetchRates);

  expect(wasHeld).toBe(held);
});

const NAME = "account:7";

test("behind the interceptor, the handler holds the lock", async () => {
  await using locks = createLocks(memory());
  const body = sampleBody(PAGE, "lastValueFrom(");
  function intercept(_context: unknown, next: CallHandler): Promise<never> {
    const scope = { locks, name: NAME, next, from, lastValueFrom };
    return new AsyncFunction(...Object.keys(scope), body)(...Object.values(scope));
  }
  async function handle(): Promise<string> {
    await sleep(10);
    return (await locks.query(NAME)).held ? "held" : "free";
  }

  // This is how Nest calls a route's handler.
  const response = await new InterceptorsConsumer().intercept([{ intercept }], [], {}, handle, handle);

  expect(await lastValueFrom(response as Observable<string>)).toBe("held");
});
