/** The SQLite lock table as a schema tool creates it from a model that cannot express a `CHECK` constraint. */
export const TABLE_WITHOUT_CHECK = `CREATE TABLE holdfast_locks (
  key text PRIMARY KEY NOT NULL, version integer NOT NULL, revision integer NOT NULL, fence integer NOT NULL,
  expires integer NOT NULL, lives integer NOT NULL, state text NOT NULL
)`;
