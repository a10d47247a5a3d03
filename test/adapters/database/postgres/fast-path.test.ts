import * as fc from "fast-check";
import { afterAll, beforeEach, describe, expect, test } from "vitest";
import { parseRow } from "../../../../adapters/database/results.ts";
import { database } from "../../../../adapters/database.ts";
import { Draft } from "../../../../adapters/row-store/draft.ts";
import { createStep } from "../../../../adapters/row-store/step.ts";
import type { AcquireOptions, Transport } from "../../../../src/index.ts";
import { SCRIPTS } from "../../../../src/protocol/all.ts";
import { QUEUE_PREFIX, RECORD_PREFIX } from "../../../../src/protocol/keys.ts";
import { receiptKeyOf } from "../../../../src/protocol/receipts.ts";
import { poolAt } from "../../../support/drivers/postgres.ts";
import { latch } from "../../../support/network/fault-plan.ts";
import { failsWith } from "../../../support/outcome.ts";
import { startPostgres } from "../../../support/servers/postgres.ts";
import { Interceptor, patientLocks, type Run } from "../../../support/stores/intercept.ts";
import { testReceipts } from "../../../support/stores/receipts.ts";
import { createBusyClient, isShared } from "./support/busy-client.ts";

const server = await startPostgres();
const pool = poolAt(server.url);
afterAll(() => pool.end().finally(server.stop));
await pool.query(database(pool).schema);

/** The last row of each result. */
let rows: unknown[] = [];
const spy = new Interceptor(async (text, values) => {
  const result = await pool.query(text, values);
  rows.push(result.rows.at(-1));
  return result;
});
const store = database({ query: spy.query });

const keysOf = (lock: string) => [lock, RECORD_PREFIX + lock, QUEUE_PREFIX + lock];
const tokenOf = (number: number) => `t${`${number}`.padStart(22, "x")}:`;
const stored = async (key: string) => (await pool.query("SELECT * FROM holdfast.locks WHERE key = $1", [key])).rows[0];

/** Runs a step whose statement sees the row as it was before `write`, and has to wait for that to commit. */
async function duringWrite<T>(write: (client: { query: Run }) => Promise<unknown>, step: () => Promise<T>): Promise<T> {
  const other = await pool.connect();
  await other.query("BEGIN");
  await write({ query: (text, values) => other.query(text, values) });
  async function commit(): Promise<void> {
    await expect
      .poll(async () => (await pool.query("SELECT FROM pg_locks WHERE NOT granted")).rowCount, {
        message: "nothing waited",
      })
      .toBeTruthy();
    await other.query("COMMIT").finally(() => other.release());
  }
  return (await Promise.all([step(), commit()]))[0];
}

test.each([false, true])("an uncontended lock and its release take two statements; fair: %s", async (fair) => {
  const locks = patientLocks(store, { fair, owner: 'a "label" \\ \0 🔒' });
  await patientLocks(database(pool)).request(`used ${fair}`, () => {});
  for (const name of [`new ${fair}`, `new ${fair}`, `used ${fair}`]) {
    spy.reset();
    await locks.request(name, () => {});
    expect(spy.statements).toHaveLength(2);
  }
});

test("a lock keeps the fast path after holders without a fencing token", async () => {
  const locks = patientLocks(store);
  await locks.request("mixed", { fence: false }, () => {});
  await locks.request("mixed", () => {});

  spy.reset();
  await locks.request("mixed", () => {});

  expect(spy.statements).toHaveLength(2);
});

testReceipts("PostgreSQL", () => ({ transport: database(pool), async close() {} }));
testReceipts("a client with only query", () => ({ transport: database({ query: spy.query }), async close() {} }));

