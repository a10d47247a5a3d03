/** Tests the files of examples/fencing with a stale holder that was paused past its TTL and then writes. */
import { DatabaseSync } from "node:sqlite";
import { Redis } from "ioredis";
import { expect, inject, test } from "vitest";
import { ioredis } from "../../adapters/ioredis.ts";
import { FencedKey, StaleFenceError } from "../../examples/fencing/fenced-key.ts";
import { type Bucket, writeFenced } from "../../examples/fencing/fenced-object.ts";
import { GUARD, READ, TABLES, UPDATE, UPSERT } from "../../examples/fencing/fenced-row.ts";
import { startWorkerd } from "../support/cloudflare/workerd.ts";

/** Realistic 16-digit fencing tokens that differ only in the last digit. */
const [stale, current] = [1_793_491_200_000_001, 1_793_491_200_000_002];

test("a Redis key rejects the stale holder as soon as the newer holder has read it", async () => {
  const client = new Redis(inject("redisUrl"));
  const name = `${inject("redisPrefix")}fenced`;
  const key = new FencedKey(ioredis(client), name);
  await key.write(stale, "41");
  const seen = Number(await key.read(current));
  await expect(key.write(stale, "late")).rejects.toThrow(StaleFenceError);
  await expect(key.read(stale)).rejects.toMatchObject({ fence: stale, seen: current });
  await key.write(current, String(seen + 1));
  expect(await key.read(current)).toBe("42");
  // Writing an empty string keeps the fencing token.
  await key.write(current, "");
  await expect(key.write(stale, "late")).rejects.toThrow(StaleFenceError);
  for (const wrong of [0, 1.5, Number.NaN, 2 ** 53]) await expect(key.write(wrong, "")).rejects.toThrow(TypeError);
  await client.del(name);
  await client.quit();
});

/** SQLite treats `$1` as a name, and D1, Turso and Bun bind an array to the names in order of appearance. */
const namesIn = (statement: string): string[] => [...new Set(statement.match(/\$\d+/g))];

test.each(Object.entries({ READ, UPDATE, UPSERT, GUARD }))(
  "%s takes its values in the same order on SQLite as on PostgreSQL",
  (_, statement) => {
    const names = namesIn(statement);
    expect(names).toEqual(names.map((_name, index) => `$${index + 1}`));
  },
);

test("each SQL statement rejects the stale holder", () => {
  const database = new DatabaseSync(":memory:");
  /** Returns the number of changed rows. */
  function run(statement: string, ...values: (number | string)[]): number {
    const named = Object.fromEntries(values.map((value, index) => [namesIn(statement)[index], value]));
    return Number(database.prepare(statement).run(named).changes);
  }
  database.exec(TABLES);
  expect(run(UPSERT, 120, current, 7)).toBe(1);
  expect(run(UPSERT, 90, stale, 7)).toBe(0);
  expect(run(UPDATE, 90, stale, 7)).toBe(0);
  expect(run(UPDATE, 130, current, 7)).toBe(1);
  expect(run(GUARD, "account:7", current)).toBe(1);
  expect(run(GUARD, "account:7", stale)).toBe(0);
  expect(database.prepare("SELECT balance FROM accounts").all()).toMatchObject([{ balance: 130 }]);
  database.close();
});

test("two holders that read and increment a row lose no confirmed update in any interleaving", () => {
  /** Each holder takes two steps: `s` is a step of the stale holder, and `c` a step of the current one. */
  const orders = ["sscc", "scsc", "sccs", "cssc", "cscs", "ccss"];
  const losesUpdate = (reading: string) => (order: string) => {
    const database = new DatabaseSync(":memory:");
    database.exec(`${TABLES} INSERT INTO accounts (id, balance) VALUES (7, 0);`);
    let confirmed = 0;
    function* addOne(fence: number) {
      const row = database.prepare(reading).get({ $1: fence, $2: 7 });
      if (!row) return;
      yield;
      confirmed += Number(database.prepare(UPDATE).run({ $1: Number(row.balance) + 1, $2: fence, $3: 7 }).changes);
    }
    const [earlier, later] = [addOne(stale), addOne(current)];
    for (const step of order) (step === "s" ? earlier : later).next();
    const balance = database.prepare("SELECT balance FROM accounts").get()?.balance;
    database.close();
    expect(confirmed).toBeGreaterThan(0);
    return balance !== confirmed;
  };
  expect(orders.filter(losesUpdate(READ))).toEqual([]);
  expect(orders.filter(losesUpdate("SELECT balance FROM accounts WHERE id = $2 AND fence <= $1"))).toEqual([
    "scsc",
    "cssc",
  ]);
});

test("an R2 object rejects the stale holder, even if it was paused between reading the fencing token and writing", async () => {
  const cloud = startWorkerd({ modules: true, script: "export default {}", r2Buckets: ["BUCKET"] });
  const bucket = (await cloud.getR2Bucket("BUCKET")) as unknown as Bucket;
  const paused: Bucket = {
    async head(key) {
      const found = await bucket.head(key);
      if (found?.customMetadata?.fence !== String(current)) await writeFenced(bucket, key, "later", current);
      return found;
    },
    put: (...args) => bucket.put(...args),
  };
  expect(await writeFenced(paused, "new", "late", stale)).toBe(false);
  expect(await writeFenced(bucket, "old", "early", stale)).toBe(true);
  expect(await writeFenced(paused, "old", "late", stale)).toBe(false);
  expect(await writeFenced(bucket, "old", "again", current)).toBe(true);
  await cloud.dispose();
});
