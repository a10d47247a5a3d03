/** The default lock table in MySQL and SQLite, and the default collection in MongoDB. */
export const DEFAULT_TABLE = "holdfast_locks";

/** The default lock table in PostgreSQL, with its schema. */
export const DEFAULT_POSTGRES_TABLE = "holdfast.locks";