/** Runs a step, and if the fast path has applied it, checks that against the script. */
async function runAndCompare(
  script: keyof typeof SCRIPTS,
  keys: string[],
  args: string[],
  transport: Pick<Transport, "eval">,
): Promise<{ reply: unknown; isApplied: boolean }> {
  const [lock = ""] = keys;
  const before = await stored(lock);
  rows = [];
  const reply = await transport.eval(SCRIPTS[script], keys, args);
  const row = parseRow(rows[0]);
  if (!row.isApplied) return { reply, isApplied: false };

  const draft = new Draft(lock, row);
  expect(draft.run(createStep(SCRIPTS[script], keys, args).script)).toEqual({ reply });
  const { fence, expires, lives, state, messages } = draft.change();
  const after = await stored(lock);
  expect(after).toMatchObject({ revision: "0", fence: `${fence}`, expires: `${expires}` });
  expect(Number(after.lives)).toBe(script.endsWith("acquire") ? lives : Math.max(lives, before.lives));
  // The order matters, because the fast path only finds the receipts at the start.
  expect([Object.entries(JSON.parse(after.state)), messages]).toEqual([Object.entries(state), []]);
  expect(Number(after.version)).toBeGreaterThan(Number(before?.version ?? 0));
  return { reply, isApplied: true };
}

function createReceiptKey(lock: string): string {
  return receiptKeyOf({ name: lock, lock, record: RECORD_PREFIX + lock }, crypto.randomUUID().slice(0, 8));
}

/** Sends each step behind one of the same kind for another lock, so that they share a statement if they can. */
function createSharingTransport(rewrite: (text: string) => string): Pick<Transport, "eval"> {
  let lock = "";
  let neighbor = "";
  const client = createBusyClient((text, values) =>
    values[0]?.includes(lock) ? spy.query(rewrite(text), values) : pool.query(text, values),
  );

  function runNeighbor(script: string): Promise<unknown> {
    if (script === SCRIPTS.release || script === SCRIPTS["queue-release"]) {
      const keys = [neighbor, RECORD_PREFIX + neighbor, createReceiptKey(neighbor)];
      return client.store.eval(SCRIPTS.release, keys, [tokenOf(77), "0", "900000", "write"]);
    }
    neighbor = crypto.randomUUID();
    return client.store.eval(SCRIPTS.acquire, keysOf(neighbor), [tokenOf(77), "5000", "800000"]);
  }

  return {
    async eval(script, keys, args) {
      lock = keys[0] as string;
      return (await client.whileBusy(() => [runNeighbor(script), client.store.eval(script, keys, args)]))[1];
    },
  };
}

const FORMS = {
  "the fast path": (rewrite: (text: string) => string) =>
    database({ query: (text: string, values: string[]) => spy.query(rewrite(text), values) }),
  "a shared statement": createSharingTransport,
};
const FORM_NAMES = Object.keys(FORMS) as (keyof typeof FORMS)[];

test.each(FORM_NAMES)("%s fills, keeps and drops the receipts as the script would", async (form) => {
  const lock = `receipts of ${form}`;
  // The list is full shortly before an hour ends, so that only the receipts keep the row for another hour.
  let now = Date.UTC(2050, 0) - 60_000;
  const atNow = (text: string) =>
    text.replace(/(clock|statement)_timestamp\(\)/g, `timestamptz '${new Date(now).toISOString()}'`);
  const transport = FORMS[form](atNow);
  spy.reset();
  const pauses = [...Array(45).fill(1000), 30_000, 30_001];

  for (const [caller, pause] of pauses.entries()) {
    now += pause;
    const token = tokenOf(caller);
    const keys = [lock, RECORD_PREFIX + lock];
    const acquired = await runAndCompare("acquire", keys, [token, "1000", "1000"], transport);
    const releaseKeys = [...keys, createReceiptKey(lock)];
    const released = await runAndCompare("release", releaseKeys, [token, "0", "1000", "write"], transport);

    expect([acquired.isApplied, released.isApplied]).toEqual([true, true]);
  }
  expect(new Set(spy.statements.map(isShared))).toEqual(new Set([form === "a shared statement"]));
});

