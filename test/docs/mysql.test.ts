import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { startMysql } from "../support/mysql.ts";
import { run } from "./examples/support/run.ts";
import { blocksOf, read, root, sectionUnder } from "./markdown.ts";

const firstExampleIn = (text: string) => blocksOf({ path: "", text })[0]?.code ?? "";
const SETUP = firstExampleIn(read("docs/mysql.md"));
const FENCED = firstExampleIn(sectionUnder(read("docs/fencing.md"), "MySQL"));
const [CLAIM, SELECT] = /```sql\n(.*)\n(.*)\n```/.exec(sectionUnder(read("docs/fencing.md"), "MySQL"))?.slice(1) ?? [];
const REQUEST = FENCED.slice(FENCED.indexOf("await locks.request"));

/** Makes the same write twice with one lease. */
const REPEATED = REQUEST.replace(/=> (\{\n.*\n\})/s, "=> { $1 $1 }");

/** Loses the lock just before the write, to a holder that writes first. */
const STALE = REQUEST.replace(
  "=> {\n",
  `$& await locks.forceRelease("account:7");
  ${REQUEST.replace("[100,", "[200,")}`,
);

/** A stale holder writes between the next holder's read and its write, and then tries to read. */
const READ = `const claim = async (fence) => (await db.query("${CLAIM}", [fence, 7, fence]))[0].affectedRows;
  const write = async (fence) => (await db.query(${/"UPDATE .*"/.exec(FENCED)}, [300, fence, 7, fence]))[0].affectedRows;
  const stale = await locks.acquire("account:7");
  const next = await locks.acquire("account:7", { steal: true });
  const fenced = [await claim(stale.fence), await claim(next.fence), (await db.query("${SELECT}", [7]))[0][0].balance];
  console.log("read", ...fenced, await write(stale.fence), await claim(stale.fence));`;

/** Like a Cloudflare Worker, this forbids `eval`, which mysql2 uses to parse rows. */
const NO_EVAL = "--disallow-code-generation-from-strings";

test("the examples run and exit, also without eval, and fencing rejects only a stale holder", {
  timeout: 300_000,
}, async () => {
  const server = await startMysql();
  onTestFinished(() => server.stop());
  await server.admin(`CREATE TABLE accounts (id int PRIMARY KEY, balance int, fence BIGINT NOT NULL DEFAULT 0);
    INSERT INTO accounts (id, balance) VALUES (7, 0)`);

  const folder = mkdtempSync(join(tmpdir(), "holdfast-page-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(root, join(folder, "node_modules/holdfast"));
  symlinkSync(join(root, "test/backends/database/node_modules/mysql2"), join(folder, "node_modules/mysql2"));
  const program = `${SETUP}
    function rebuildCache() { console.log("rebuilt"); }
    ${FENCED}
    ${REPEATED}
    console.log((await db.query("SELECT balance FROM accounts"))[0][0].balance);
    try { ${STALE} } catch (error) { console.log(error.message); }
    ${READ}
    await db.end();
    await locks.close();
    await pool.end();`;
  writeFileSync(join(folder, "main.mts"), program);

  const printed = await run(folder, [process.execPath, "main.mts"], { DATABASE_URL: server.url });
  expect(printed).toMatch(/^rebuilt\n100\n.*Stale lease.*\nread 1 1 200 0 0\n/s);
  expect(await server.admin("SELECT balance FROM accounts")).toEqual([{ balance: 200 }]);

  const option = /Worker, add `(.*?)`/.exec(read("docs/mysql.md"))?.[1];
  const worker = `${SETUP.replace("connectionLimit", `${option}, $&`)}
    function rebuildCache() { console.log("rebuilt"); }
    await pool.end();`;
  writeFileSync(join(folder, "worker.mts"), worker);
  expect(await run(folder, [process.execPath, NO_EVAL, "worker.mts"], { DATABASE_URL: server.url })).toMatch(
    /^rebuilt/,
  );
});
