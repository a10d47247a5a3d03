// Runs in its own process because typeorm-transactional patches prototypes.
import { DataSource, EntitySchema } from "typeorm";
import {
  addTransactionalDataSource,
  initializeTransactionalContext,
  runInTransaction,
  StorageDriver,
} from "typeorm-transactional";
import { database } from "../../../../../adapters/database.ts";
import { createLocks, type Lease } from "../../../../../src/index.ts";

initializeTransactionalContext({ storageDriver: StorageDriver.ASYNC_LOCAL_STORAGE });
const invoice = new EntitySchema({ name: "invoice", columns: { id: { type: "int", primary: true } } });
const source = new DataSource({ type: "postgres", url: process.argv[2], entities: [invoice] });
addTransactionalDataSource(await source.initialize());

const clients = { DataSource: source, Repository: source.getRepository(invoice) };
const held: Record<string, boolean | undefined> = {};
for (const [name, client] of Object.entries(clients)) {
  await using locks = createLocks(database(client), { commandTimeout: "30s", wait: "1m" });
  let lease: Lease | undefined;
  await runInTransaction(async () => {
    lease = await locks.acquire(name);
    throw new Error("roll back");
  }).catch(() => {});
  held[name] = await lease?.verify();
}
await source.destroy();

let refusal = "";
try {
  database(new DataSource({ type: "better-sqlite3", database: ":memory:" }));
} catch (error) {
  refusal = `${error}`;
}
console.log(JSON.stringify({ held, refusal }));
