import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Client } from "pg";
import { expect, onTestFinished, test } from "vitest";
import { createLocksProject, startMain } from "../../support/docs/locks-project.ts";
import { findSample } from "../../support/docs/samples.ts";
import { startPostgres } from "../../support/servers/postgres.ts";

const PAGE = "docs/tasks/transactions.md";
const LOCKS = findSample("locks.ts", "pgOptions", "closeLocks");
const PAY = findSample("pay.ts", "store.transaction(");
/** The application's pool, which the later samples use too. */
const POOL = PAY.slice(0, PAY.indexOf("await locks"));
const GUARDED = PAY.slice(POOL.length);
const RECORDS_COMMIT = findSample(PAGE, "isDone");
const WITH_PG = findSample(PAGE, "migrate(tx)");
const WITH_DRIZZLE = findSample(PAGE, "drizzle(db)");
const UNGUARDED = findSample(PAGE, "migrate(db)");
const EXIT = "process.exit();";

/** If two replicas ran this concurrently, both would create the table and one would fail. */
const MIGRATE = `async function migrate(db) {
  if ((await db.query("SELECT to_regclass('invoices') AS made")).rows[0].made) return;
  await db.query("SELECT pg_sleep(0.3); CREATE TABLE invoices AS SELECT 42 AS id, false AS paid");
  console.log("migrated");
}`;

/** Starts an empty database for a new project, whose program consists of the application's pool and these parts. */
async function setUp(parts: string[]): Promise<{ url: string; folder: string; stop(): Promise<void> }> {
  const server = await startPostgres();
  onTestFinished(() => server.stop());

  const head = 'import { locks, store } from "./locks.ts"; const url = process.env.DATABASE_URL;';
  const folder = createLocksProject({ "locks.ts": LOCKS, "main.ts": [head, POOL, ...parts].join("\n") });
  return { url: server.url, folder, stop: server.stop };
}

async function connect(url: string): Promise<Client> {
  const db = new Client(url);
  await db.connect();
  onTestFinished(() => db.end());
  return db;
}

/** Runs three replicas concurrently, and resolves to their output in sorted order. */
async function runReplicas({ url, folder }: { url: string; folder: string }): Promise<string[]> {
  const replicas = [1, 2, 3].map(() => startMain(folder, { DATABASE_URL: url }).succeeds());
  return (await Promise.all(replicas)).sort();
}

/** Runs a program on an unpaid invoice, and resolves to its output and the invoice's state. */
async function payWith(program: string): Promise<{ printed: string; paid: boolean }> {
  const { url, folder } = await setUp([program, EXIT]);
  const db = await connect(url);
  await db.query("CREATE TABLE invoices AS SELECT 42 AS id, false AS paid");

  const printed = await startMain(folder, { DATABASE_URL: url }).succeeds();
  return { printed, paid: (await db.query("SELECT paid FROM invoices")).rows[0].paid };
}

test("the guarded transaction pays the invoice", async () => {
  expect(await payWith(GUARDED)).toEqual({ printed: "", paid: true });
});

test("it writes nothing once another caller has claimed the lock", async () => {
  const steal = 'await locks.request("invoice:42", { steal: true }, () => {})';
  const stale = GUARDED.replace("(lease) =>", "async $&").replace(
    "store.transaction(db,",
    `store.transaction((${steal}, db),`,
  );

  const { printed, paid } = await payWith(`try { ${stale} } catch (error) { console.log(error.code); }`);

  expect(printed).toMatch(/^LOST$/m);
  expect(paid).toBe(false);
});

test.each([
  ["before", "lease.signal.throwIfAborted();", "LOST", false],
  ["after", "isDone = true;", "resolved", true],
])("a deploy %s the commit is told apart by the page's variable", async (_, nextLine, outcome, paid) => {
  const deploy = "await new Promise((end) => { lease.signal.onabort = end; locks.close(); });";
  const body = RECORDS_COMMIT.replace(nextLine, `${deploy}$&`);
  const program = `async function pay() { ${body} }
    console.log(await pay().then(() => "resolved", (error) => error.code));`;

  expect(await payWith(program)).toEqual({ printed: expect.stringMatching(new RegExp(`^${outcome}$`, "m")), paid });
});

test.each([
  ["in a transaction", WITH_PG],
  ["without a transaction", UNGUARDED],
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
  return example.replace('maxHold: "1h"', '$&, ttl: process.env.PAUSES && "1500ms"');
}

/** Starts a replica that pauses, runs a healthy one to its end, and then resumes the first. */
async function runPastPausedReplica(folder: string, url: string): Promise<void> {
  const paused = startMain(folder, { DATABASE_URL: url, PAUSES: "1" });
  await paused.prints(/pausing/);
  await startMain(folder, { DATABASE_URL: url }).succeeds();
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
  ["pg", WITH_PG],
  ["Drizzle", WITH_DRIZZLE],
])("the %s example fails with the reason if the database stays down", async (_, example) => {
  const { url, folder, stop } = await setUp([example.replace(/wait: "\w+"/, 'wait: "300ms"')]);
  await stop();
  const replica = startMain(folder, { DATABASE_URL: url });
  await replica.prints(/Could not acquire lock "\w+".*ECONNREFUSED/);
  expect(await replica.ended).toMatchObject({ code: 1 });
});
