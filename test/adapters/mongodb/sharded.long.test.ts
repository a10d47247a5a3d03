import { expect, onTestFinished, test } from "vitest";
import { startMongoSharded } from "../../support/servers/mongodb.ts";
import { listLockNames, locksOver } from "../../support/stores/store.ts";
import { connect } from "./client.ts";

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
