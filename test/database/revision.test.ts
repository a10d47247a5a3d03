import { Pool } from "pg";
import { afterAll, expect, test } from "vitest";
import { database } from "../../adapters/database.ts";
import { createLocks } from "../../src/index.ts";
import { failsWith } from "../support/outcome.ts";
import { startPostgres } from "../support/postgres.ts";

const server = await startPostgres();
const pool = new Pool({ connectionString: server.url }).on("error", () => {});
afterAll(() => pool.end().finally(server.stop));

test("a renewal goes ahead of waiters who keep changing the line, but not of a new holder", async () => {
  let statements = 0;
  let stealAt = -1;
  await using other = createLocks(database(pool));
  await other.request("makes the table", () => {});
  async function query(text: string, values: unknown[]) {
    await pool.query("UPDATE holdfast.locks SET revision = revision + 1");
    if (++statements === stealAt) await other.acquire("a", { steal: true });
    return pool.query(text, values);
  }
  await using locks = createLocks(database({ query }));
  const lease = await locks.acquire("a");
  statements = 0;
  await lease.extend();
  // It yields once: each further try is two more round trips before its deadline.
  expect(statements).toBe(4);
  // Just before the write that went ahead.
  stealAt = 2 * statements;
  await failsWith("LOST", lease.extend());
});
