// Pushes an unchanged schema to a D1 database that has the lock table, and prints how many of three orders remain. Runs
// in its own process, because drizzle-kit draws on the terminal and exits after an error.
import { createRequire } from "node:module";
import { database } from "../../../../../adapters/database.ts";
import { createLocks } from "../../../../../src/index.ts";
import { startWorkerd, workerOptionsFor } from "../../../../support/cloudflare/workerd.ts";

// drizzle-kit's API only loads as CommonJS, and has to share its copy of drizzle-orm.
const require = createRequire(import.meta.url);
const { pushSQLiteSchema } = require("drizzle-kit/api");
const { drizzle } = require("drizzle-orm/d1");
const { integer, sqliteTable } = require("drizzle-orm/sqlite-core");

const users = sqliteTable("users", { id: integer().primaryKey() });
const orders = sqliteTable("orders", {
  id: integer().primaryKey(),
  user: integer().references(() => users.id, { onDelete: "cascade" }),
});

async function pushSchema(d1: object): Promise<void> {
  const { apply } = await pushSQLiteSchema({ users, orders }, drizzle(d1));
  await apply();
}

const miniflare = startWorkerd({ ...workerOptionsFor("export default {};"), d1Databases: ["DB"] });
try {
  const d1 = await miniflare.getD1Database("DB");
  await pushSchema(d1);
  await d1.exec("INSERT INTO users VALUES (1); INSERT INTO orders VALUES (1, 1), (2, 1), (3, 1)");
  await createLocks(database(d1), { commandTimeout: "30s", wait: "1m" }).request("report", () => {});

  await pushSchema(d1);

  console.log(`Orders: ${await d1.prepare("SELECT count(*) AS count FROM orders").first("count")}`);
} finally {
  await miniflare.dispose();
}
