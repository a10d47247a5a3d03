import { afterAll } from "vitest";
import { mongoClientOptions, mongodb } from "../../../../adapters/mongodb.ts";
import { MongoClient } from "../../../support/drivers/mongodb.ts";
import { type Client, requireOldest } from "../../../support/drivers/oldest.ts";
import { startMongo } from "../../../support/servers/mongodb.ts";
import { testIdleConnections } from "./nat.ts";

const server = await startMongo();
afterAll(() => server.stop());

const over = (Driver: Client, options: object) => async (url: string) => {
  const client = await new Driver(url, options).connect();
  return { transport: mongodb(client.db()), close: () => client.close() };
};

const withoutIdleTimeout = { ...mongoClientOptions, maxIdleTimeMS: 0 };

testIdleConnections(server.url, {
  recommended: {
    "the oldest driver": over(requireOldest("mongodb").MongoClient, mongoClientOptions),
    "the newest driver": over(MongoClient, mongoClientOptions),
    async "the oldest Mongoose"(url) {
      const connection = await requireOldest("mongoose").createConnection(url, mongoClientOptions).asPromise();
      return { transport: mongodb(connection), close: () => connection.close() };
    },
  },
  unprotected: {
    "the newest driver without an idle timeout": over(MongoClient, withoutIdleTimeout),
  },
});
