import { database, mysql2Options } from "../../../../adapters/database.ts";
import { createPool, type PoolOptions } from "../../../support/drivers/mysql.ts";
import type { Connection } from "../../../support/stores/store.ts";

export function connect(uri: string, options?: PoolOptions): Connection {
  const pool = createPool({ ...mysql2Options, uri, ...options });
  return { transport: database(pool), close: () => pool.end() };
}
