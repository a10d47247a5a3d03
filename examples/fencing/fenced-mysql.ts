// SQL to copy into your project, for MySQL, which has neither `RETURNING` nor
// `ON CONFLICT`. If an UPDATE affects no row, the holder is stale or the row
// does not exist. By default, mysql2 counts a matching row as affected even if
// its values stay the same, so a holder can repeat a write.

/** Takes `[balance, fence, id, fence]`. */
export const UPDATE =
  "UPDATE accounts SET balance = ?, fence = ? WHERE id = ? AND fence <= ?";

/**
 * Starts a read-modify-write, so that no earlier holder can write after your
 * read. Takes `[fence, id, fence]`.
 */
export const CLAIM =
  "UPDATE accounts SET fence = ? WHERE id = ? AND fence <= ?";

/** Run this only if `CLAIM` affected the row. */
export const READ = "SELECT balance FROM accounts WHERE id = ?";

/** The table that these statements use. */
export const TABLE = `
CREATE TABLE accounts (
  id INT PRIMARY KEY,
  balance INT,
  fence BIGINT NOT NULL DEFAULT 0
)`;
