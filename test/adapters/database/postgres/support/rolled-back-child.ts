// Runs in its own process because pg-transactional-tests patches pg.
import { Pool } from "pg";
import { testTransaction } from "pg-transactional-tests";
import { database } from "../../../../../adapters/database.ts";
import { createLocks } from "../../../../../src/index.ts";

const db = new Pool({ connectionString: process.argv[2] });
const store = database(new Pool({ connectionString: process.argv[2], max: 2 }));
const locks = createLocks(store, { commandTimeout: "30s", wait: "1m" });
const count = async () => (await db.query("SELECT FROM payments")).rowCount;

await testTransaction.start();
await db.query("CREATE TABLE payments (id int)");
await testTransaction.start();
await locks.request("payment", async (lease) => {
  await store.transaction(db, lease, (tx) => tx.query("INSERT INTO payments VALUES (1)"));
  await store.transaction(db, lease, async (tx) => {
    for (const text of ["BEGIN", "INSERT INTO payments VALUES (2)", "COMMIT"]) await tx.query(text);
  });
});
const during = await count();
await testTransaction.rollback();
console.log(JSON.stringify({ during, after: await count() }));
process.exit();
