import { expect, onTestFinished, test } from "vitest";
import { CLAIM, READ, TABLE, UPDATE } from "../../../examples/fencing/fenced-mysql.ts";
import { createLocksProject, expectRefusal, expectTurns, startMain } from "../../support/docs/locks-project.ts";
import { findSample } from "../../support/docs/samples.ts";
import { startMysql } from "../../support/servers/mysql.ts";

const LOCKS = findSample("locks.ts", "mysql2Options", "closeLocks");

/** Repeats a write. Then a stale holder writes after the next holder's write, and tries to read after its read. */
const FENCED = `const changed = async (sql, values) => (await db.query(sql, values))[0].affectedRows;
  const write = (balance, { fence }) => changed(${JSON.stringify(UPDATE)}, [balance, fence, 7, fence]);
  const claim = ({ fence }) => changed(${JSON.stringify(CLAIM)}, [fence, 7, fence]);
  const read = async () => (await db.query(${JSON.stringify(READ)}, [7]))[0][0].balance;

  const first = await locks.acquire("account:7");
  console.log("repeated", await write(100, first), await write(100, first), await read());
  const second = await locks.acquire("account:7", { steal: true });
  console.log("written", await write(200, second), await write(300, first));
  const third = await locks.acquire("account:7", { steal: true });
  console.log("read", await claim(third), await read(), await write(300, second), await claim(second));`;

/** Like a Cloudflare Worker, this forbids `eval`, which mysql2 uses to parse rows. */
const NO_EVAL = "--disallow-code-generation-from-strings";

test("locks.ts lets three processes take turns and exit, also without eval", { timeout: 300_000 }, async () => {
  const server = await startMysql();
  onTestFinished(() => server.stop());
  const env = { DATABASE_URL: server.url };

  await expectTurns(createLocksProject({ "locks.ts": LOCKS }), env);

  const inWorker = createLocksProject({ "locks.ts": LOCKS.replace("uri: url", "$&, disableEval: true") });
  await expectTurns(inWorker, { ...env, NODE_OPTIONS: NO_EVAL });
});

test("locks.ts refuses to start without a URL", () => expectRefusal(LOCKS, "DATABASE_URL"));

test("the fenced statements reject only a stale holder", { timeout: 300_000 }, async () => {
  const server = await startMysql();
  onTestFinished(() => server.stop());
  await server.admin(`${TABLE}; INSERT INTO accounts (id, balance) VALUES (7, 0)`);
  const main = `import { createConnection } from "mysql2/promise";
    import { closeLocks, locks } from "./locks.ts";
    const db = await createConnection(process.env.DATABASE_URL);
    ${FENCED}
    await db.end();
    await locks.close();
    await closeLocks();`;
  const folder = createLocksProject({ "locks.ts": LOCKS, "main.ts": main });

  const printed = await startMain(folder, { DATABASE_URL: server.url }).succeeds();

  expect(printed).toMatch(/^repeated 1 1 100\n.*written 1 0\n.*read 1 200 0 0\n/s);
  expect(await server.admin("SELECT balance FROM accounts")).toEqual([{ balance: 200 }]);
});
