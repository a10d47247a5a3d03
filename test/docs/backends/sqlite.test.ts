import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { expect, test } from "vitest";
import { createLocksProject, expectTurns, startMain } from "../../support/docs/locks-project.ts";
import { findSample } from "../../support/docs/samples.ts";
import { startProcess } from "../../support/processes/start.ts";

const PAGE = "docs/backends/sqlite.md";
/** The processes run in the project's folder. */
const inProject = (code: string): string => code.replaceAll("/var/lib/app/", "./");

const LOCKS = inProject(findSample("locks.ts", "node:sqlite"));
const ENABLE_WAL = inProject(findSample(PAGE, "journal_mode"));
const DEPOSIT = inProject(findSample(PAGE, "store.guard(")).replace("./locks.js", "./locks.ts");
const LIBRARIES = ["node:sqlite", "libsql", "better-sqlite3"];
const SLOW_WORK = /\/\/ Await any slow work.*/;

function withLibrary(code: string, library: string): string {
  if (library === "node:sqlite") return code;
  return code.replace('{ DatabaseSync } from "node:sqlite"', `DatabaseSync from "${library}"`);
}

test.each(LIBRARIES)("locks.ts with %s lets three processes take turns in a new file, and exit", async (library) => {
  const folder = createLocksProject({ "locks.ts": withLibrary(LOCKS, library) });

  await startProcess(folder, ["/bin/sh", "-ec", ENABLE_WAL]).succeeds();

  await expectTurns(folder);
  using db = new DatabaseSync(join(folder, "locks.db"));
  expect(db.prepare("PRAGMA journal_mode").get()).toEqual({ journal_mode: "wal" });
});

/** Runs the guarded example in several processes, and resolves to their output and the final balance. */
async function deposit(example: string, workers: number, library = "node:sqlite") {
  const folder = createLocksProject({ "locks.ts": withLibrary(LOCKS, library).replace("locks.db", "app.db") });
  writeFileSync(join(folder, "main.ts"), withLibrary(example, library));
  using db = new DatabaseSync(join(folder, "app.db"));
  db.exec("PRAGMA journal_mode = WAL; CREATE TABLE accounts AS SELECT 42 AS id, 0 AS balance");

  const runs = Array.from({ length: workers }, () => startMain(folder).succeeds());
  const output = (await Promise.all(runs)).join("");
  return { output, balance: db.prepare("SELECT balance FROM accounts").get()?.balance };
}

test.each(LIBRARIES)("four workers lose none of 40 guarded writes with %s", async (library) => {
  const pause = "const pause = () => new Promise((resolve) => setTimeout(resolve, 5));";
  // Other locks keep the file busy, as they would in an application.
  const otherLocks = "(async () => { for (;;) await locks.request(crypto.randomUUID(), pause); })();";
  const repeated = DEPOSIT.replace(/^await locks/m, `${pause}${otherLocks} for (let i = 0; i < 10; i++) $&`);
  const example = `${repeated.replace(SLOW_WORK, "await pause();")} process.exit();`;

  expect(await deposit(example, 4, library)).toMatchObject({ balance: 400 });
});

test("the guarded write rolls back when its lock has been taken", async () => {
  const steal = `const { createLocks } = await import("holdfast");
    await createLocks(store).request("account:42", { steal: true }, () => {});`;
  const report = '.catch((error) => console.log(error.message, "open:", db.isTransaction));';
  const example = DEPOSIT.replace(SLOW_WORK, steal).replace(/;\n$/, report);

  expect(await deposit(example, 1)).toEqual({
    output: expect.stringContaining("not the last one of its lock open: false"),
    balance: 0,
  });
});
