// Prints the documents that this version writes, for test/protocol/compat/released/documents-N.json.

import { BSON, MongoClient } from "mongodb";
import { startMongo } from "../../support/servers/mongodb.ts";
import { storeSampleLocks } from "../../support/stores/record.ts";
import { storeAdditions } from "../../support/stores/record-additions.ts";
import { atTime } from "./client.ts";

const server = await startMongo();
const client = new MongoClient(server.url);
// In 2050, so that the documents have not expired when a test reads them.
const { locks, held, release } = await storeSampleLocks(atTime(client.db(), Date.UTC(2050, 0)));
const additions = await storeAdditions(locks);

const collection = client.db().collection("holdfast_locks");
const recorded = {
  collection: collection.collectionName,
  indexes: await collection.indexes(),
  documents: await collection.find().toArray(),
  leases: { held: held.handOver() },
  release,
  additions,
};
console.log(BSON.EJSON.stringify(recorded, undefined, 2));
await locks.close();
await client.close();
await server.stop();
