import { expect, onTestFinished, test } from "vitest";
import { failuresWithLargestOptions, HUGE } from "../../support/largest-options.ts";
import { locksOver } from "../../support/stores/store.ts";
import { connect } from "./client.ts";
import { standalone } from "./setup.ts";

const store = standalone("--setParameter", "ttlMonitorSleepSecs=1");

test("the largest options work on MongoDB", async () => {
  const { transport, close } = connect(store.server().url);
  onTestFinished(close);

  expect(await failuresWithLargestOptions(transport)).toEqual([]);
});

test("the TTL index keeps a lock with a huge maxHold", async () => {
  const connection = connect(store.server().url, { collection: "swept" });
  const locks = locksOver(connection);
  await locks.acquire("leader", { ttl: "10m", maxHold: HUGE });

  const collection = connection.client.db().collection("swept");
  const { insertedId } = await collection.insertOne({ lives: new Date() });
  await expect.poll(() => collection.findOne({ _id: insertedId }), { message: "nothing was swept" }).toBeNull();

  expect(await locks.tryAcquire("leader")).toBeNull();
});
