/** Runs both versions of each example in docs/common-mistakes.md under contention, on real servers or in virtual time. */
import { Redis } from "ioredis";
import { Pool, type PoolClient } from "pg";
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { database } from "../../adapters/database.ts";
import { ioredis } from "../../adapters/ioredis.ts";
import { createLocks, type Locks, type Transport } from "../../src/index.ts";
import { startPostgres } from "../support/postgres.ts";
import { type RedisServer, startRedis } from "../support/redis-server.ts";
import { until } from "../support/until.ts";
import { virtualLocks } from "../support/virtual-locks.ts";
import { exported } from "./exported.ts";
import { Fleet, sampleOf } from "./fleet.ts";
import { AsyncFunction } from "./programs.ts";

const PAGE = "docs/common-mistakes.md";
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
  const code = sampleOf(PAGE, comment);
  const calls = Array.from({ length: CALLERS }, (_, caller) => {
    const globals = { locks, db, ...globalsOf(caller) };
    return new AsyncFunction(...Object.keys(globals), code)(...Object.values(globals));
  });
  await Promise.all(calls);
}

/** Waits until each caller has either read the row or queued for the lock, so that any possible race happens. */
const allHaveArrived = (name: string, reads: () => number) =>
  until(async () => reads() + ((await locks.query(name)).waiting ?? 0) >= CALLERS, "a caller is missing");

const firstRow = async (table: string) => (await db.query(`SELECT * FROM ${table}`)).rows[0];
const payInvoice = (id: unknown) =>
  db.query("UPDATE invoices SET paid = true, charges = charges + 1 WHERE id = $1", [id]);

