// Each test is one interleaving of steps on a single row, with a slow process whose statements the test holds back.
import { DatabaseSync } from "node:sqlite";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeEach, describe, expect, test } from "vitest";
import { database } from "../../../adapters/database.ts";
import type { AcquireOptions } from "../../../src/index.ts";
import { SCRIPTS } from "../../../src/protocol/all.ts";
import { QUEUE_PREFIX, RECORD_PREFIX } from "../../../src/protocol/keys.ts";
import { poolAt } from "../../support/drivers/postgres.ts";
import { failsWith, outcome } from "../../support/outcome.ts";
import { startPostgres } from "../../support/servers/postgres.ts";
import { Interceptor, patientLocks, type Run } from "../../support/stores/intercept.ts";

const server = await startPostgres();
const pool = poolAt(server.url);
const file = new DatabaseSync(":memory:");
afterAll(async () => {
  file.close();
  await pool.end().finally(server.stop);
});

interface Backend {
  run: Run;
  clientOver(run: Run): object;
  table: string;
}

const POSTGRES: Backend = {
  run: async (text, values) => (await pool.query(text, values)).rows,
  clientOver: (query) => ({ query }),
  table: "holdfast.locks",
};
const SQLITE: Backend = {
  run: async (text, values) => file.prepare(text).all(...values),
  clientOver: (run) => ({
    batch() {},
    execute: async ({ sql, args }: { sql: string; args: string[] }) => ({ rows: await run(sql, args) }),
  }),
  table: "holdfast_locks",
};
await pool.query(database(pool).schema);
file.exec(database(file).schema);

let name = "";
beforeEach(() => {
  name = crypto.randomUUID();
});

