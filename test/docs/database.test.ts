import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { startPostgres } from "../support/postgres.ts";
import { run } from "./examples/support/run.ts";
import { blocksOf, read, root } from "./markdown.ts";

/** If two replicas ran this concurrently, both would create the table and one would fail. */
const MIGRATE = `async function migrate(db) {
  if ((await db.query("SELECT to_regclass('invoices') AS made")).rows[0].made) return;
  await db.query("SELECT pg_sleep(0.3); CREATE TABLE invoices AS SELECT 42 AS id, false AS paid");
  console.log("migrated");
}`;
const END = `console.log((await db.query("SELECT paid FROM invoices")).rows[0].paid); process.exit();`;

test("three replicas run the documented examples on an empty database: one migrates, and the invoice is paid", async () => {
  const server = await startPostgres();
  onTestFinished(() => server.stop());
  const folder = mkdtempSync(join(tmpdir(), "holdfast-page-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(root, join(folder, "node_modules/holdfast"));
  symlinkSync(join(root, "node_modules/pg"), join(folder, "node_modules/pg"));
  const samples = blocksOf({ path: "", text: read("docs/database.md") }).filter(({ language }) => language === "ts");
  writeFileSync(join(folder, "main.mjs"), [...samples.map(({ code }) => code), MIGRATE, END].join("\n"));
  const printed = await Promise.all(
    [1, 2, 3].map(() => run(folder, [process.execPath, "main.mjs"], { DATABASE_URL: server.url })),
  );
  expect(printed.sort()).toEqual(["migrated\ntrue\n", "true\n", "true\n"]);
});
