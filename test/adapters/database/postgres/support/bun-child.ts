// Runs in Bun, and prints a report as JSON.
import { createRequire } from "node:module";
import { database } from "../../../../../adapters/database.ts";
import { conformance } from "../../../../../src/conformance/index.ts";
import { createLocks } from "../../../../../src/index.ts";

interface Sql {
  begin<T>(work: () => T): Promise<T>;
}
declare const Bun: { SQL: new (url: string) => Sql };
const { Database } = createRequire(import.meta.url)("bun:sqlite");

const postgres = new Bun.SQL(process.argv[2] as string);
const sqlite = new Bun.SQL("sqlite://:memory:");
const clients = { "Bun.SQL, PostgreSQL": postgres, "Bun.SQL, SQLite": sqlite, "bun:sqlite": new Database(":memory:") };

const tests: [name: string, run: () => Promise<void>][] = [];
for (const [client, db] of Object.entries(clients))
  conformance({
    test: (name, run) => tests.push([`${client}: ${name}`, run]),
    transport: () => database(db),
  });
const count = tests.length;
const failures: string[] = [];
async function work(): Promise<void> {
  for (let next = tests.shift(); next; next = tests.shift()) {
    const [name, run] = next;
    await run().catch((error) => failures.push(`${name}: ${error}`));
  }
}
await Promise.all(Array.from({ length: 12 }, work));

const store = database(postgres);
const locks = createLocks(store, { commandTimeout: "30s", wait: "1m" });
const lease = await locks.acquire("bun");
const write = () => store.transaction(postgres, lease, () => "committed").catch((error) => error.code);
const guarded = [await write(), await locks.forceRelease("bun").then(write)];

const inTransaction = await sqlite.begin(() => createLocks(database(sqlite)).acquire("a").catch(String));
const mysql = await Promise.resolve(new Bun.SQL("mysql://user@mysql.invalid/db")).then(database).catch(String);
console.log(JSON.stringify({ count, failures, guarded, inTransaction, mysql }));
process.exit();
