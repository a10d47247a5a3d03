import { inspect } from "node:util";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { mongodb } from "../../../adapters/mongodb.ts";
import { createLocks } from "../../../src/index.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { expectBackendError, failsWith } from "../../support/outcome.ts";
import { SHORT_SUITE } from "../../support/short-suite.ts";
import { testStoreConformance } from "../../support/stores/conformance.ts";
import { testReceipts } from "../../support/stores/receipts.ts";
import { expectExactNames, testDistinctNames } from "../../support/stores/scenarios.ts";
import { listLockNames, locksIn, locksOver } from "../../support/stores/store.ts";
import { atTime, connect, HOSTILE } from "./client.ts";
import { readsFormat1 } from "./format-1.ts";
import { standalone } from "./setup.ts";

const store = standalone("--setParameter", "ttlMonitorSleepSecs=1");

/** Locks in a collection of their own, and the application's view of it. */
function setUp(options: Parameters<typeof connect>[1] = {}) {
  const name = crypto.randomUUID();
  const connection = connect(store.server().url, { collection: name, ...options });
  const db = connection.client.db();
  return { ...connection, locks: locksOver(connection), name, db, collection: db.collection(name) };
}

/** Makes the server fail the next such command. */
const failOnce = (command: string, failure: object) =>
  store
    .server()
    .admin({ configureFailPoint: "failCommand", mode: { times: 1 }, data: { failCommands: [command], ...failure } });

describe("conformance, with hostile client defaults", () =>
  testStoreConformance(() => connect(store.server().url, HOSTILE), { only: SHORT_SUITE }));

testDistinctNames(store);
readsFormat1(store);
testReceipts("MongoDB", () => connect(store.server().url));

// The short form of servers.long.test.ts.
test("the first lock works if reads return nothing until a write, as in a new sharded database", async () => {
  const { db, name } = setUp();
  let hasDatabase = false;
  async function command(command: object, options?: object): Promise<unknown> {
    if (!("aggregate" in command)) hasDatabase = true;
    return hasDatabase ? db.command(command, options) : { cursor: { firstBatch: [] } };
  }
  await using locks = createLocks(mongodb({ command }, { collection: name }), { commandTimeout: "30s" });

  expect((await locks.query("a")).held).toBe(false);
  expect(hasDatabase).toBe(false);

  await locks.acquire("a");
  expect((await locks.query("a")).held).toBe(true);
});

test("names stay apart in a collection whose collation ignores case, accents, spaces and leading zeros", async () => {
  const { db, name, transport } = setUp();
  const collation = { locale: "en", strength: 1, alternate: "shifted", numericOrdering: true };
  await db.createCollection(name, { collation });
  await expectExactNames((prefix) => createLocks(transport, { prefix }));
});

test.each([
  { useBigInt64: true },
  { checkKeys: true },
  { promoteLongs: false },
  { fieldsAsRaw: { firstBatch: true, found: true } },
])("the BSON option %o does not affect locks", async (options) => {
  const { locks } = setUp(options);
  const { fence } = await locks.acquire("a");
  expect((await locks.query("a")).holders).toMatchObject([{ fence }]);
  expect(await listLockNames(locks)).toEqual(["a"]);
});

test("a lock expires by the server's clock, whatever the client's clock and time zone are", async () => {
  const { locks, collection } = setUp();
  const before = Date.now();
  onTestFinished(() => void vi.useRealTimers().unstubAllEnvs());
  // The hour that repeats when daylight saving ends.
  vi.stubEnv("TZ", "America/New_York").useFakeTimers({ toFake: ["Date"], now: Date.UTC(2020, 10, 1, 5, 30) });
  await locks.acquire("a", { ttl: 60_000 });
  vi.useRealTimers();
  const acquired = (await collection.findOne())?.expires - 60_000;
  expect(acquired).toBeGreaterThanOrEqual(before);
  expect(acquired).toBeLessThanOrEqual(Date.now());
});

test("an uncontended cycle takes one majority read and two writes, and inspecting locks creates nothing", async () => {
  const { locks, client, db, name } = setUp({ monitorCommands: true });
  expect([await listLockNames(locks), (await locks.query("a")).held]).toEqual([[], false]);
  expect(await db.listCollections({ name }).toArray()).toEqual([]);
  await locks.request("first", () => {});
  const commands: string[] = [];
  client.on("commandStarted", ({ command }) => commands.push(command.readConcern?.level ?? "write"));
  await locks.request("a", () => {});
  expect(commands).toEqual(["majority", "write", "write"]);
});

test("expired documents are removed, even if the first attempt to create the index failed", async () => {
  const { locks, db, name, collection } = setUp();
  await failOnce("createIndexes", { closeConnection: true });
  const yesterday = createLocks(atTime(db, Date.now() - 86_400_000, name));
  for (const each of ["a", "b"]) await yesterday.acquire(each);
  const held = await locks.acquire("held", { ttl: "2m" });
  await expect.poll(() => collection.countDocuments(), { message: "the documents were not removed" }).toBe(1);
  expect(await held.verify()).toBe(true);
});

