// The clients that the tables in test/support/redis and test/support/drivers do not have.
import { database, mysql2Options } from "../../../adapters/database.ts";
import { mongodb } from "../../../adapters/mongodb.ts";
import { MongoClient } from "../../support/drivers/mongodb.ts";
import { createPool } from "../../support/drivers/mysql.ts";
import type { Connection } from "../../support/stores/store.ts";

export function connectMysql(uri: string): Connection {
  const pool = createPool({ ...mysql2Options, uri });
  return { transport: database(pool), close: () => pool.end() };
}

export function connectMongo(url: string): Connection {
  const client = new MongoClient(url);
  return { transport: mongodb(client.db()), close: () => client.close() };
}
