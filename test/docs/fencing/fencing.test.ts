/** The examples of docs/fencing.md, each with a holder that was paused past its ttl and writes late. */
import { DatabaseSync } from "node:sqlite";
import { Redis } from "ioredis";
import { Miniflare } from "miniflare";
import { expect, inject, test } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { FencedKey, StaleFenceError } from "../../../examples/fencing/fenced-key.ts";
import { type Bucket, writeFenced } from "../../../examples/fencing/fenced-object.ts";
import { GUARD, READ, TABLES, UPDATE, UPSERT } from "../../../examples/fencing/fenced-row.ts";
import { read } from "../markdown.ts";

/** Fences as leases have them, 16 digits, of which only the last differs. */
const [stale, current] = [1_793_491_200_000_001, 1_793_491_200_000_002];

test("a key in Redis refuses the stale holder, and from the later one's reading on", async () => {
  const client = new Redis(inject("redisUrl"));
  const name = `${inject("redisPrefix")}fenced`;
  const key = new FencedKey(ioredis(client), name);
  await key.write(stale, "41");
  const seen = Number(await key.read(current));
  await expect(key.write(stale, "late")).rejects.toThrow(StaleFenceError);
  await expect(key.read(stale)).rejects.toMatchObject({ fence: stale, seen: current });
  await key.write(current, String(seen + 1));
  expect(await key.read(current)).toBe("42");
  // An empty text keeps the fence.
  await key.write(current, "");
  await expect(key.write(stale, "late")).rejects.toThrow(StaleFenceError);
  for (const wrong of [0, 1.5, Number.NaN, 2 ** 53]) await expect(key.write(wrong, "")).rejects.toThrow(TypeError);
  await client.del(name);
  await client.quit();
});

test("a row in SQL refuses the stale holder, by each statement", () => {
  const database = new DatabaseSync(":memory:");
  /** How many rows were changed. `$1` is a name to SQLite, which wants it given by that. */
  function run(statement: string, ...values: (number | string)[]): number {
    const named = Object.fromEntries(values.map((value, index) => [`$${index + 1}`, value]));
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

test("two holders that read a row and add to it lose no confirmed update, in any order of their steps", () => {
  /** Each holder has two steps: s is one of the stale holder, c of the current one. */
  const orders = ["sscc", "scsc", "sccs", "cssc", "cscs", "ccss"];
  const losesUpdate = (reading: string) => (order: string) => {
    const database = new DatabaseSync(":memory:");
    database.exec(`${TABLES} INSERT INTO accounts (id, balance) VALUES (7, 0);`);
    let confirmed = 0;
    function* addOne(fence: number) {
      const row = database.prepare(reading).get({ $1: 7, $2: fence });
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
  expect(orders.filter(losesUpdate("SELECT balance FROM accounts WHERE id = $1 AND fence <= $2"))).toEqual([
    "scsc",
    "cssc",
  ]);
});

test("an object in R2 refuses the stale holder, also one that was paused between reading the fence and writing", async () => {
  const cloud = new Miniflare({ modules: true, script: "export default {}", r2Buckets: ["BUCKET"], cf: false });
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

test("the page shows what is tried here", () => {
  const page = read("docs/fencing.md");
  for (const statement of [READ, UPDATE, UPSERT, GUARD])
    expect(page).toContain(`\`\`\`sql\n${statement.trim()}\n\`\`\``);
  const [, lua = "none"] = /```lua\n([\s\S]*?)\n```/.exec(page) ?? [];
  expect(read("examples/fencing/fenced-key.ts")).toContain(`\n${lua}\``);
});