test("the TTL index keeps a lock with a huge maxHold", async () => {
  const connection = connect(store.server().url, { collection: "swept" });
  const locks = locksOver(connection);
  await locks.acquire("leader", { ttl: "10m", maxHold: Number.MAX_SAFE_INTEGER });

  const collection = connection.client.db().collection("swept");
  const { insertedId } = await collection.insertOne({ lives: new Date() });
  await expect.poll(() => collection.findOne({ _id: insertedId }), { message: "nothing was swept" }).toBeNull();

  expect(await locks.tryAcquire("leader")).toBeNull();
});

describe.each(["aggregate", "findAndModify"])("when an election interrupts %s", (command) => {
  test.each([91, 134, 189, 10107, 11600, 11602, 13435, 13436])("tryAcquire survives error %i", async (errorCode) => {
    // After these errors the driver waits for news from the server. A real election sends that immediately, but a fail
    // point does not, so the driver would wait 10 seconds for its next heartbeat.
    const { locks } = setUp({ heartbeatFrequencyMS: 500 });
    await failOnce(command, { errorCode });
    const lease = await locks.tryAcquire("a", { commandTimeout: "30s" });
    expect(await lease?.release()).toBe(true);
  });
});

test("a write that no majority has confirmed does not count as an acquisition", async () => {
  const { locks } = setUp();
  await failOnce("findAndModify", { writeConcernError: { code: 64, errmsg: "waiting for replication timed out" } });
  await expectBackendError(
    locks.acquire("a", { maxAttempts: 1 }),
    /replication timed out/,
    /majority of its replica set/,
  );
});

test("a standalone server grants nothing while its journal is stalled, not even to a retry", async () => {
  const locks = await locksIn(store, { commandTimeout: 500, wait: "2s" });
  await locks.request("warm", { commandTimeout: "30s" }, () => {});
  const stall = (mode: string) => store.server().admin({ configureFailPoint: "pauseJournalFlusherBeforeFlush", mode });
  await stall("alwaysOn");
  await failsWith("BACKEND", locks.acquire("unjournaled")).finally(() => stall("off"));
  expect(await locks.request("unjournaled", { wait: "1m" }, () => "ran")).toBe("ran");
});

test("of several clients that race for a lock, one gets it", async () => {
  const clients = await Promise.all([1, 2, 3, 4].map(() => locksIn(store)));
  for (let round = 0; round < 5; round++) {
    const leases = (await Promise.all(clients.map((locks) => locks.tryAcquire("race")))).filter(Boolean);
    expect(leases).toHaveLength(1);
    await leases[0]?.release();
  }
});

test("a result that is too large reaches its caller, and the lock is released without it", async () => {
  const errors: string[] = [];
  const locks = locksOver(setUp(), {
    ttl: "10m",
    onEvent: ({ error, retrying }) => error && !retrying && errors.push(error.message),
  });
  // Fewer characters than the limit has bytes.
  const large = "€".repeat(6_000_000);
  expect((await singleFlight(locks, "page", { keep: "10m" }, () => large)).length).toBe(large.length);
  expect(errors).toEqual([expect.stringMatching(/^.{0,300}15 MB.*a smaller result/)]);
  expect(await singleFlight(locks, "page", { keep: "10m", wait: 0 }, () => "small")).toBe("small");
});

test("the filter that replaces a guarded transaction refuses a stale holder's write", async () => {
  const { locks, db, name } = setUp();
  const orders = db.collection(`${name} orders`);
  await orders.insertOne({});
  const write = async ({ fence }: { fence: number }) =>
    (await orders.updateOne({ fence: { $not: { $gt: fence } } }, { $set: { fence } })).matchedCount;
  const stale = await locks.acquire("order");
  expect(await write(stale)).toBe(1);
  const next = await locks.acquire("order", { steal: true });
  expect([await write(next), await write(stale), await write(next)]).toEqual([1, 0, 1]);
});

test("a MongoClient and a session are refused, and a collection with a validator is explained", async () => {
  const { locks, client, db, name } = setUp();
  for (const other of [client, client.startSession()]) expect(() => mongodb(other as never)).toThrow(/\.db\("app"\)/);
  await db.createCollection(name, { validator: { email: { $exists: true } } });
  await expectBackendError(locks.acquire("a"), /validation/, /"collection"/);
});

test("a collection with a unique index ends the wait, and the error quotes no values", async () => {
  const { locks, collection } = setUp();
  await collection.createIndex({ name: 1, reservedAt: 1 }, { unique: true });
  await locks.acquire("a");
  const error = await expectBackendError(
    locks.acquire("b", { wait: "1h" }),
    /unique index on name, reservedAt/,
    /"collection"/,
  );
  expect(inspect(error, { depth: 9 })).not.toMatch(/dup key/);
});
