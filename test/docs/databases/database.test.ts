import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Client } from "pg";
import { expect, onTestFinished, test } from "vitest";
import { root } from "../../support/docs/markdown.ts";
import { findSample } from "../../support/docs/samples.ts";
import { startProcess } from "../../support/processes/start.ts";
import { startPostgres } from "../../support/servers/postgres.ts";

/** If two replicas ran this concurrently, both would create the table and one would fail. */
const MIGRATE = `async function migrate(db) {
  if ((await db.query("SELECT to_regclass('invoices') AS made")).rows[0].made) return;
  await db.query("SELECT pg_sleep(0.3); CREATE TABLE invoices AS SELECT 42 AS id, false AS paid");
  console.log("migrated");
}`;
const SETUP = findSample("docs/backends/postgresql.md", "new Pool", "sleep(");
const GUARDED = findSample("docs/tasks/transactions.md", "new Pool");
const RECORDS_COMMIT = findSample("docs/tasks/transactions.md", "isCommitted");
const SQLITE = findSample("docs/backends/sqlite.md", "createLocks(");
const SQLITE_WRITE = findSample("docs/backends/sqlite.md", "store.guard(");
const SQLITE_IN_APP_FILE = SQLITE.replace("locks.db", "app.db");
const GUARDED_SQLITE = SQLITE_IN_APP_FILE.replace(/^await locks.*/ms, SQLITE_WRITE.replace(/^import .*/, ""));
const WORK = /sleep\(3000.*/;
const WITH_PG = findSample("docs/tasks/database-migrations.md", "migrate(tx)");
const DRIZZLE = findSample("docs/tasks/database-migrations.md", "drizzle(db)");
const UNGUARDED = findSample("docs/tasks/database-migrations.md", "migrate(db)");
const WITH_DRIZZLE = WITH_PG.replace(/^await locks.*/ms, DRIZZLE);
const EXIT = "process.exit();";

/** Creates a project whose `main.mjs` consists of these parts, and returns its folder. */
function createProject(parts: string[]): string {
  const folder = mkdtempSync(join(tmpdir(), "holdfast-page-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(root, join(folder, "node_modules/holdfast"));
  symlinkSync(join(root, "node_modules/pg"), join(folder, "node_modules/pg"));
  symlinkSync(join(root, "test/backends/database/node_modules/drizzle-orm"), join(folder, "node_modules/drizzle-orm"));
  writeFileSync(join(folder, "main.mjs"), parts.join("\n").replaceAll("/var/lib/app", folder));
  return folder;
}

/** Starts an empty database for a new project. */
async function setUp(parts: string[]): Promise<{ url: string; folder: string; stop(): Promise<void> }> {
  const server = await startPostgres();
  onTestFinished(() => server.stop());
  return { url: server.url, folder: createProject(parts), stop: server.stop };
}

async function connect(url: string): Promise<Client> {
  const db = new Client(url);
  await db.connect();
  onTestFinished(() => db.end());
  return db;
}

/** Runs three replicas concurrently, and resolves to their output in sorted order. */
async function runReplicas({ url, folder }: { url: string; folder: string }): Promise<string[]> {
  const replicas = [1, 2, 3].map(() =>
    startProcess(folder, [process.execPath, "main.mjs"], { DATABASE_URL: url }).succeeds(),
  );
  return (await Promise.all(replicas)).sort();
}

test("three replicas run the setup example and the guarded transaction, and the invoice is paid", async () => {
  const guarded = `${GUARDED.replace(/^import .*/, "")}await db.end();\n$&`;
  const project = await setUp([SETUP.replace(WORK, "sleep(10);").replace("await pool.end()", guarded)]);
  const db = await connect(project.url);
  await db.query("CREATE TABLE invoices AS SELECT 42 AS id, false AS paid");
  expect(await runReplicas(project)).toEqual(Array(3).fill("Working\nDone\n"));
  expect((await db.query("SELECT paid FROM invoices")).rows).toEqual([{ paid: true }]);
});

test.each([
  ["before", "lease.signal.throwIfAborted();", "LOST", false],
  ["after", "isCommitted = true;", "resolved", true],
])("a deploy %s the commit is told apart by the page's variable", async (_, nextLine, outcome, paid) => {
  const deploy = "await new Promise((end) => { lease.signal.onabort = end; locks.close(); });";
  const body = RECORDS_COMMIT.replace(/^import .*/, "").replace(nextLine, `${deploy}$&`);
  const program = `${GUARDED.replace(/^import .*|^await locks[\s\S]*/gm, "")}
    import { isLockError } from "holdfast";
    async function pay() { ${body} }
    console.log(await pay().then(() => "resolved", (error) => error.code));
    ${EXIT}`;
  const { url, folder } = await setUp([SETUP.replace(/^await locks.*/ms, ""), program]);
  const db = await connect(url);
  await db.query("CREATE TABLE invoices AS SELECT 42 AS id, false AS paid");

  const printed = await startProcess(folder, [process.execPath, "main.mjs"], { DATABASE_URL: url }).succeeds();

  expect(printed).toBe(`${outcome}\n`);
  expect((await db.query("SELECT paid FROM invoices")).rows).toEqual([{ paid }]);
});

test("three processes take turns in a new SQLite file, and exit", async () => {
  const work = `import { appendFileSync } from "node:fs";
    async function takeTurn() {
      appendFileSync("turns", "(");
      await new Promise((resolve) => setTimeout(resolve, 200));
      appendFileSync("turns", ")");
    }`;
  const folder = createProject([SQLITE.replace(WORK, "takeTurn();"), work]);
  const enableWal = 'new (require("node:sqlite").DatabaseSync)("locks.db").exec("PRAGMA journal_mode = WAL")';
  await startProcess(folder, [process.execPath, "-e", enableWal], {}).succeeds();
  await Promise.all([1, 2, 3].map(() => startProcess(folder, [process.execPath, "main.mjs"], {}).succeeds()));
  expect(readFileSync(join(folder, "turns"), "utf8")).toBe("()()()");
});

/** Runs the guarded SQLite example in several processes, and resolves to their output and the final balance. */
async function deposit(example: string, workers: number): Promise<{ output: string; balance: unknown }> {
  const { DatabaseSync } = await import("node:sqlite");
  const folder = createProject([example]);
  using db = new DatabaseSync(join(folder, "app.db"));
  db.exec("PRAGMA journal_mode = WAL; CREATE TABLE accounts AS SELECT 42 AS id, 0 AS balance");

  const runs = Array.from({ length: workers }, () =>
    startProcess(folder, [process.execPath, "main.mjs"], {}).succeeds(),
  );
  const output = (await Promise.all(runs)).join("");
  return { output, balance: db.prepare("SELECT balance FROM accounts").get()?.balance };
}

const SLOW_WORK = /\/\/ Await any slow work.*/;
const PAUSE = "const pause = () => new Promise((resolve) => setTimeout(resolve, 5));";

test("four workers lose none of 40 guarded writes in SQLite", async () => {
  const repeated = GUARDED_SQLITE.replace(/^await locks/m, "for (let i = 0; i < 10; i++) $&");
  // Other locks keep the file busy, as they would in an application.
  const otherLocks = "(async () => { for (;;) await locks.request(crypto.randomUUID(), pause); })();\n$&";
  const example = repeated.replace(/^for /m, otherLocks).replace(SLOW_WORK, "await pause();");
  expect(await deposit(PAUSE + example + EXIT, 4)).toMatchObject({ balance: 400 });
});

test("the SQLite example rolls back when its lock has been taken", async () => {
  const steal = 'await createLocks(store).request("account:42", { steal: true }, () => {});';
  const report = '.catch((error) => console.log(error.message, "open:", db.isTransaction));';
  const example = GUARDED_SQLITE.replace(SLOW_WORK, steal).replace(/;\n$/, report);
  expect(await deposit(example, 1)).toEqual({
    output: expect.stringContaining("not the last one of its lock open: false"),
    balance: 0,
  });
});

test.each([
  ["in a transaction", WITH_PG],
  ["without a transaction", WITH_PG.replace(/^await locks.*/ms, UNGUARDED)],
])("one of three replicas migrates an empty database %s", async (_, example) => {
  expect(await runReplicas(await setUp([example, MIGRATE, EXIT]))).toEqual(["", "", "migrated\n"]);
});

/** Writes migrations in the format of `drizzle-kit generate`. */
function writeDrizzleMigrations(folder: string, migrations: string[]): void {
  mkdirSync(join(folder, "drizzle/meta"), { recursive: true });
  const entries = migrations.map((sql, idx) => {
    const tag = `000${idx}_step`;
    writeFileSync(join(folder, `drizzle/${tag}.sql`), sql);
    return { idx, version: "7", when: idx + 1, tag, breakpoints: true };
  });
  const journal = { version: "7", dialect: "postgresql", entries };
  writeFileSync(join(folder, "drizzle/meta/_journal.json"), JSON.stringify(journal));
}

const CREATE = "CREATE TABLE applied (step int);--> statement-breakpoint\nSELECT pg_sleep(0.3);";
const INSERT = "INSERT INTO applied VALUES (2);";

test("three replicas apply each Drizzle migration once, and can open a second transaction afterwards", async () => {
  const seeding = WITH_DRIZZLE.replace(
    /\(lease\) =>\n(.*),\n\);/s,
    'async (lease) => { await $1; await store.transaction(drizzle(db), lease, (tx) => tx.execute("SELECT FROM applied")); });',
  );
  expect(seeding).not.toBe(WITH_DRIZZLE);
  for (const example of [WITH_DRIZZLE, seeding]) {
    const project = await setUp([example, EXIT]);
    writeDrizzleMigrations(project.folder, [CREATE, INSERT]);
    expect(await runReplicas(project)).toEqual(["", "", ""]);
    const db = await connect(project.url);
    expect((await db.query("SELECT step FROM applied")).rows).toEqual([{ step: 2 }]);
  }
});

test("another replica takes over from one that stalls in Drizzle's migrator", async () => {
  const pause = `drizzle(db, { logger: { logQuery(sql) {
    if (!process.env.PAUSES || !sql.includes("INSERT INTO applied")) return;
    console.log("pausing");
    process.kill(process.pid, "SIGSTOP");
  } } })`;
  const { url, folder } = await setUp([withShortTtl(WITH_DRIZZLE).replace("drizzle(db)", pause), EXIT]);
  writeDrizzleMigrations(folder, [CREATE, INSERT]);
  await runPastPausedReplica(folder, url);
  expect((await (await connect(url)).query("SELECT step FROM applied")).rows).toEqual([{ step: 2 }]);
});

function withShortTtl(example: string): string {
  return example.replace("createLocks(store)", 'createLocks(store, { ttl: process.env.PAUSES && "1500ms" })');
}

/** Starts a replica that pauses, runs a healthy one to its end, and then resumes the first. */
async function runPastPausedReplica(folder: string, url: string): Promise<void> {
  const paused = startProcess(folder, [process.execPath, "main.mjs"], { DATABASE_URL: url, PAUSES: "1" });
  await paused.prints(/pausing/);
  await startProcess(folder, [process.execPath, "main.mjs"], { DATABASE_URL: url }).succeeds();
  paused.kill("SIGCONT");
  await paused.ended;
}

/** Pauses at the worst moment: after it has found that the migration is pending, and before it applies it. */
const MIGRATE_WITH_PAUSE = `async function migrate(db) {
  if ((await db.query("SELECT FROM applied")).rowCount) return;
  if (process.env.PAUSES) {
    console.log("pausing");
    process.kill(process.pid, "SIGSTOP");
  }
  await db.query("INSERT INTO applied VALUES ($1)", [process.env.PAUSES ? "paused" : "healthy"]);
}`;

test("the pg example applies a migration once, even if a replica pauses past its TTL", async () => {
  const { url, folder } = await setUp([withShortTtl(WITH_PG), MIGRATE_WITH_PAUSE, EXIT]);
  const db = await connect(url);
  await db.query("CREATE TABLE applied (replica text)");
  await runPastPausedReplica(folder, url);
  expect((await db.query("SELECT replica FROM applied")).rows).toEqual([{ replica: "healthy" }]);
});

test.each([
  ["setup", SETUP],
  ["pg", WITH_PG],
  ["Drizzle", WITH_DRIZZLE],
])("the %s example fails with the reason if the database stays down", async (_, example) => {
  const { url, folder, stop } = await setUp([example.replace(/wait: "\w+"/, 'wait: "300ms"')]);
  await stop();
  const replica = startProcess(folder, [process.execPath, "main.mjs"], { DATABASE_URL: url });
  await replica.prints(/Could not acquire lock "\w+".*ECONNREFUSED/);
  expect(await replica.ended).toMatchObject({ code: 1 });
});
