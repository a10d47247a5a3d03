import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { Draft } from "../../../adapters/database/draft.ts";
import { parseRow } from "../../../adapters/database/results.ts";
import { stepOf } from "../../../adapters/database/step.ts";
import { database } from "../../../adapters/database.ts";
import { SCRIPTS } from "../../../src/protocol/all.ts";
import { QUEUE, RECORD } from "../../../src/protocol/keys.ts";
import { startPostgres } from "../../support/postgres.ts";
import { until } from "../../support/redis-process.ts";
import { poolAt } from "./guard-bench.ts";
import { Interceptor, patientLocks } from "./support/intercept.ts";

const server = await startPostgres();
const pool = poolAt(server.url);
afterAll(() => pool.end().finally(server.stop));
await pool.query(database(pool).schema);

/** The first row of each result. */
let rows: unknown[] = [];
const spy = new Interceptor(async (text, values) => {
  const result = await pool.query(text, values);
  rows.push(result.rows[0]);
  return result;
});
const store = database({ query: spy.query });

const keysOf = (lock: string) => [lock, RECORD + lock, QUEUE + lock];
const tokenOf = (number: number) => `t${`${number}`.padStart(22, "x")}:`;
const stored = async (key: string) => (await pool.query("SELECT * FROM holdfast.locks WHERE key = $1", [key])).rows[0];

test.each([false, true])("an uncontended lock and its release take two statements; fair: %s", async (fair) => {
  const locks = patientLocks(store, { fair, owner: 'a "label" \\ \0 🔒' });
  await patientLocks(database(pool)).request(`used ${fair}`, () => {});
  for (const name of [`new ${fair}`, `new ${fair}`, `used ${fair}`]) {
    spy.reset();
    await locks.request(name, () => {});
    expect(spy.statements).toHaveLength(2);
  }
});

test("the fast path writes and replies what the script would", async () => {
  const call = fc.record({
    script: fc.constantFrom(...(["acquire", "line-acquire", "release", "line-release"] as const)),
    caller: fc.nat(14),
    ttl: fc.constantFrom("1", "60000", "60000"),
    isUsual: fc.nat(3).map(Boolean),
  });
  const applied = { acquire: 0, release: 0 };
  const agrees = fc.asyncProperty(fc.array(call, { minLength: 40, maxLength: 40 }), async (calls) => {
    const lock = crypto.randomUUID();
    let holder = tokenOf(99);
    for (const { script, caller, ttl, isUsual } of calls) {
      const kind = script.endsWith("acquire") ? "acquire" : "release";
      const token = tokenOf(caller) + (caller % 3 ? "" : ' ,"":["\\]}ź');
      const args =
        kind === "acquire"
          ? [token, ttl, "900000", "channel", isUsual ? "" : "3000", "", ""]
          : [isUsual ? holder : token, caller % 5 ? "0" : ttl, "900000", "channel"];
      const before = await stored(lock);
      rows = [];
      const reply = await store.eval(SCRIPTS[script], keysOf(lock), args);
      if (Object(reply)[0] === "granted") holder = token;
      const row = parseRow(rows[0]);
      // A lock of 1 ms can expire between the release's check and its reading of the clock.
      if (!row.isApplied || (kind === "release" && before.expires < row.time / 1000)) continue;
      applied[kind]++;
      const draft = new Draft(lock, row);
      expect(draft.run(stepOf(SCRIPTS[script], keysOf(lock), args).script)).toEqual({ reply });
      const { fence, expires, lives, state, messages } = draft.change();
      const after = await stored(lock);
      expect(after).toMatchObject({ revision: "0", fence: `${fence}`, expires: `${expires}`, lives: `${lives}` });
      expect([JSON.parse(after.state), messages]).toEqual([state, []]);
      expect(Number(after.version)).toBeGreaterThan(Number(before?.version ?? 0));
    }
  });
  await fc.assert(agrees, { numRuns: 25, seed: 1 });
  expect(Math.min(applied.acquire, applied.release)).toBeGreaterThan(20);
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
  const other = await pool.connect();
  await other.query("BEGIN");
  await other.query("UPDATE holdfast.locks SET version = version + 1, state = $2, expires = $3 WHERE key = $1", [
    script,
    state.replace(tokenOf(1), tokenOf(3)),
    expires,
  ]);
  const reply = run(script, script === "acquire" ? 2 : 1);
  await until(async () => !!(await pool.query("SELECT FROM pg_locks WHERE NOT granted")).rowCount, "nothing waited");
  await other.query("COMMIT").finally(() => other.release());
  expect(await reply).toContain(script === "acquire" ? "relayed" : "gone");
  expect((await stored(script)).state).toContain(tokenOf(3));
});
