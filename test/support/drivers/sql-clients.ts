// The PostgreSQL and SQLite clients, most of which are installed in test/adapters/database. An area that imports this
// file must list that folder.
import { createRequire } from "node:module";
import type { DatabaseSync } from "node:sqlite";
import type { Pool } from "pg";
import type { Sql } from "postgres";
import type { Client } from "../../adapters/database/node_modules/@libsql/client/lib-esm/node.js";
import type { Database as TursoDatabase } from "../../adapters/database/node_modules/@tursodatabase/database/dist/promise.js";

// A child process loads only the client that it uses.
const require = createRequire(new URL("../../adapters/database/package.json", import.meta.url));

/** Opens each client as a user would, from a URL or a file path. The pg pool has no error listener. */
export const OPEN = {
  pg: (url: string): Pool => new (require("pg").Pool)({ connectionString: url, max: 2 }),
  "postgres.js": (url: string): Sql =>
    (require("postgres").default ?? require("postgres"))(url, { max: 2, onnotice() {} }),
  "postgres.js 3": (url: string): Sql => require("postgres3")(url, { max: 2, onnotice() {} }),
  "node:sqlite": (file: string): DatabaseSync => new (require("node:sqlite").DatabaseSync)(file),
  "better-sqlite3": (file: string): DatabaseSync => new (require("better-sqlite3"))(file),
  "libsql's Database": (file: string): DatabaseSync => new (require("libsql"))(file),
  Turso: (file: string): TursoDatabase => new (require("@tursodatabase/database").Database)(file),
  libSQL: (file: string): Client => require("@libsql/client").createClient({ url: `file:${file}` }),
};

export type Kind = keyof typeof OPEN;
export type Opened<K extends Kind = Kind> = ReturnType<(typeof OPEN)[K]>;

export const POSTGRES = ["pg", "postgres.js"] as const;
export const SQLITE = ["node:sqlite", "better-sqlite3", "libSQL", "libsql's Database"] as const;

export async function close(client: Opened): Promise<void> {
  await ("end" in client ? client.end() : client.close());
}

/** Opens clients, and closes those that a test has left open. */
export class Clients {
  readonly #opened: Opened[] = [];

  open<K extends Kind>(kind: K, address: string): Opened<K> {
    const client = OPEN[kind](address);
    this.#opened.push(client);
    return client as Opened<K>;
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.#opened.splice(0).map(close));
  }
}
