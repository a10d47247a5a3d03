import { setTimeout as sleep } from "node:timers/promises";
import mongoose from "mongoose";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { mongoClientOptions, mongodb } from "../../../adapters/mongodb.ts";
import { createLocks, type Locks } from "../../../src/index.ts";
import { released, today, type Version } from "../../protocol/compat/versions.ts";
import { MongoClient } from "../../support/drivers/mongodb.ts";
import { expectBackendError, failsWith, outcome } from "../../support/outcome.ts";
import {
  type MongoReplicaSet,
  type MongoServer,
  startMongo,
  startMongoReplicaSet,
} from "../../support/servers/mongodb.ts";
import { testStoreConformance } from "../../support/stores/conformance.ts";
import { expectExclusionDuring } from "../../support/stores/contest.ts";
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

const FAILURES = {
  killed: (primary: MongoServer) => primary.crash(),
  "stepped down": (primary: MongoServer) => primary.admin({ replSetStepDown: 120, force: true }),
  paused: (primary: MongoServer) => primary.pause(),
};

function stallReplication({ members }: MongoReplicaSet, mode: "alwaysOn" | "off"): Promise<unknown> {
  return Promise.all(members.slice(1).map((each) => each.admin({ configureFailPoint: "stopReplProducer", mode })));
}

/** With these defaults, a lock that did not override them would have two holders. */
const UNSAFE = { w: 1, readConcernLevel: "local", readPreference: "nearest" } as const;

test.each(Object.entries(FAILURES))(
  "a lock has one holder if the primary is %s while replication is stalled",
  { timeout: 300_000 },
  async (_, fail) => {
    const set = await startMongoReplicaSet(3, { electionTimeoutMillis: 4000 });
    onTestFinished(() => set.stop());
    const [primary] = set.members as [MongoServer];
    const options = { ttl: "5m", wait: "2m", commandTimeout: "1s" };
    const connection = connect(set.url, UNSAFE);
    const [early, late] = [locksOver(connection, options), locksOver(connect(set.url, UNSAFE), options)];
    // Closing a client waits for a paused server.
    onTestFinished(() => primary.crash());
    const confirmed = await early.acquire("confirmed");

    await stallReplication(set, "alwaysOn");
    let isAcquired = false;
    const first = outcome(early.acquire("contested").finally(() => (isAcquired = true)));
    const onPrimary = connection.client.db().collection("holdfast_locks", { readPreference: "primary" });
    await expect
      .poll(() => onPrimary.findOne({ key: "lock:contested" }), { message: "the write did not arrive" })
      .toBeTruthy();
    // Long enough for retries, which would find that write, and for the server to give up waiting for a majority.
    await sleep(12_000);
    expect(isAcquired).toBe(false);

    await fail(primary);
    await stallReplication(set, "off");
    const second = outcome(late.acquire("contested"));
    const { value: winner, error } = await Promise.race([first, second]);
    expect(error).toBeUndefined();
    // If the other client won, this one may not have found the new primary yet.
    const patient = late.withOptions({ commandTimeout: "30s" });
    expect((await patient.query("contested")).holders).toMatchObject([{ fence: winner?.fence }]);
    expect(await patient.tryAcquire("confirmed")).toBeNull();
    const both = Promise.all([first, second]);
    expect(await Promise.race([both, sleep(3000, "one holder")])).toBe("one holder");

    await winner?.release();
    const next = (await both).find(({ value }) => value !== winner);
    expect(next?.value?.fence).toBeGreaterThan(winner?.fence as number);
    expect(await confirmed.verify()).toBe(true);
  },
);

test.each(Object.entries(FAILURES))(
  "no lock of a burst gets a second holder, beside the last release, if the primary is %s while replication is stalled",
  { timeout: 300_000 },
  async (_, fail) => {
    const set = await startMongoReplicaSet(3, { electionTimeoutMillis: 4000 });
    onTestFinished(() => set.stop());
    const [primary] = set.members as [MongoServer];
    function open(version: Version): Locks {
      const client = new MongoClient(set.url, { ...mongoClientOptions, ...UNSAFE });
      const locks = version.createLocks(version.mongodb(client.db()), { onEvent() {} });
      onTestFinished(() => locks.close().finally(() => client.close()));
      return locks;
    }
    const clients = { bursting: [open(today), open(today)], released: open(released) };
    // Closing a client waits for a paused server.
    onTestFinished(() => primary.crash());

    await expectExclusionDuring(clients, async () => {
      await stallReplication(set, "alwaysOn");
      // Lets writes reach the primary that the failover then undoes.
      await sleep(2000);
      await fail(primary);
      await stallReplication(set, "off");
    });
  },
);

test("two members and an arbiter grant nothing while a member is down", { timeout: 300_000 }, async () => {
  const set = await startMongoReplicaSet(2);
  onTestFinished(() => set.stop());
  const arbiter = await startMongo("--replSet", "holdfast");
  onTestFinished(() => arbiter.stop());
  const [primary, secondary] = set.members as [MongoServer, MongoServer];
  // MongoDB refuses an arbiter that would change the implicit default.
  await primary.admin({ setDefaultRWConcern: 1, defaultWriteConcern: { w: 1 } });
  async function addArbiter(): Promise<unknown> {
    const { config } = Object(await primary.admin({ replSetGetConfig: 1 }));
    const members = [...config.members, { _id: 2, host: `${arbiter.host}:${arbiter.port}`, arbiterOnly: true }];
    return primary.admin({ replSetReconfig: { ...config, version: config.version + 1, members } });
  }
  await expect
    .poll(() => addArbiter().then(Boolean, () => false), { message: "the arbiter was not added", timeout: 100_000 })
    .toBe(true);
  await expect
    .poll(async () => (await arbiter.admin({ hello: 1 })).arbiterOnly, {
      message: "the arbiter did not join",
      timeout: 100_000,
    })
    .toBeTruthy();
  const locks = locksOver(connect(set.url), { wait: "2m" });
  await locks.request("before", () => {});

  await secondary.crash();
  await failsWith("BACKEND", locks.acquire("during", { wait: "3s", commandTimeout: "1s" }));
  expect(await primary.admin({ hello: 1 })).toMatchObject({ isWritablePrimary: true });
  await secondary.start();
  expect(await locks.request("after", () => "ran")).toBe("ran");
});
