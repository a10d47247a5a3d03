// The fragments that the statements for one row and for several have in common.

/**
 * `UNIX_TIMESTAMP(NOW())` would be wrong by an hour when daylight saving time ends. The value of `NOW()` is never used,
 * but Hyperdrive caches a read that does not name such a function.
 */
const NOW_MICROS = "TIMESTAMPDIFF(MICROSECOND, '1970-01-01', coalesce(UTC_TIMESTAMP(6), NOW()))";
export const NOW_MS: string = `(${NOW_MICROS} DIV 1000)`;

/** Takes a key, which may be longer than an index entry. */
export const ID_FROM_KEY = "UNHEX(SHA2(?, 256))";

/**
 * Ends a read after 5 s, in MariaDB's syntax and then in MySQL's. A statement that waits for a row lock outlives its
 * client, so each one that we gave up on would keep a server connection.
 */
export const selectWithTimeout = (withClause = ""): string =>
  `/*M! SET STATEMENT max_statement_time = 5 FOR */ ${withClause}SELECT /*+ MAX_EXECUTION_TIME(5000) */`;

/** Overrides the session's `sql_select_limit`. */
export const NO_LIMIT = "LIMIT 4294967295";

/** The columns that a step reads, also if the table has no such row. `state` is the expression for that column. */
export function listRowColumns(state = "state"): string {
  return `${NOW_MICROS} AS time, coalesce(version, 0) AS version, coalesce(revision, 0) AS revision,
  coalesce(fence, 0) AS fence, coalesce(${state}, '{}') AS state, 0 AS applied`;
}

/** These reveal a replica that does not refuse a locking read. */
export const READ_ONLY_COLUMNS = "@@read_only AS read_only, @@innodb_read_only AS innodb_read_only";
