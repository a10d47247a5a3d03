// Shared statements on a real PostgreSQL. fast-path.test.ts compares them with the scripts.
import { afterAll, beforeEach, expect, onTestFinished, test } from "vitest";
import { database } from "../../../../adapters/database.ts";
import type { Lease } from "../../../../src/index.ts";
import { poolAt } from "../../../support/drivers/postgres.ts";
import { outcome } from "../../../support/outcome.ts";
import { startPostgres } from "../../../support/servers/postgres.ts";
import { hangCommits } from "../../../support/servers/postgres-stall.ts";
import { patientLocks, type Run } from "../../../support/stores/intercept.ts";
import { createBusyClient, isShared, keysIn } from "./support/busy-client.ts";
import { findLostUpdates } from "./support/lost-updates.ts";

const server = await startPostgres();
const pool = poolAt(server.url);
afterAll(() => pool.end().finally(server.stop));
await pool.query(database(pool).schema);
beforeEach(async () => void (await pool.query("TRUNCATE holdfast.locks")));

const runOnPool: Run = (text, values) => pool.query(text, values);
const releaseAll = (leases: Lease[]) => leases.map((lease) => lease.release());

/** Locks on one connection, and the keys in each of their statements. */
function createBusyLocks(run: Run = runOnPool) {
  const statements: string[][] = [];
  const { store, whileBusy } = createBusyClient((text, values) => {
    if (values.length > 0) statements.push(keysIn(text, values));
    return run(text, values);
  });
  const locks = patientLocks(store, { prefix: "" });
  const acquireAll = (names: string[]) => whileBusy(() => names.map((name) => locks.acquire(name)));
  return { locks, statements, whileBusy, acquireAll };
}

const createOtherLocks = () => patientLocks(database(pool, { wakeups: false }), { prefix: "" });

async function listHeld(): Promise<string[]> {
  const { rows } = await pool.query("SELECT key FROM holdfast.locks WHERE expires > 0 ORDER BY key");
  return rows.map(({ key }) => key);
}

/** Locks a row in a transaction, and returns a function that ends it. */
async function lockRow(key: string): Promise<() => Promise<unknown>> {
  const client = await pool.connect();
  onTestFinished(() => client.release(true));
  await client.query("BEGIN");
  await client.query("SELECT FROM holdfast.locks WHERE key = $1 FOR UPDATE", [key]);
  return () => client.query("COMMIT");
}

test("acquisitions that wait for a connection take one statement, and so do their releases", async () => {
  const { statements, whileBusy, acquireAll } = createBusyLocks();
  const names = ["c", "a", "b"];

  const leases = await acquireAll(names);
  expect(await listHeld()).toEqual(["a", "b", "c"]);
  await whileBusy(() => releaseAll(leases));

  expect(await listHeld()).toEqual([]);
  expect(statements).toEqual([names, names]);
});

test("a step that has waited alone keeps its own statement", async () => {
  const texts: string[] = [];
  const { acquireAll } = createBusyLocks((text, values) => {
    texts.push(text);
    return runOnPool(text, values);
  });

  await acquireAll(["a"]);

  expect(texts.filter(isShared)).toEqual([]);
});

test("a client that may serve several requests of a Worker shares nothing", async () => {
  const texts: string[] = [];
  const query: Run = (text, values) => {
    texts.push(text);
    return runOnPool(text, values);
  };
  const locks = patientLocks(database({ query }));

  await Promise.all(["a", "b", "c", "d"].map((name) => locks.request(name, () => {})));

  expect(texts.filter(isShared)).toEqual([]);
});

test("a held lock is not granted along with its free neighbors", async () => {
  const { locks, statements, whileBusy } = createBusyLocks();
  await createOtherLocks().acquire("b");

  const leases = await whileBusy(() => ["a", "b", "c"].map((name) => locks.tryAcquire(name)));

  expect(leases.map(Boolean)).toEqual([true, false, true]);
  expect(statements).toEqual([["a", "b", "c"]]);
});

test("a guarded transaction keeps only its own lock from being granted", async () => {
  const { locks, whileBusy } = createBusyLocks();
  const lease = await createOtherLocks().acquire("b");

  await database(pool).transaction(pool, lease, async () => {
    await lease.release();
    const leases = await whileBusy(() => ["a", "b", "c"].map((name) => locks.tryAcquire(name)));

    expect(leases.map(Boolean)).toEqual([true, false, true]);
  });
});

test("a locked row holds up only its own acquisition", async () => {
  const { acquireAll } = createBusyLocks();
  await createOtherLocks().request("b", () => {});
  const unlockRow = await lockRow("b");

  const acquired = acquireAll(["a", "b", "c"]);
  await expect.poll(listHeld, { timeout: 10_000 }).toEqual(["a", "c"]);
  await unlockRow();

  await acquired;
  expect(await listHeld()).toEqual(["a", "b", "c"]);
});

test("a locked row holds up only its own release", async () => {
  const { whileBusy, acquireAll } = createBusyLocks();
  const leases = await acquireAll(["a", "b", "c"]);
  const unlockRow = await lockRow("b");

  const released = whileBusy(() => releaseAll(leases));
  await expect.poll(listHeld, { timeout: 10_000 }).toEqual(["b"]);
  await unlockRow();

  await released;
  expect(await listHeld()).toEqual([]);
});

test("steps that need a second statement take a slot again", async () => {
  const names = Array.from({ length: 40 }, (_, index) => `${index}`);
  const other = createOtherLocks();
  // An expired lock is left to the script, which has to write its row.
  for (const name of names) await other.acquire(name);
  await pool.query(`UPDATE holdfast.locks SET expires = 1, state = regexp_replace(state, '[0-9]+]}$', '1]}')`);
  let running = 0;
  let mostRunning = 0;
  const { acquireAll } = createBusyLocks((text, values) => {
    mostRunning = Math.max(mostRunning, ++running);
    return runOnPool(text, values).finally(() => running--);
  });

  await acquireAll(names);

  expect(mostRunning).toBe(8);
});

