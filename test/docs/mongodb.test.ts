import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { MongoClient } from "../backends/mongodb/driver.ts";
import { startMongo } from "../support/mongodb.ts";
import { run } from "./examples/support/run.ts";
import { blocksOf, read, root, sectionUnder } from "./markdown.ts";

const firstExampleIn = (text: string) => blocksOf({ path: "", text })[0]?.code ?? "";
const SETUP = firstExampleIn(read("docs/mongodb.md"));
const FENCED = firstExampleIn(sectionUnder(read("docs/fencing.md"), "MongoDB"));

/** Loses the lock just before the write, to a holder that writes first. */
const STALE = FENCED.replace(
  "=> {\n",
  `$& await locks.forceRelease("account:7");
  { ${FENCED.replace("balance: 100", "balance: 200")} }`,
);

test("the examples run and exit, and the fenced write rejects a stale holder", { timeout: 300_000 }, async () => {
  const server = await startMongo();
  onTestFinished(() => server.stop());
  const client = new MongoClient(server.url);
  onTestFinished(() => client.close());
  const accounts = client.db("app").collection("accounts");
  await accounts.insertOne({ number: 7, balance: 0 });

  const folder = mkdtempSync(join(tmpdir(), "holdfast-page-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(root, join(folder, "node_modules/holdfast"));
  symlinkSync(join(root, "test/backends/mongodb/node_modules/mongodb"), join(folder, "node_modules/mongodb"));
  const program = `${SETUP}
    function rebuildCache() { console.log("rebuilt"); }
    const appClient = new MongoClient(process.env.MONGODB_URI);
    ${FENCED}
    console.log((await accounts.findOne()).balance);
    try { ${STALE} } catch (error) { console.log(error.message); }
    await locks.close();
    await mongo.close();
    await appClient.close();`;
  writeFileSync(join(folder, "main.mts"), program);

  const printed = await run(folder, [process.execPath, "main.mts"], { MONGODB_URI: server.url });
  expect(printed).toMatch(/^rebuilt\n100\n.*Stale lease/s);
  expect(await accounts.findOne()).toMatchObject({ balance: 200 });
  // The URL names the database "test".
  expect(await client.db("app").collection("holdfast_locks").countDocuments()).toBeGreaterThan(0);
});

test.each(["README.md", "docs/mongodb.md", "docs/fencing.md", "docs/errors.md", "docs/api/mongodb.md"])(
  "%s names the database, and never passes the application's Mongoose connection",
  (page) => expect(read(page)).not.toMatch(/\.db\(\)|mongoose\.connection\b/),
);
