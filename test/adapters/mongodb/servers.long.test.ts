import { expect, onTestFinished, test } from "vitest";
import { mongodb } from "../../../adapters/mongodb.ts";
import { MongoClient } from "../../support/drivers/mongodb.ts";
import {
  type MongoServer,
  startMongo,
  startMongoReplicaSet,
  startMongoSharded,
} from "../../support/servers/mongodb.ts";
import { testContention, testProcessFailures, testServerFailures } from "../../support/stores/scenarios.ts";
import { listLockNames, locksOver } from "../../support/stores/store.ts";
import { connect } from "./client.ts";
import { standalone } from "./setup.ts";

interface Command {
  findAndModify?: string;
  writeConcern?: object;
}

function clientOf({ url }: { url: string }): MongoClient {
  const client = new MongoClient(url);
  onTestFinished(() => client.close());
  return client;
}

async function started(...args: string[]): Promise<MongoServer> {
  const server = await startMongo(...args);
  onTestFinished(() => server.stop());
  return server;
}

/** A replica set whose time advances only with a client's write. */
async function idleSet(): Promise<MongoServer> {
  const server = await started("--replSet", "idle", "--oplogSize", "100", "--setParameter", "writePeriodicNoops=false");
  await server.admin({ replSetInitiate: {} });
  await expect
    .poll(async () => (await server.admin({ hello: 1 })).isWritablePrimary, { message: "there was no primary" })
    .toBeTruthy();
  return server;
}

/** Locks that have written to a new replica set, and whose commands then go to `next`. */
async function movedTo(next: MongoClient, { sharesClock }: { sharesClock: boolean }) {
  const set = await startMongoReplicaSet(1);
  onTestFinished(() => set.stop());
  let client = clientOf(set);
  let clusterTime: object | undefined;
  const writeConcerns: unknown[] = [];
  async function command(command: Command, options?: object): Promise<unknown> {
    if (command.findAndModify) writeConcerns.push(command.writeConcern);
    const response = await client.withSession({ causalConsistency: false }, (session) => {
      if (sharesClock && clusterTime) session.advanceClusterTime(clusterTime as never);
      return client.db().command(command, { ...options, session });
    });
    if (client !== next) clusterTime = response.$clusterTime;
    return response;
  }
  const locks = locksOver({ transport: mongodb({ command }), close: async () => {} });
  await locks.request("before", () => {});
  client = next;
  return { locks, writeConcerns };
}

// A client that stays open sends the highest cluster time that it has seen, so the server waits instead of refusing.
test.each([
  ["a new client", false],
  ["the same client", true],
])("locks work once %s reaches a cluster whose time is behind", { timeout: 300_000 }, async (_, sharesClock) => {
  const { locks } = await movedTo(clientOf(await idleSet()), { sharesClock });
  expect((await locks.query("after")).held).toBe(false);
  expect(await locks.request("after", (lease) => lease.verify())).toBe(true);
});

test("locks work once the server is standalone, and wait for its journal", { timeout: 300_000 }, async () => {
  const { locks, writeConcerns } = await movedTo(clientOf(await started()), { sharesClock: false });
  expect(await locks.request("after", (lease) => lease.verify())).toBe(true);
  expect(writeConcerns.at(-1)).toEqual({ w: 1, j: true });
});

test("in a sharded cluster, the first lock creates the database, and inspecting locks does not", async () => {
  const cluster = await startMongoSharded();
  onTestFinished(() => cluster.stop());
  const connection = connect(cluster.url);
  const [locks, rival] = [locksOver(connection), locksOver(connect(cluster.url))];
  const databases = connection.client.db("config").collection("databases");

  expect((await locks.query("job")).held).toBe(false);
  expect(await listLockNames(locks)).toEqual([]);
  expect(await databases.countDocuments()).toBe(0);

  const leases = await Promise.all([locks.tryAcquire("job"), rival.tryAcquire("job")]);
  expect(leases.filter(Boolean)).toHaveLength(1);
  expect(await listLockNames(locks)).toEqual(["job"]);
  expect(await connection.client.db().collection("holdfast_locks").indexExists("lives_1")).toBe(true);
}, 300_000);

const store = standalone();

testProcessFailures(store);
testContention(store);
testServerFailures(store);
