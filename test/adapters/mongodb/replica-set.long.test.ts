import mongoose from "mongoose";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { mongodb } from "../../../adapters/mongodb.ts";
import { createLocks } from "../../../src/index.ts";
import { expectBackendError } from "../../support/outcome.ts";
import { type MongoReplicaSet, startMongoReplicaSet } from "../../support/servers/mongodb.ts";
import { testStoreConformance } from "../../support/stores/conformance.ts";
import { locksOver } from "../../support/stores/store.ts";
import { connect, HOSTILE } from "./client.ts";
import { expectOwnWrites } from "./own-writes.ts";

let set: MongoReplicaSet;
beforeAll(async () => {
  set = await startMongoReplicaSet(2);
});
afterAll(() => set?.stop());

function overMongoose(options: mongoose.ConnectOptions = {}) {
  // Not awaited, as in many applications.
  const connection = mongoose.createConnection(set.url, options);
  return { connection, transport: mongodb(connection), close: () => connection.close() };
}

describe("conformance over Mongoose", () =>
  testStoreConformance(() => overMongoose({ readPreference: "secondary", w: 1 })));

test.each([
  ["the driver", () => connect(set.url, { ...HOSTILE, monitorCommands: true })],
  [
    "Mongoose",
    () => {
      const opened = overMongoose({ ...(HOSTILE as object), monitorCommands: true });
      return { ...opened, client: opened.connection.getClient() };
    },
  ],
])("%s sends majority reads and writes to the primary, whatever its defaults are", async (name, open) => {
  const connection = open();
  const sent = new Set<string>();
  Object(connection.client).on("commandStarted", ({ address, command }: mongoose.mongo.CommandStartedEvent) => {
    const { readConcern, writeConcern } = command;
    if (command.hello) return;
    sent.add(`${address} ${readConcern ? `read ${readConcern.level}` : `write ${writeConcern?.w} ${writeConcern?.j}`}`);
  });
  const locks = locksOver(connection);
  await locks.request(name, () => locks.query(name));
  const primary = `127.0.0.1:${set.members[0]?.port}`;
  expect([...sent]).toEqual([`${primary} read majority`, `${primary} write majority true`]);
});

test.each([{}, HOSTILE, { useBigInt64: true }, { promoteLongs: false }])(
  "a holder keeps its lock if the majority snapshot is older than the grant (%#)",
  (options) => expectOwnWrites(connect(set.url, options).client),
);

test("a direct connection works with the primary, and never reads from a secondary", async () => {
  const [primary, secondary] = set.members.map(({ url }) => locksOver(connect(url, { directConnection: true })));
  await primary?.acquire("direct");
  await expectBackendError(Promise.resolve(secondary?.query("direct")), /not the primary/, /directConnection/);
});

test("a lock does not join the application's transaction", async () => {
  const instance = new mongoose.Mongoose().set("transactionAsyncLocalStorage", true);
  const { connection } = await instance.connect(set.url);
  const locks = locksOver({ transport: mongodb(connection), close: () => connection.close() });
  const other = locksOver(connect(set.url));
  const Order = instance.model("Order", new instance.Schema({}));
  await Order.init();
  const aborted = connection.transaction(async () => {
    await Order.create({});
    await locks.acquire("in a transaction");
    expect(await other.tryAcquire("in a transaction")).toBeNull();
    throw new Error("roll back");
  });
  await expect(aborted).rejects.toThrow("roll back");
  expect(await Order.countDocuments()).toBe(0);
  expect(await other.tryAcquire("in a transaction")).toBeNull();
});

test("a Mongoose connection may be opened after the locks are created", async () => {
  const connection = mongoose.createConnection();
  onTestFinished(() => connection.close());
  await using locks = createLocks(mongodb(connection));
  await expectBackendError(locks.acquire("unopened", { wait: 0 }), /not connected/, /openUri/);
  await connection.openUri(set.url);
  expect(await locks.request("opened", () => "ran")).toBe("ran");
});
