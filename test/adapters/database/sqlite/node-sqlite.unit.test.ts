// Needs no package and no server, so `npm test` covers the database adapter on any machine.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { afterAll, expect, test, vi } from "vitest";
import { database } from "../../../../adapters/database.ts";
import { createLocks } from "../../../../src/index.ts";
import { SHORT_SUITE } from "../../../support/short-suite.ts";
import { testDatabaseConformance } from "../support/conformance.ts";

const folder = mkdtempSync(join(tmpdir(), "holdfast-sqlite-"));
afterAll(() => rmSync(folder, { recursive: true }));

// The adapter turns away a statement that has waited for 4 s, which a burst can reach on a busy machine.
vi.setConfig({ maxConcurrency: 8 });
testDatabaseConformance("node:sqlite", () => join(folder, "locks"), { only: SHORT_SUITE });

test("a driver that cuts integers to 32 bits, like Deno's @db/sqlite, reads the right time", async () => {
  const db = new DatabaseSync(":memory:");
  const cut = ([column, value]: [string, unknown]) => [column, typeof value === "number" ? value | 0 : value];
  const prepare = (text: string) => {
    const statement = db.prepare(text);
    const all = (...values: string[]) =>
      statement.all(...values).map((row) => Object.fromEntries(Object.entries(row).map(cut)));
    return { all, run: () => statement.run() };
  };

  const locks = createLocks(database({ prepare }));
  const first = await locks.acquire("a");
  expect(db.prepare("SELECT expires FROM holdfast_locks").get()?.expires).toBeGreaterThan(Date.now());
  expect(await first.release()).toBe(true);
  expect(await locks.request("a", ({ fence }) => fence)).toBeGreaterThan(first.fence);
});

test("a table whose numbers were declared as real works", async () => {
  const db = new DatabaseSync(":memory:");
  const numbers = ["version", "revision", "fence", "expires", "lives"].map((name) => `${name} real`);
  db.exec(`CREATE TABLE holdfast_locks (key text PRIMARY KEY, ${numbers}, state text)`);

  const locks = createLocks(database(db));
  const nextFence = () => locks.request("a", ({ fence }) => fence);
  expect(await nextFence()).toBeLessThan(await nextFence());
});

test("a driver that leaves a busy statement running, like Deno's @db/sqlite, still commits the grant", async () => {
  const file = join(folder, "busy");
  using db = new DatabaseSync(file);
  using other = new DatabaseSync(file);
  let isNextWriteBusy = false;

  // As long as such a statement is running, SQLite does not commit the connection's later writes.
  const prepare = (text: string) => {
    const statement = db.prepare(text);
    const isBusy = isNextWriteBusy && text.startsWith("INSERT");
    if (!isBusy) return statement;

    isNextWriteBusy = false;
    const fail = (sql: string) => {
      db.exec(sql);
      throw new Error("database is locked");
    };
    return { all: () => fail("BEGIN"), finalize: () => fail("ROLLBACK") };
  };
  const driver = { prepare, unsafeHandle: null };
  await using locks = createLocks(database(driver));
  await locks.request("creates the table", () => {});

  isNextWriteBusy = true;
  await locks.acquire("a");

  expect(isNextWriteBusy).toBe(false);
  expect(await createLocks(database(other)).query("a")).toMatchObject({ held: true });
});
