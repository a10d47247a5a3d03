import { createRequire } from "node:module";
import { expect, onTestFinished, test } from "vitest";
import { mongodb } from "../../../adapters/mongodb.ts";
import { createLocks } from "../../../src/index.ts";
import { findSample } from "../../support/docs/samples.ts";
import { MongoClient } from "../../support/drivers/mongodb.ts";
import { type MongoServer, startMongo, startMongoReplicaSet } from "../../support/servers/mongodb.ts";

test("the TTL in the example outlasts a primary that stops responding", { timeout: 300_000 }, async () => {
  const set = await startMongoReplicaSet();
  const client = new MongoClient(set.url);
  // At worst, the failover begins just before a renewal, with two thirds of the TTL left.
  const ttl = Number(/ttl: "(\d+)m"/.exec(findSample("locks.ts", "new MongoClient(", "closeLocks"))?.[1]) * 40_000;
  const locks = createLocks(mongodb(client.db()), { ttl });
  const primary = set.members[0] as MongoServer;
  onTestFinished(async () => {
    // Closing a client waits for a paused server.
    await primary.crash();
    await locks.close();
    await client.close();
    await set.stop();
  });
  const lease = await locks.acquire("job");
  await primary.pause();
  let isRenewed = false;
  while (lease.held && !isRenewed)
    isRenewed = await lease.extend().then(
      () => true,
      () => false,
    );
  expect(await lease.verify()).toBe(true);
  await lease.release();
});

test("Mongoose stores the fencing token only if the schema has it", { timeout: 300_000 }, async () => {
  const mongoose = createRequire(new URL("../../adapters/mongodb/", import.meta.url))("mongoose");
  const server = await startMongo();
  onTestFinished(() => server.stop());
  const connection = await mongoose.createConnection(server.url).asPromise();
  onTestFinished(() => connection.close());

  async function acceptsStaleWrite(name: string, fields: object): Promise<boolean> {
    const Account = connection.model(name, new mongoose.Schema({ balance: Number, ...fields }));
    await Account.create({ balance: 0 });
    const write = (fence: number) =>
      Account.updateOne({ fence: { $not: { $gt: fence } } }, { $set: { balance: 100, fence } });
    expect((await write(2)).matchedCount).toBe(1);
    return (await write(1)).matchedCount > 0;
  }

  expect(await acceptsStaleWrite("with", { fence: Number })).toBe(false);
  expect(await acceptsStaleWrite("without", {})).toBe(true);
});
