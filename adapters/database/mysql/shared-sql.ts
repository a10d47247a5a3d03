// The statements that several steps share. See "Sharing in MySQL" in docs/internals/row-stores.md.
import { type KeyedChange, OMITTED_STATE, type Statement } from "../dialect.ts";
import { ID_FROM_KEY, listRowColumns, NO_LIMIT, READ_ONLY_COLUMNS, selectWithTimeout } from "./sql.ts";

/** A scan of a small table would lock every row. */
const BY_ID = "FORCE INDEX (PRIMARY)";

/** A statement that waited for one row would keep the others locked meanwhile. */
const LOCK_OR_FAIL = "FOR UPDATE NOWAIT";

/** With `sql_safe_updates`, MariaDB refuses to join a list of rows, although the lock table is only reached by its key. */
const UPDATE_WITH_JOIN = "/*M! SET STATEMENT sql_safe_updates = 0 FOR */ UPDATE";

/** The server keeps the rows locked until it has sent them, so they must fit in the socket's buffer of a paused client. */
const MAX_STATE_BYTES_PER_READ = 48_000;

const unionOf = (rows: string[]): string => `(SELECT ${rows.join(" UNION ALL SELECT ")})`;

export function buildSharedRead(table: string, keys: string[]): Statement {
  const wanted = unionOf(keys.map((_, place) => `${place} AS place, ${ID_FROM_KEY} AS wanted_id`));
  const maxStateBytes = Math.floor(MAX_STATE_BYTES_PER_READ / keys.length);
  const smallState = `IF(length(state) > ${maxStateBytes}, '${OMITTED_STATE}', state)`;
  // ProxySQL's usual rules send a statement that starts with SELECT to a replica, unless it ends in FOR UPDATE.
  const select = selectWithTimeout(`WITH wanted AS ${wanted} `);
  const text = `${select} ${listRowColumns(smallState)}, place, ${READ_ONLY_COLUMNS}
FROM wanted LEFT JOIN ${table} ${BY_ID} ON id = wanted_id ${NO_LIMIT} ${LOCK_OR_FAIL}`;
  return [text, keys];
}

/** Writes all rows or none, because MySQL only reports how many it has changed. */
export function buildSharedWrite(table: string, changes: KeyedChange[]): Statement {
  return changes[0]?.change.from.version ? buildUpdate(table, changes) : buildInsert(table, changes);
}

function buildInsert(table: string, changes: KeyedChange[]): Statement {
  // Two processes that insert the same rows in opposite orders would deadlock.
  const sorted = changes.toSorted((a, b) => (a.key < b.key ? -1 : 1));
  const rows = sorted.map(
    ({ change: { version, fence, expires, lives } }) =>
      `(${ID_FROM_KEY}, ?, ${version}, 0, ${fence}, ${expires}, ${lives}, ?)`,
  );
  return [
    `INSERT INTO ${table} (id, name, version, revision, fence, expires, lives, state) VALUES ${rows.join(", ")}`,
    sorted.flatMap(({ key, change }) => [key, key, JSON.stringify(change.state)]),
  ];
}

function buildUpdate(table: string, changes: KeyedChange[]): Statement {
  const rows = changes.map(
    ({ change: { version, fence, expires, lives } }) =>
      `${ID_FROM_KEY} AS new_id, ${version} AS new_version, ${fence} AS new_fence, ${expires} AS new_expires,
  ${lives} AS new_lives, ? AS new_state`,
  );
  const isUnchanged = changes
    .map(
      ({ change: { from } }) => `id = ${ID_FROM_KEY} AND version = ${from.version} AND revision = ${from.reservedAt}`,
    )
    .join(" OR ");

  const text = `${UPDATE_WITH_JOIN} ${table} ${BY_ID} JOIN ${unionOf(rows)} AS changes ON id = new_id
JOIN (SELECT count(*) AS total FROM ${table} ${BY_ID} WHERE ${isUnchanged} ${LOCK_OR_FAIL}) AS unchanged
SET version = new_version, revision = 0, fence = new_fence, expires = new_expires, lives = new_lives, state = new_state
WHERE total = ${changes.length} AND (${isUnchanged})`;
  const keys = changes.map(({ key }) => key);
  return [text, [...changes.flatMap(({ key, change }) => [key, JSON.stringify(change.state)]), ...keys, ...keys]];
}
