import { describe, expect, test, vi } from "vitest";
import type { MongoDatabase } from "../../../adapters/mongodb.ts";
import { testLostResponse, testSharedReads } from "../../support/stores/shared-reads.ts";
import {
  locksOnStore,
  namesOf,
  openWithTable,
  prepareWrites,
  testSharedWrites,
  writeEach,
} from "../../support/stores/shared-writes.ts";
import { locksOver } from "../../support/stores/store.ts";
import { connect } from "./client.ts";
import { standalone } from "./setup.ts";
import { createCollection } from "./sharing.ts";

const mongo = standalone();
const createTable = () => createCollection(mongo.server().url);

/** Overrides fields in the response to each shared write. */
const withResponse =
  (fields: object) =>
  (db: MongoDatabase): MongoDatabase => ({
    command: async (command, options) => ({
      ...((await db.command(command, options)) as object),
      ...("updates" in command && fields),
    }),
  });

const failNextUpdate = (failure: object) =>
  mongo
    .server()
    .admin({ configureFailPoint: "failCommand", mode: { times: 1 }, data: { failCommands: ["update"], ...failure } });

describe("sharing on MongoDB", () => {
  testSharedWrites(createTable);
  testSharedReads(createTable);
  testLostResponse(mongo, {
    connect: (url) => connect(url, { maxPoolSize: 1 }),
    isSharedWrite: (request) => request.includes("updates\0"),
  });
});

test("one conflict does not keep a shared write from its other documents, and inserts nothing", async () => {
  const table = createTable();
  const store = table.open();
  await writeEach(store, "old", ["a", "b"]);
  const writes = await prepareWrites(store, "new", ["a", "b"]);
  await table.remove("a");

  expect(await store.writeTogether(writes)).toEqual(["conflict", "written"]);

  expect(await table.client.db().collection(table.name).countDocuments()).toBe(1);
});

test("a shared write has at most 16 documents, and waits for the journal", async () => {
  const commands: { updates?: object[]; writeConcern?: object }[] = [];
  const store = createTable().open((db) => ({
    command(command, options) {
      commands.push(command);
      return db.command(command, options);
    },
  }));
  const locks = locksOnStore(store);

  await Promise.all(namesOf(100).map((name) => locks.request(name, () => {})));

  const shared = commands.filter(({ updates }) => updates);
  expect(Math.max(...shared.map(({ updates = [] }) => updates.length))).toBe(16);
  for (const { writeConcern } of shared) expect(writeConcern).toEqual({ w: 1, j: true });
});

test("a failed write concern fails a whole shared write, whose locks are then read alone", async () => {
  const store = await openWithTable(createTable());
  const writes = await prepareWrites(store, "new", ["a", "b", "c"]);
  await writeEach(store, "other", ["c"]);
  await failNextUpdate({ writeConcernError: { code: 64, errmsg: "waiting for replication timed out" } });

  await expect(store.writeTogether?.(writes)).rejects.toThrow("replication timed out");

  expect(await store.readTogether?.(["a", "b", "d"])).toMatchObject([undefined, undefined, { version: 0 }]);
});

test("a shared write that the server refuses is a rejection, but not one that an election interrupts", async () => {
  const store = await openWithTable(createTable());
  const writes = await prepareWrites(store, "new");

  await failNextUpdate({ errorCode: 2 });
  expect(await store.writeTogether?.(writes)).toBeUndefined();

  await failNextUpdate({ errorCode: 11602 });
  await expect(store.writeTogether?.(writes)).rejects.toMatchObject({ code: 11602 });
});

test("a response that does not account for every document proves no write", async () => {
  const store = createTable().open(withResponse({ n: 1 }));

  expect(await store.writeTogether(await prepareWrites(store, "new"))).toBeUndefined();
});

test("an upsert in place of an update is a conflict", async () => {
  const store = createTable().open(withResponse({ upserted: [{ index: 1 }] }));
  await writeEach(store, "old", ["a", "b"]);

  expect(await store.writeTogether(await prepareWrites(store, "new", ["a", "b"]))).toEqual(["written", "conflict"]);
});

test("a read after a shared write asks for the time of that write", async () => {
  const operationTime = { greaterThan: () => false };
  const table = createTable();
  const writes = await prepareWrites(table.open(), "new");
  const command = vi.fn(async (_: object) => ({ n: writes.length, operationTime, cursor: { firstBatch: [] } }));
  const store = table.open(() => ({ command }));

  await store.writeTogether(writes);
  await store.readTogether(["a", "b"]);

  expect(command.mock.lastCall?.[0]).toMatchObject({
    readConcern: { level: "majority", afterClusterTime: operationTime },
  });
});

test("a document whose key was edited does not look free in a shared read", async () => {
  const { open, client, name } = createTable();
  const store = open();
  await writeEach(store, "held", ["a"]);
  await client
    .db()
    .collection(name)
    .updateOne({ key: "a" }, { $set: { key: "edited" } });

  expect(await store.readTogether(["a", "b"])).toBeUndefined();
});

test("on the driver's default pool, steps only share once they would wait for a slot", async () => {
  const connection = connect(mongo.server().url, { collection: crypto.randomUUID(), monitorCommands: true });
  const locks = locksOver(connection);
  const reads: unknown[] = [];
  connection.client.on("commandStarted", ({ command }) => reads.push(command.pipeline?.[0].$match._id.$in));
  async function sharesReads(calls: number): Promise<boolean> {
    await Promise.all(namesOf(calls).map((name) => locks.request(name, { wait: "1m" }, () => {})));
    return reads.some(Boolean);
  }

  expect(await sharesReads(31)).toBe(false);
  expect(await sharesReads(40)).toBe(true);
});

test("a shared read leaves a state above 64,000 bytes to its own step", async () => {
  const store = createTable().open();
  await writeEach(store, "x".repeat(63_000), ["a"]);
  await writeEach(store, "ä".repeat(32_000), ["b"]);

  const rows = await store.readTogether(["a", "b", "c"]);

  expect(rows?.map((row) => row && Object.keys(row.state))).toEqual([[""], undefined, []]);
});
