import { MongoClient } from "mongodb";
import mongoose from "mongoose";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { mongodb } from "../../../adapters/mongodb.ts";
import { startMongo } from "../../support/servers/mongodb.ts";
import { countSlots } from "./slots.ts";

const server = await startMongo();
afterAll(() => server.stop());

test.each([
  [{ maxPoolSize: 2 }, 16],
  [{ maxPoolSize: 0 }, 32],
  [{}, 32],
])("a client with %j gets %i commands at a time", async (options, slots) => {
  const client = new MongoClient(server.url, options);
  onTestFinished(() => client.close());
  const db = client.db();
  const transport = mongodb(db);

  expect(transport.connection).toBe("pool");
  expect(await countSlots(transport, db)).toBe(slots);
});

test("the slots follow the pool size of a Mongoose connection that is still connecting", async () => {
  const connection = mongoose.createConnection(server.url, { maxPoolSize: 2 });
  onTestFinished(() => connection.close());
  const transport = mongodb(connection);

  await connection.asPromise();
  expect(await countSlots(transport, connection.db!)).toBe(16);
});

test("a Mongoose connection that gets its URL later has the slots of a default pool", async () => {
  const connection = mongoose.createConnection();
  onTestFinished(() => connection.close());
  const transport = mongodb(connection);

  await connection.openUri(server.url, { maxPoolSize: 2 });
  expect(await countSlots(transport, connection.db!)).toBe(32);
});
