// The shared statements on a collection whose documents are spread over two shards.
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { MongoClient } from "../../support/drivers/mongodb.ts";
import { type MongoCluster, startMongoSharded } from "../../support/servers/mongodb.ts";
import { testSharedReads } from "../../support/stores/shared-reads.ts";
import {
  namesOf,
  openWithTable,
  prepareWrites,
  testSharedWrites,
  writeEach,
} from "../../support/stores/shared-writes.ts";
import { createCollection } from "./sharing.ts";

let cluster: MongoCluster;
let client: MongoClient;
beforeAll(async () => {
  cluster = await startMongoSharded(2);
  client = new MongoClient(cluster.url);
  await client.db("admin").command({ shardCollection: "test.locks", key: { _id: "hashed" } });
}, 300_000);
afterAll(() => client?.close().finally(cluster.stop));

function createTable() {
  onTestFinished(async () => void (await client.db().collection("locks").deleteMany()));
  return createCollection(cluster.url, "locks");
}

testSharedWrites(createTable);
testSharedReads(createTable);

test("a shared write reaches both shards, and reports each conflict at its own index", async () => {
  const table = createTable();
  const store = table.open();
  const locks = namesOf(16);
  const isChanged = (lock: string) => Number(lock) % 3 === 0;
  await writeEach(store, "old", locks);
  const writes = await prepareWrites(store, "new", locks);
  await writeEach(store, "other", locks.filter(isChanged));

  expect(await store.writeTogether(writes)).toEqual(locks.map((lock) => (isChanged(lock) ? "conflict" : "written")));

  const shards = client
    .db()
    .collection("locks")
    .aggregate([{ $collStats: { count: {} } }]);
  expect(await shards.map(({ count }) => count > 0).toArray()).toEqual([true, true]);
  expect(await client.db().collection("locks").countDocuments()).toBe(locks.length);
});

test("a write concern that fails on one shard fails a shared write, even if that has a conflict too", async () => {
  const store = await openWithTable(createTable());
  const writes = await prepareWrites(store, "new", namesOf(16));
  await writeEach(store, "other", ["0"]);
  const writeConcernError = { code: 64, errmsg: "waiting for replication timed out" };
  const data = { failCommands: ["update"], namespace: "test.locks", failInternalCommands: true, writeConcernError };
  await cluster.shards[1]?.admin({ configureFailPoint: "failCommand", mode: { times: 1 }, data });

  await expect(store.writeTogether?.(writes)).rejects.toThrow("replication timed out");
});