test.each(FORM_NAMES)("%s writes and replies what the script would", async (form) => {
  const transport = FORMS[form]((text) => text);
  const call = fc.record({
    script: fc.constantFrom(...(["acquire", "queue-acquire", "release", "queue-release", "extend"] as const)),
    caller: fc.nat(14),
    ttl: fc.constantFrom("1", "60000", "60000"),
    isUsual: fc.nat(3).map(Boolean),
    receiptMode: fc.constantFrom("", "rename", "write"),
  });
  const applied = { acquire: 0, release: 0, extend: 0 };
  const agrees = fc.asyncProperty(fc.array(call, { minLength: 40, maxLength: 40 }), async (calls) => {
    const lock = crypto.randomUUID();
    let holder = tokenOf(99);
    for (const { script, caller, ttl, isUsual, receiptMode } of calls) {
      const kind = script.replace("queue-", "") as keyof typeof applied;
      const token = tokenOf(caller) + (caller % 3 ? "" : ' ,"":["\\]}ź');
      const queueArgs = script === "queue-release" ? ["channel", "", ""] : [];
      const args = {
        acquire: [token, ttl, "900000", "channel", isUsual ? "" : "3000", "", ""],
        release: [isUsual ? holder : token, caller % 5 ? "0" : ttl, "900000", ...queueArgs, receiptMode],
        extend: [isUsual ? holder : token, caller % 4 ? ttl : "7200000"],
      }[kind];
      const keys = script === "release" ? keysOf(lock).slice(0, 2) : keysOf(lock);
      if (kind === "release" && receiptMode) keys.push(createReceiptKey(lock));

      const { reply, isApplied } = await runAndCompare(script, keys, args, transport);
      if (Object(reply)[0] === "granted") holder = token;
      if (isApplied) applied[kind]++;
    }
  });
  await fc.assert(agrees, { numRuns: 30, seed: 1 });
  // How often a lock of 1 ms is still held depends on the machine's speed.
  expect(Math.min(...Object.values(applied))).toBeGreaterThan(5);
});

test("the fast path leaves a lock to the script if the clock is behind its last fencing token", async () => {
  const locks = patientLocks(store, { prefix: "" });
  const { fence } = await locks.request("ahead", (lease) => lease);
  const ahead = fence + 3_600_000_000;
  await pool.query(`UPDATE holdfast.locks SET state = replace(state, '${fence}', '${ahead}') WHERE key = 'ahead'`);
  expect((await locks.acquire("ahead")).fence).toBe(ahead + 1);
});

test.each(["acquire", "release"] as const)("the fast path of %s leaves a row that has just changed", async (script) => {
  const run = (name: typeof script, caller: number) =>
    store.eval(SCRIPTS[name], keysOf(script), [tokenOf(caller), name === "acquire" ? "60000" : "0", "900000"]);
  await run("acquire", 1);
  const { state, expires } = await stored(script);
  if (script === "acquire") await run("release", 1);
  const values = [script, state.replace(tokenOf(1), tokenOf(3)), expires];
  const reply = await duringWrite(
    (other) =>
      other.query("UPDATE holdfast.locks SET version = version + 1, state = $2, expires = $3 WHERE key = $1", values),
    () => run(script, script === "acquire" ? 2 : 1),
  );
  expect(reply).toContain(script === "acquire" ? "relayed" : "gone");
  expect((await stored(script)).state).toContain(tokenOf(3));
});