test.each([
  { option: "ifAvailable", comment: "Wrong: every caller", rebuilds: CALLERS },
  { option: "skipIfHeld", comment: "Right: only the holder", rebuilds: 1 },
])("with $option, a callback that ignores its lease runs $rebuilds time(s)", async ({ comment, rebuilds }) => {
  const fleet = new Fleet();
  const rebuildCache = vi.fn(() => fleet.sleep(1000));

  fleet.start(CALLERS, sampleOf(PAGE, comment), () => ({ rebuildCache }));
  await fleet.clock.advance(2000);
  expect(rebuildCache).toHaveBeenCalledTimes(rebuilds);
  expect(fleet.states).toEqual(Array(CALLERS).fill("ended"));
});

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
  { source: "a lagging replica", comment: "Wrong: the replica", charges: CALLERS },
  { source: "the primary", comment: "Right: this is the database", charges: 1 },
])("reading from $source makes $charges charge(s)", async ({ comment, charges }) => {
  const snapshot = await db.query("SELECT * FROM invoices");
  await contend(comment, () => ({ payInvoice, replica: { query: async () => snapshot } }));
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

test.each([
  { method: "all", comment: "Wrong: the first failure", steps: "start start end end" },
  { method: "allSettled", comment: "Right: the lock is held", steps: "start end start end" },
])("after a failure in Promise.$method, two holders' other tasks run as $steps", async ({ comment, steps }) => {
  const fleet = new Fleet();
  const failure = new Error("invalid batch");
  const log: string[] = [];
  async function importBatch(batch: string, { signal }: { signal: AbortSignal }): Promise<void> {
    if (batch === "invalid") throw failure;
    log.push("start");
    await fleet.sleep(5000);
    log.push(signal.aborted ? "aborted" : "end");
  }

  fleet.start(2, sampleOf(PAGE, comment), () => ({ batches: ["invalid", "slow"], importBatch }));
  await fleet.clock.advance(20_000);
  expect(log.join(" ")).toBe(steps);
  expect(fleet.states).toEqual([failure, failure]);
});

describe("what identifies a lock", () => {
  const RIGHT = "Right: all services";

  /** Evaluates a setup, whose client is replaced with the one for this file's server. */
  function locksOf(comment: string, env: object): Locks {
    const modules = {
      holdfast: { createLocks },
      "holdfast/ioredis": { ioredis: () => ioredis(redis) },
      ioredis: { Redis: vi.fn() },
    };
    const process = { env: { REDIS_URL: server.url, APP_ENV: "production", ...env } };
    return exported<{ locks: Locks }>(PAGE, comment, modules, { process }).locks;
  }

  async function holdersAmong(processes: Locks[]): Promise<number> {
    const leases = await Promise.all(processes.map((each) => each.tryAcquire("invoice:42")));
    await Promise.all(processes.map((each) => each.close()));
    return leases.filter(Boolean).length;
  }

  test("services exclude each other only if they share a prefix", async () => {
    const services = (comment: string) => ["web", "worker"].map((SERVICE_NAME) => locksOf(comment, { SERVICE_NAME }));
    expect(await holdersAmong(services("Wrong: each service"))).toBe(2);
    expect(await holdersAmong(services(RIGHT))).toBe(1);
  });

  test("each environment has its own locks", async () => {
    expect(await holdersAmong(["production", "preview"].map((APP_ENV) => locksOf(RIGHT, { APP_ENV })))).toBe(2);
  });

  test.each(["REDIS_URL", "APP_ENV"])("the right setup fails without %s", (variable) => {
    expect(() => locksOf(RIGHT, { [variable]: undefined })).toThrow(variable);
  });

  test("?schema= in a PostgreSQL URL does not separate locks", async () => {
    const processes = ["production", "preview"].map((schema) => {
      const pool = new Pool({ connectionString: `${postgres.url}?schema=${schema}` }).on("error", () => {});
      onTestFinished(() => pool.end());
      return createLocks(database(pool));
    });
    expect(await holdersAmong(processes)).toBe(1);
  });
});

describe("slow requests in a Worker", () => {
  const WRONG = "Wrong: six slow";

  /** Imitates a deployed Worker, which queues a request while six others are waiting for their headers. */
  function connectionLimit() {
    let free = 6;
    const queue: (() => void)[] = [];
    return async <T>(send: () => Promise<T>): Promise<T> => {
      if (free > 0) free--;
      else await new Promise<void>((resolve) => queue.push(resolve));
      try {
        return await send();
      } finally {
        const next = queue.shift();
        if (next) next();
        else free++;
      }
    };
  }

  /** Imports batches that take a minute each, and lets another caller try the lock after the default TTL. */
  async function importing(comment: string, count: number, ttl = 30_000) {
    const { clock, store, rival } = virtualLocks();
    const subrequest = connectionLimit();
    const overFetch: Transport = {
      set: (...args) => subrequest(() => store.set(...args)),
      eval: (...args) => subrequest(() => store.eval(...args)),
    };
    const globals = {
      locks: createLocks(overFetch, { clock, ttl }),
      batches: Array(count).fill([]),
      importBatch: () => subrequest(() => new Promise<void>((resolve) => void clock.timer(60_000, resolve))),
    };
    const call = new AsyncFunction(...Object.keys(globals), sampleOf(PAGE, comment))(...Object.values(globals));
    const ended = call.then(
      () => undefined,
      (error: unknown) => error,
    );

    await clock.advance(45_000);
    const hasSecondHolder = (await rival.tryAcquire("import")) !== null;
    return { hasSecondHolder, error: await clock.runUntilSettled(ended) };
  }

  test("six at once let a second holder in", async () => {
    expect(await importing(WRONG, 6)).toMatchObject({
      hasSecondHolder: true,
      error: { code: "LOST", reason: "unreachable" },
    });
  });

  test.each([
    { fix: "one at a time", comment: "Right: a connection", count: 6, ttl: 30_000 },
    { fix: "five at once", comment: WRONG, count: 5, ttl: 30_000 },
    { fix: "a TTL that covers the work", comment: WRONG, count: 6, ttl: 70_000 },
  ])("with $fix, the lock stays held", async ({ comment, count, ttl }) => {
    expect(await importing(comment, count, ttl)).toEqual({ hasSecondHolder: false, error: undefined });
  });
});

describe("the steps of a workflow", () => {
  /** Imitates Inngest, which never settles a sleep, and then runs the function again without its finished steps. */
  async function runWorkflow(comment: string) {
    const fleet = new Fleet();
    const work: string[] = [];
    const finished = new Set<string>();
    const step = {
      async run(id: string, callback: () => Promise<void>): Promise<void> {
        if (!finished.has(id)) await callback();
        finished.add(id);
      },
      async sleep(id: string): Promise<void> {
        if (finished.has(id)) return;
        finished.add(id);
        fleet.clock.timer(5000, start);
        await new Promise(() => {});
      },
    };
    const globals = { step, syncShop: () => work.push("sync"), sendReport: () => work.push("report") };
    const start = () => fleet.start(1, sampleOf(PAGE, comment), () => globals);

    start();
    await fleet.clock.advance(120_000);
    return { work, resumed: fleet.states[1] };
  }

  test("a lock around them blocks the function when it resumes", async () => {
    expect(await runWorkflow("Wrong: the function")).toMatchObject({ work: ["sync"], resumed: { code: "TIMEOUT" } });
  });

  test("a lock inside one lets it finish", async () => {
    expect(await runWorkflow("Right: the lock is released")).toEqual({ work: ["sync", "report"], resumed: "ended" });
  });
});
