import { afterAll } from "vitest";
import { mongoClientOptions, mongodb } from "../../../../adapters/mongodb.ts";
import { loadMongoose, MongoClient } from "../../../support/drivers/mongodb.ts";
import { startMongo } from "../../../support/servers/mongodb.ts";
import { testIdleConnections } from "./nat.ts";

const server = await startMongo();
afterAll(() => server.stop());

const over = (options: object) => async (url: string) => {
  const client = await new MongoClient(url, options).connect();
  return { transport: mongodb(client.db()), close: () => client.close() };
};

const withoutIdleTimeout = { ...mongoClientOptions, maxIdleTimeMS: 0 };

testIdleConnections(server.url, {
  recommended: {
    "the driver": over(mongoClientOptions),
    async Mongoose(url) {
      const connection = loadMongoose().createConnection(url, mongoClientOptions);
      await connection.asPromise();
      return { transport: mongodb(connection), close: () => connection.close() };
    },
  },
  unprotected: {
    "the driver without an idle timeout": over(withoutIdleTimeout),
  },
});
