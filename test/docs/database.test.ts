import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Client } from "pg";
import { expect, onTestFinished, test } from "vitest";
import { startPostgres } from "../support/postgres.ts";
import { run, start } from "./examples/support/run.ts";
import { blocksOf, read, root } from "./markdown.ts";

/** If two replicas ran this concurrently, both would create the table and one would fail. */
const MIGRATE = `async function migrate(db) {
  if ((await db.query("SELECT to_regclass('invoices') AS made")).rows[0].made) return;
  await db.query("SELECT pg_sleep(0.3); CREATE TABLE invoices AS SELECT 42 AS id, false AS paid");
  console.log("migrated");
}`;
const END = `console.log((await db.query("SELECT paid FROM invoices")).rows[0].paid); process.exit();`;

const SAMPLES = blocksOf({ path: "", text: read("docs/database.md") })
  .filter(({ language }) => language === "ts")
  .map(({ code }) => code);

/** Starts an empty database, and creates a project whose `main.mjs` consists of these parts. */
async function setUp(parts: string[]): Promise<{ url: string; folder: string; stop(): Promise<void> }> {
  const server = await startPostgres();
  onTestFinished(() => server.stop());
  const folder = mkdtempSync(join(tmpdir(), "holdfast-page-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(root, join(folder, "node_modules/holdfast"));
  symlinkSync(join(root, "node_modules/pg"), join(folder, "node_modules/pg"));
  writeFileSync(join(folder, "main.mjs"), parts.join("\n"));
  return { url: server.url, folder, stop: server.stop };
}

test("three replicas run the documented examples on an empty database: one migrates, and the invoice is paid", async () => {
  const { url, folder } = await setUp([...SAMPLES, MIGRATE, END]);
  const printed = await Promise.all(
    [1, 2, 3].map(() => run(folder, [process.execPath, "main.mjs"], { DATABASE_URL: url })),
  );
  expect(printed.sort()).toEqual(["migrated\ntrue\n", "true\n", "true\n"]);
});

/** Pauses at the worst moment: after it has found that the migration is pending, and before it applies it. */
const MIGRATE_WITH_PAUSE = `async function migrate(db) {
  if ((await db.query("SELECT FROM applied")).rowCount) return;
  if (process.env.PAUSES) {
    console.log("pausing");
    process.kill(process.pid, "SIGSTOP");
  }
  await db.query("INSERT INTO applied VALUES ($1)", [process.env.PAUSES ? "paused" : "healthy"]);
}`;

test("the first example applies a migration once, even if a replica pauses past its TTL", async () => {
  const example = `${SAMPLES[0]}`.replace("createLocks(store, {", '$& ttl: process.env.PAUSES && "1500ms",');
  const { url, folder } = await setUp([example, MIGRATE_WITH_PAUSE, "process.exit();"]);
  const db = new Client(url);
  await db.connect();
  onTestFinished(() => db.end());
  await db.query("CREATE TABLE applied (replica text)");

  const paused = start(folder, [process.execPath, "main.mjs"], { DATABASE_URL: url, PAUSES: "1" });
  await paused.prints(/pausing/);
  await run(folder, [process.execPath, "main.mjs"], { DATABASE_URL: url });
  paused.kill("SIGCONT");
  await paused.ended;
  expect((await db.query("SELECT replica FROM applied")).rows).toEqual([{ replica: "healthy" }]);
});

test("the first example prints the reason while it waits for a database that is down", async () => {
  const { url, folder, stop } = await setUp([`${SAMPLES[0]}`, MIGRATE]);
  await stop();
  const replica = start(folder, [process.execPath, "main.mjs"], { DATABASE_URL: url });
  await replica.prints(/Could not acquire lock "migrations".*ECONNREFUSED/);
  replica.kill("SIGKILL");
  expect(await replica.ended).toMatchObject({ signal: "SIGKILL" });
});
