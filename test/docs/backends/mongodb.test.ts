import { expect, onTestFinished, test } from "vitest";
import { createLocksProject, expectRefusal, expectTurns, startMain } from "../../support/docs/locks-project.ts";
import { read } from "../../support/docs/markdown.ts";
import { exampleFileBody, findSample } from "../../support/docs/samples.ts";
import { MongoClient } from "../../support/drivers/mongodb.ts";
import { startMongo } from "../../support/servers/mongodb.ts";

const LOCKS = findSample("locks.ts", "new MongoClient(", "closeLocks");
const SETUPS = [
  ["the driver", LOCKS],
  ["Mongoose", findSample("locks.ts", "mongoose")],
] as const;

test.for(SETUPS)(
  "with %s, three processes take turns, in the database of their data",
  { timeout: 300_000 },
  async ([, locksFile]) => {
    const server = await startMongo();
    onTestFinished(() => server.stop());
    const client = new MongoClient(server.url);
    onTestFinished(() => client.close());

    await expectTurns(createLocksProject({ "locks.ts": locksFile }), {
      MONGODB_URI: server.url,
      MONGODB_DB: "staging",
    });

    // The URL names the database "test".
    expect(await client.db("staging").collection("holdfast_locks").countDocuments()).toBe(1);
  },
);

test.for(SETUPS)("with %s, locks.ts refuses to start without a database", ([, locksFile]) =>
  expectRefusal(locksFile, "MONGODB_DB", { MONGODB_URI: "mongodb://mongodb.invalid" }),
);

test("the fenced write rejects a stale holder", { timeout: 300_000 }, async () => {
  const server = await startMongo();
  onTestFinished(() => server.stop());
  const client = new MongoClient(server.url);
  onTestFinished(() => client.close());
  const accounts = client.db("app").collection("accounts");
  await accounts.insertOne({ number: 7, balance: 0 });

  const main = `import { MongoClient } from "mongodb";
    import { updateFenced } from "./fenced-document.ts";
    import { closeLocks, locks } from "./locks.ts";
    const appClient = new MongoClient(process.env.MONGODB_URI);
    const accounts = appClient.db("app").collection("accounts");
    const write = (balance, { fence }) => updateFenced(accounts, { number: 7 }, { balance }, fence);

    const stale = await locks.acquire("account:7");
    console.log(await write(100, stale), await write(100, stale), (await accounts.findOne()).balance);
    const next = await locks.acquire("account:7", { steal: true });
    console.log(await write(200, next), await write(300, stale));
    await locks.close();
    await closeLocks();
    await appClient.close();`;
  const example = read("examples/fencing/fenced-document.ts");
  const folder = createLocksProject({ "locks.ts": LOCKS, "main.ts": main, "fenced-document.ts": example });

  const printed = await startMain(folder, { MONGODB_URI: server.url, MONGODB_DB: "app" }).succeeds();

  expect(printed).toMatch(/^true true 100\n.*true false\n/s);
  expect(await accounts.findOne()).toMatchObject({ balance: 200 });
});

test("a document rejects the stale holder as soon as the newer holder has read it", { timeout: 300_000 }, async () => {
  const server = await startMongo();
  onTestFinished(() => server.stop());
  const client = new MongoClient(server.url);
  onTestFinished(() => client.close());
  const accounts = client.db("app").collection("accounts");
  await accounts.insertOne({ number: 7, balance: 41 });
  const example = exampleFileBody("fencing/fenced-document.ts");
  const { readFenced, updateFenced } = new Function(`${example}return { readFenced, updateFenced };`)();
  const [stale, current] = [1_793_491_200_000_001, 1_793_491_200_000_002];

  expect(await readFenced(accounts, { number: 7 }, stale)).toMatchObject({ balance: 41 });
  expect(await readFenced(accounts, { number: 7 }, current)).toMatchObject({ balance: 41 });

  expect(await updateFenced(accounts, { number: 7 }, { balance: 0 }, stale)).toBe(false);
  expect(await readFenced(accounts, { number: 7 }, stale)).toBeNull();
  expect(await readFenced(accounts, { number: 8 }, current)).toBeNull();
  expect(await updateFenced(accounts, { number: 7 }, { balance: 42 }, current)).toBe(true);
});
