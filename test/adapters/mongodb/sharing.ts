import { onTestFinished } from "vitest";
import { Client, type MongoDatabase } from "../../../adapters/mongodb/client.ts";
import { Collection } from "../../../adapters/mongodb/collection.ts";
import { MongoClient } from "../../support/drivers/mongodb.ts";
import type { SharedTable } from "../../support/stores/shared-writes.ts";
import { HOSTILE } from "./client.ts";

interface SharedCollection extends SharedTable {
  client: MongoClient;
  name: string;
  /** `wrap` may replace the database that the store sends its commands to. */
  open(wrap?: (db: MongoDatabase) => MongoDatabase): Collection;
}

/** A collection whose stores use a client with hostile defaults. */
export function createCollection(url: string, name: string = crypto.randomUUID()): SharedCollection {
  const [client, hostile] = [new MongoClient(url), new MongoClient(url, HOSTILE)];
  onTestFinished(async () => void (await Promise.all([client.close(), hostile.close()])));
  return {
    client,
    name,
    open: (wrap = (db) => db) => new Collection(new Client(wrap(hostile.db())), name),
    remove: (key) => client.db().collection(name).deleteOne({ key }),
  };
}
