import type { PoolClient } from "pg";

/** Add new migrations at the end. */
const MIGRATIONS = [
  `CREATE TABLE invoices (
    id integer PRIMARY KEY,
    cents integer NOT NULL,
    paid boolean NOT NULL DEFAULT false
  )`,
  `CREATE TABLE payments (
    invoice integer NOT NULL REFERENCES invoices,
    cents integer NOT NULL
  )`,
  "INSERT INTO invoices (id, cents) VALUES (42, 1999), (43, 500)",
];

/**
 * Applies the pending migrations and returns how many there were. Concurrent
 * calls would fail.
 */
export async function migrate(tx: PoolClient): Promise<number> {
  await tx.query(
    "CREATE TABLE IF NOT EXISTS migrations (version integer PRIMARY KEY)",
  );
  const { rows: applied } = await tx.query("SELECT version FROM migrations");
  const missing = [...MIGRATIONS.entries()].slice(applied.length);
  for (const [version, statement] of missing) {
    await tx.query(statement);
    await tx.query("INSERT INTO migrations VALUES ($1)", [version]);
  }
  return missing.length;
}
