import { type Db, MongoClient, type MongoClientOptions } from "mongodb";
import { type MongoOptions, mongodb } from "../../../adapters/mongodb.ts";
import type { Transport } from "../../../src/index.ts";
import type { Connection } from "../../support/stores/store.ts";

export function connect(
  url: string,
  { collection, ...options }: MongoClientOptions & MongoOptions = {},
): Connection & { client: MongoClient } {
  const client = new MongoClient(url, options);
  return { client, transport: mongodb(client.db(), { collection }), close: () => client.close() };
}

/** A transport that sees `now` as the server's time, so that it writes documents from the past or the future. */
export function atTime(db: Db, now: number, collection?: string): Transport {
  async function command(command: object, options?: object): Promise<unknown> {
    const response = await db.command(command, options);
    for (const result of response.cursor?.firstBatch ?? []) result.now = now;
    return response;
  }
  return mongodb({ command }, { collection });
}

/** Client options that would break a lock if it inherited them. */
export const HOSTILE: MongoClientOptions = {
  readPreference: "secondary",
  readConcernLevel: "available",
  w: 0,
  raw: true,
  promoteValues: false,
  promoteBuffers: true,
  serverApi: { version: "1", strict: true, deprecationErrors: true },
};
