// SQL to copy into your project, for PostgreSQL and SQLite. Each statement
// compares and writes atomically.
//
// If you edit a statement, keep its parameters numbered in order of appearance.
// D1, Turso and Bun bind the values in that order, whatever the numbers say.

/**
 * Reads a row and stores the fencing token, so that no earlier holder can write
 * between this read and your UPDATE. After a plain SELECT one could, and you
 * would overwrite its update. If no row is returned, the holder is stale or the
 * row does not exist. A SELECT is safe only if you lock the row with FOR UPDATE
 * and write in the same transaction. Takes `[fence, id]`.
 */
export const READ = `
UPDATE accounts SET fence = $1 WHERE id = $2 AND fence <= $1 RETURNING balance`;

/**
 * Updates an existing row. If no row changes, the holder is stale or the row
 * does not exist. Takes `[balance, fence, id]`.
 */
export const UPDATE = `
UPDATE accounts SET balance = $1, fence = $2 WHERE id = $3 AND fence <= $2`;

/**
 * Inserts or updates the row, if the new value does not depend on the old one.
 * A stale holder changes no row. Takes `[balance, fence, id]`.
 */
export const UPSERT = `
INSERT INTO accounts (balance, fence, id) VALUES ($1, $2, $3)
ON CONFLICT (id) DO UPDATE
SET balance = excluded.balance, fence = excluded.fence
WHERE accounts.fence <= excluded.fence`;

/**
 * To protect several rows, or tables without a `fence` column, start every
 * transaction with this, even if it only reads. If no row changes, the holder
 * is stale and must roll back. Other holders block on this statement until the
 * transaction ends. Takes `[name, fence]`.
 */
export const GUARD = `
INSERT INTO fences (name, fence) VALUES ($1, $2)
ON CONFLICT (name) DO UPDATE SET fence = excluded.fence
WHERE fences.fence <= excluded.fence`;

/** The tables that these statements use. */
export const TABLES = `
CREATE TABLE accounts (
  id INTEGER PRIMARY KEY,
  balance INTEGER NOT NULL,
  fence BIGINT NOT NULL DEFAULT 0
);
CREATE TABLE fences (name TEXT PRIMARY KEY, fence BIGINT NOT NULL);`;