test("names and owners may contain whatever has a meaning in an array", async () => {
  const { locks, statements, whileBusy } = createBusyLocks();
  const other = createOtherLocks();
  const names = ['a"b', 'a","b', "a\\", '\\"', "a,b", "{a}b}", "NULL", "null", " a ", "it's", "a\0b", "🔒"];

  const leases = await whileBusy(() => names.map((name) => locks.acquire(name, { owner: name })));
  for (const name of names) expect((await other.query(name)).holders).toMatchObject([{ owner: name }]);
  await whileBusy(() => releaseAll(leases));

  expect(await listHeld()).toEqual([]);
  expect(statements).toHaveLength(2);
});

test("a name outside the database's encoding fails only its own call", async () => {
  await pool.query("CREATE DATABASE latin ENCODING 'LATIN1' TEMPLATE template0");
  const latin = poolAt(server.url.replace(/postgres$/, "latin"));
  await latin.query(database(latin).schema);
  onTestFinished(() => latin.end());
  const { locks, whileBusy } = createBusyLocks((text, values) => latin.query(text, values));

  const outcomes = await whileBusy(() => ["a", "🔒", "c"].map((name) => outcome(locks.acquire(name))));

  expect(outcomes.map(({ error }) => Object(error).code)).toEqual([undefined, "BACKEND", undefined]);
});

test("a release whose response is lost finds its receipt, although its lock has had other holders", async () => {
  const names = ["a", "b", "c"];
  const other = createBusyLocks();
  let dropsResponse = false;
  const { whileBusy, acquireAll } = createBusyLocks(async (text, values) => {
    const result = await runOnPool(text, values);
    if (!dropsResponse) return result;

    dropsResponse = false;
    // Enough to push the token out of the lock's record.
    for (let holder = 0; holder < 12; holder++) {
      const leases = await other.acquireAll(names);
      await other.whileBusy(() => releaseAll(leases));
    }
    throw Object.assign(new Error("read ECONNRESET"), { code: "ECONNRESET" });
  });
  const leases = await acquireAll(names);

  dropsResponse = true;
  const wereHeld = await whileBusy(() => releaseAll(leases));

  expect(wereHeld).toEqual([true, true, true]);
});

test.each(["08P01", "58000", "XX000"])("a grant that a pooler hides behind %s is cleaned up", async (code) => {
  // The second error is definitive, so only the first one calls for a cleanup.
  const { locks, whileBusy } = createBusyLocks(async (text, values) => {
    const isAcquisition = text.startsWith("WITH seen");
    if (isAcquisition && !isShared(text)) throw Object.assign(new Error("permission denied"), { code: "42501" });

    const result = await runOnPool(text, values);
    if (isAcquisition) throw Object.assign(new Error("Internal error."), { code });
    return result;
  });

  const outcomes = await whileBusy(() => ["a", "b"].map((name) => outcome(locks.acquire(name))));

  expect(outcomes.map(({ error }) => Object(error).code)).toEqual(["BACKEND", "BACKEND"]);
  await expect.poll(listHeld, { timeout: 5000 }).toEqual([]);
});

test("shared statements that were planned for a new table do not scan it", async () => {
  const client = await pool.connect();
  onTestFinished(() => client.release(true));
  await client.query("SET plan_cache_mode = force_generic_plan");
  const plans: string[] = [];
  const { whileBusy, acquireAll } = createBusyLocks(async (text, values) => {
    if (isShared(text)) {
      await client.query(`DEALLOCATE ALL; PREPARE shared AS ${text}`);
      const { rows } = await client.query(`EXPLAIN (FORMAT JSON) EXECUTE shared(${values.map(() => "NULL")})`);
      plans.push(JSON.stringify(rows));
    }
    return runOnPool(text, values);
  });

  const leases = await acquireAll(["a", "b"]);
  await whileBusy(() => releaseAll(leases));

  expect(plans.map((plan) => plan.includes("Seq Scan"))).toEqual([false, false]);
});

test("shared acquisitions wait for a synchronous standby", async () => {
  const { acquireAll } = createBusyLocks();
  const resume = await hangCommits(pool);

  const acquired = acquireAll(["a", "b"]);
  const waiting = "SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND query LIKE 'WITH seen%unnest%'";
  await expect.poll(async () => (await pool.query(waiting)).rowCount).toBe(1);
  await resume();

  expect(await acquired).toHaveLength(2);
});

test.each([
  ["frees its locks", true],
  ["leaves every lock to the script", false],
])("a shared release that %s does not wait for a synchronous standby", async (_, isApplied) => {
  let responses = 0;
  const { whileBusy, acquireAll } = createBusyLocks((text, values) =>
    runOnPool(text, values).finally(() => responses++),
  );
  const leases = await acquireAll(["a", "b"]);
  if (!isApplied) await pool.query("UPDATE holdfast.locks SET expires = 0");
  await hangCommits(pool);

  responses = 0;
  const released = whileBusy(() => releaseAll(leases));

  await expect.poll(() => responses, { timeout: 10_000 }).toBeGreaterThan(0);
  await released;
});

test.each(["read committed", "repeatable read", "serializable"])(
  "two busy processes exclude each other at %s",
  async (level) => {
    const options = `-c default_transaction_isolation=${level.replace(" ", "\\ ")}`;

    expect(await findLostUpdates(`${server.url}?options=${encodeURIComponent(options)}`)).toEqual([]);
  },
);