describe.each([
  ["PostgreSQL", POSTGRES],
  ["SQLite", SQLITE],
])("%s", (_, { run, clientOver, table }) => {
  function setUp() {
    const spy = new Interceptor(run);
    const locksOver = (query: Run) => patientLocks(database(clientOver(query)), { prefix: "" });
    return { spy, slow: locksOver(spy.query), fast: locksOver(run) };
  }
  const revision = async () =>
    Number(Object(await run(`SELECT revision FROM ${table} WHERE key = '${name}'`, []))[0].revision);
  const setRevision = (value: number) => run(`UPDATE ${table} SET revision = ${value} WHERE key = '${name}'`, []);
  /** What a faster process does between any two statements of a slow one. */
  const writeUnlessReserved = () =>
    run(`UPDATE ${table} SET version = version + 1 WHERE key = '${name}' AND revision = 0`, []);

  test.each<AcquireOptions>([{ fence: false }, { mode: "shared" }, { limit: 2 }])(
    "a process that loses every race needs one retry to acquire, renew and release: %j",
    async (options) => {
      const { spy, slow, fast } = setUp();
      await fast.request(name, () => {});
      async function inOneRetry<T>(step: () => Promise<T>): Promise<T> {
        spy.reset(writeUnlessReserved);
        const result = await step();
        expect(spy.statements).toHaveLength(4);
        return result;
      }
      const lease = await inOneRetry(() => slow.acquire(name, options));
      // The fast path renews and releases an exclusive lock without a race.
      await (options.fence === false ? lease.extend("10m") : inOneRetry(() => lease.extend("10m")));
      expect(await (options.fence === false ? lease.release() : inOneRetry(() => lease.release()))).toBe(true);
      expect(await revision()).toBe(0);
    },
  );

  test("other steps wait for a reservation, with or without the fast path", async () => {
    const { spy, slow, fast } = setUp();
    await fast.request(name, () => {});
    async function waitsForReservation<T>(step: () => Promise<T>, refusedWrites = 0): Promise<T> {
      spy.reset((count) => setRevision(count < 5 + refusedWrites ? Date.now() : 0));
      const result = await step();
      expect([spy.statements.length, spy.writes]).toEqual([6 + refusedWrites, 1 + refusedWrites]);
      return result;
    }
    const lease = await waitsForReservation(() => slow.acquire(name));
    // Without a fast path, a release starts with a write.
    await waitsForReservation(() => lease.release(), table === SQLITE.table ? 1 : 0);
  });

  test("a reservation expires, and its stalled owner then overwrites nothing", async () => {
    const { spy, slow, fast } = setUp();
    const lease = await slow.acquire(name, { limit: 2 });
    spy.reset((count) => (count === 4 ? fast.acquire(name, { steal: true }) : writeUnlessReserved()));
    await failsWith("LOST", lease.extend("10m"));
    expect((await fast.query(name)).holders[0]?.fence).toBeGreaterThan(lease.fence);
  });

  test("a renewal succeeds while other callers keep reserving the row, but waits for another renewal", async () => {
    const { spy, slow, fast } = setUp();
    const [lease, other] = [await slow.acquire(name, { limit: 2 }), await fast.acquire(name, { limit: 2 })];
    spy.reset(async () => (await revision()) < 0 || setRevision(Date.now()));
    await lease.extend("10m");
    spy.reset();

    const began = Date.now();
    await setRevision(-began);
    await other.extend("10m");
    expect(Date.now() - began).toBeGreaterThan(500);
  });

  test("a renewal keeps the waiters that joined during it, in order", async () => {
    const { spy, slow, fast } = setUp();
    const lease = await slow.acquire(name, { mode: "shared" });
    const served: number[] = [];
    const calls: Promise<unknown>[] = [];
    async function join(): Promise<void> {
      const number = calls.length + 1;
      calls.push(fast.request(name, { fair: true }, () => served.push(number)));
      await expect
        .poll(async () => (await fast.query(name)).waiting === number, { message: "the waiter was not queued" })
        .toBe(true);
    }
    spy.reset((_, text) => text.includes("AS outcome") && calls.length < 2 && join());
    await lease.extend("10m");
    await join();
    await lease.release();
    await Promise.all(calls);
    expect(served).toEqual([1, 2, 3]);
  });

  test("steps that change nothing write nothing", async () => {
    const { spy, slow, fast } = setUp();
    const lease = await slow.acquire(name, { limit: 2 });
    await fast.acquire(name, { limit: 2 });
    spy.reset();
    expect(await slow.tryAcquire(name, { limit: 2 })).toBeNull();
    expect(await slow.tryAcquire(name)).toBeNull();
    expect(await lease.verify()).toBe(true);
    expect([spy.statements.length, spy.writes]).toEqual([3, 0]);
  });

  test("in a crowd most heartbeats write nothing, and a dead subscriber still delays the lock by 3 s at most", async () => {
    const { spy, fast } = setUp();
    const store = database(clientOver(spy.query));
    const lease = await fast.acquire(name, { fair: true });
    const heartbeat = (number: number) =>
      store.eval(
        SCRIPTS["queue-acquire"],
        [name, RECORD_PREFIX + name, QUEUE_PREFIX + name],
        [`t${`${number}`.padStart(22, "x")}:`, "60000", "900000", `channel${number}`, "3000", "1", ""],
      );
    for (let number = 0; number < 100; number++) await heartbeat(number);
    // The first entries were written while the queue was short.
    await sleep(200);
    for (const number of [0, 1]) await heartbeat(number);
    spy.reset();
    for (const number of [0, 99]) await heartbeat(number);
    expect(spy.writes).toBe(0);
    await lease.release();
    expect((await fast.query(name)).remaining).toSatisfy((ms) => ms > 0 && ms <= 3000);
  });
});

test.each(["a new", "an existing"])(
  "a grant that is being committed to %s row is not mistaken for a guarded transaction",
  async (row) => {
    const spy = new Interceptor(POSTGRES.run);
    const locks = patientLocks(database({ query: spy.query }));
    if (row === "an existing") await locks.request(name, () => {});
    const committing = await pool.connect();
    await committing.query("BEGIN");
    const first = patientLocks(database({ query: (text: string, values: string[]) => committing.query(text, values) }));
    (await first.acquire(name, { limit: 10 })).handOver();
    const second = outcome(locks.tryAcquire(name, { limit: 10 }));
    await expect
      .poll(async () => (await pool.query("SELECT FROM pg_locks WHERE NOT granted")).rowCount, {
        message: "nothing waited",
      })
      .toBeTruthy();
    await committing.query("COMMIT").finally(() => committing.release());
    expect((await second).value?.held).toBe(true);
    expect(spy.statements.join()).not.toContain("pg_stat_activity");
  },
);

test("a grant that holds the advisory lock and then fails does not make a free lock look held", async () => {
  const spy = new Interceptor(POSTGRES.run);
  const locks = patientLocks(database({ query: spy.query }), { prefix: "" });
  await locks.request(name, () => {});
  const granting = await pool.connect();
  const advisory = `hashtextextended('holdfast holdfast.locks ${name}', 0)`;
  await granting.query(`BEGIN; SELECT pg_advisory_xact_lock(${advisory})`);
  spy.reset((count) => count === 3 && granting.query("ROLLBACK").finally(() => granting.release()));
  expect(await locks.tryAcquire(name)).not.toBeNull();
});