describe("the renewal of an exclusive lock", () => {
  let name = "";
  beforeEach(() => {
    name = crypto.randomUUID();
    spy.reset();
  });
  const locksOver = (transport = store) => patientLocks(transport, { prefix: "" });
  const update = (columns: string) => pool.query(`UPDATE holdfast.locks SET ${columns} WHERE key = $1`, [name]);
  const run = (script: keyof typeof SCRIPTS, caller: number, args: string[], transport = store) =>
    transport.eval(SCRIPTS[script], keysOf(name), [tokenOf(caller), ...args]);
  const enqueue = (caller: number, transport = store) =>
    run("queue-acquire", caller, ["60000", "900000", `channel${caller}`, "11000", "", "1"], transport);

  test.each<AcquireOptions>([{}, { fence: false }, { fair: true }, { minHold: "1m", owner: '"":[ \\ \0 🔒' }])(
    "takes one statement although the row is reserved, and ends the reservation: %j",
    async (options) => {
      const lease = await locksOver().acquire(name, options);
      await enqueue(2);
      spy.reset(() => update(`version = version + 1, revision = ${Date.now()}`));
      await lease.extend("10m");
      expect(spy.statements).toHaveLength(1);
      spy.reset();
      expect((await stored(name)).revision).toBe("0");
      expect(await locksOver().query(name)).toMatchObject({ waiting: 1, remaining: expect.closeTo(600_000, -5) });
    },
  );

  test("takes one statement although a waiter in the same process sends a heartbeat in the same tick", async () => {
    // Only steps that use the same pool share an attempt.
    const query = ({ text, values }: { text: string; values: string[] }) => spy.query(text, values);
    const pooled = database({ options: { max: 2 }, Client() {}, query });
    await run("acquire", 1, ["60000", "900000"]);
    // The heartbeat's statement hangs until the renewal has been answered.
    const { opened, open } = latch();
    spy.reset((_, text) => text.startsWith("WITH seen") && opened);
    const heartbeat = enqueue(2, pooled);
    expect(await run("extend", 1, ["600000"], pooled)).toContain("held");
    expect([spy.statements.length, spy.writes]).toEqual([2, 0]);
    open();
    expect(await heartbeat).toContain("waiting");
  });

  test("keeps a waiter that joins while the statement waits for the row", async () => {
    const lease = await locksOver().acquire(name);
    spy.reset();
    await duringWrite(
      (other) => enqueue(2, database(other)),
      () => lease.extend("10m"),
    );
    expect(spy.statements).toHaveLength(1);
    expect((await locksOver().query(name)).waiting).toBe(1);
  });

  test("leaves a lock that is stolen while the statement waits for the row", async () => {
    const lease = await locksOver().acquire(name);
    const steal = async (other: object) => (await locksOver(database(other)).acquire(name, { steal: true })).handOver();
    await failsWith(
      "LOST",
      duringWrite(steal, () => lease.extend("1h")),
    );
    expect((await locksOver().query(name)).remaining).toBeLessThanOrEqual(300_000);
  });

  test("is not overwritten by a step that read the row before it", async () => {
    const lease = await locksOver(database(pool)).acquire(name);
    spy.reset((count) => count === 2 && lease.extend("10m"));
    await enqueue(2);
    expect(await locksOver().query(name)).toMatchObject({ waiting: 1, remaining: expect.closeTo(600_000, -5) });
  });

  test("does not shorten the lock, revive an expired one, or prolong one that is kept for minHold", async () => {
    async function changesNothing(caller: number, ttl: string, outcome: string): Promise<void> {
      // A successful extension is always written, which changes the version.
      const before = { ...(await stored(name)), version: expect.anything() };
      expect(await run("extend", caller, [ttl])).toContain(outcome);
      expect(await stored(name)).toEqual(before);
    }
    await run("acquire", 1, ["1", "900000"]);
    await expect
      .poll(async () => `${await run("query", 1, [])}`.startsWith("free"), { message: "the lock did not expire" })
      .toBe(true);
    await changesNothing(1, "600000", "gone");
    await run("acquire", 2, ["60000", "900000"]);
    await changesNothing(2, "1000", "held");
    await run("release", 2, ["60000", "900000"]);
    await changesNothing(2, "600000", "gone");
  });

  test("confirms a lock that was handed to its token", async () => {
    await run("acquire", 1, ["60000", "900000"]);
    await enqueue(2);
    await run("queue-release", 1, ["0", "900000", "channel1"]);
    expect(await run("extend", 2, ["600000"])).toContain("held");
    expect(JSON.parse((await stored(name)).state)[""][0]).toBe(tokenOf(2));
  });

  test("takes one statement during a guarded transaction, and does not restore a revoked fencing token", async () => {
    const lease = await locksOver().acquire(name);
    await store.transaction(pool, lease, async () => {
      await failsWith("BACKEND", locksOver(database(pool)).withOptions({ wait: 0 }).acquire(name, { steal: true }));
      spy.reset();
      await lease.extend("10m");
      expect(spy.statements).toHaveLength(1);
    });
    await failsWith(
      "LOST",
      store.transaction(pool, lease, () => {}),
    );
  });

  test("in a loop does not starve a slower process", async () => {
    await run("acquire", 1, ["60000", "900000"]);
    // Each renewal adds a few milliseconds, and arrives just before a write of the slower process.
    const renewals: Promise<unknown>[] = [];
    spy.reset(async (_, text) => {
      if (!text.includes("AS outcome")) return;
      const left = (await stored(name)).expires - Date.now();
      const { opened: answered, open } = latch();
      const query: Run = (...statement) => pool.query(...statement).finally(open);
      renewals.push(run("extend", 1, [`${left + 1}`], database({ query })));
      await answered;
    });
    expect(await enqueue(2)).toContain("waiting");
    for (const reply of await Promise.all(renewals)) expect(reply).toContain("held");
  });
});
