import { type Dialect, type Guarded, hexOf, quoted } from "./dialect.ts";

const NOW = "floor(extract(epoch FROM statement_timestamp()) * 1000)::bigint";
/** "hold" in ASCII. By the advisory lock (MARK, ttl) a guarded transaction shows its ttl to other sessions. */
const MARK = 1752132708;
/** The guard sets it until its transaction ends. */
const GUARD_SETTING = "holdfast.guarded";
/** Fails with 42704 or 22P02 if the guard's transaction has ended, even if another has begun. */
export const STILL_GUARDED: string = `SELECT current_setting('${GUARD_SETTING}')::int`;
const literal = (text: string) => `convert_from(decode('${hexOf(text)}', 'hex'), 'UTF8')`;

/** Without its schema two users with different search paths would lock in two tables. */
export function postgres(name = "holdfast.locks"): Dialect {
  const [, space, bare] = /^([a-z_][a-z\d_]{0,62})\.([a-z_][a-z\d_]{0,55})$/.exec(name) ?? [];
  if (!bare)
    throw new TypeError(`database(): table is ${JSON.stringify(name)}: expected "schema.table", in lower case.`);
  const table = `"${space}"."${bare}"`;
  const create = `CREATE TABLE ${table} (
  key text PRIMARY KEY,
  version bigint NOT NULL,
  revision bigint NOT NULL,
  fence bigint NOT NULL,
  expires bigint NOT NULL,
  lives bigint NOT NULL,
  state text NOT NULL
) WITH (fillfactor = 50);
CREATE INDEX ON ${table} (lives);`;

  /** The advisory lock that guarded transactions share, and that a grant needs alone. All versions must agree on it. */
  const advisory = (key: string) => `hashtextextended('holdfast ${name} ' || ${key}, 0)`;

  // A stale grant must not try the advisory lock: it would make a current one fail.
  const write = (change: string) => `WITH allowed AS (SELECT CASE
  WHEN $9::text <> 'grant' THEN true
  WHEN coalesce((SELECT version FROM ${table} WHERE key = $1::text), 0) = $2::text::bigint
  THEN pg_try_advisory_xact_lock(${advisory("$1::text")}) END AS ok),
written AS (${change} RETURNING 1)
SELECT CASE WHEN EXISTS (SELECT FROM written) THEN 'written' WHEN NOT ok THEN 'guarded' END AS outcome,
  (SELECT count(pg_notify(m->>0, m->>1)) FROM written, json_array_elements($10::text::json) AS m) AS messages,
  CASE WHEN $9::text = 'lazy' THEN set_config('synchronous_commit', 'off', true) END AS lazy
FROM allowed`;
  const columns = "version, revision, fence, expires, lives, state";
  const values = "$3::text::bigint, $4::text::bigint, $5::text::bigint, $6::text::bigint, $7::text::bigint, $8::text";
  const insert = write(
    `INSERT INTO ${table} (key, ${columns}) SELECT $1::text, ${values} FROM allowed WHERE ok ON CONFLICT DO NOTHING`,
  );
  const update = write(`UPDATE ${table} SET (${columns}) = (${values})
  WHERE key = $1::text AND version = $2::text::bigint AND $11::text::bigint IN (revision, -1) AND (SELECT ok FROM allowed)`);

  // The idle limit does not run while a statement waits for its values, or for the client to read its result.
  const held = "FROM pg_locks WHERE pid = session.pid AND locktype = 'advisory' AND granted";
  const endFrozen = `SELECT pg_terminate_backend(pid) FROM pg_stat_activity AS session
WHERE datname = current_database() AND state = 'active' AND wait_event IN ('ClientRead', 'ClientWrite')
  AND NOT EXISTS (SELECT FROM ${table} WHERE key = $1::text AND expires >= ${NOW})
  AND ${advisory("$1::text")} IN (SELECT (classid::bigint << 32) | objid::bigint ${held} AND objsubid = 1)
  AND now() - state_change > (SELECT min(objid::bigint) * interval '1 ms' ${held} AND objsubid = 2 AND classid = ${MARK})`;

  function guard({ keys, names, fence, ttl }: Guarded): string {
    const rows = `FROM ${table} WHERE key IN (${keys.map(literal).join(", ")})`;
    const late = `This lease is not the last one of ${quoted(names)} in ${name}`;
    return `DO $holdfast$ DECLARE inside text; here text; setting text; BEGIN
${IN_A_TRANSACTION}
${limitIdleTime(ttl)}
PERFORM set_config('${GUARD_SETTING}', '1', true);
PERFORM pg_try_advisory_xact_lock_shared(${MARK}, ${ttl});
${keys.map((key) => `PERFORM pg_advisory_xact_lock_shared(${advisory(literal(key))});`).join("\n")}
${seeLatest(rows)}
IF (SELECT count(*) ${rows} AND fence = ${fence}) < ${keys.length} THEN
  RAISE USING ERRCODE = 'HF001', MESSAGE = ${literal(late)};
END IF;
END $holdfast$`;
  }

  return {
    schema: `CREATE SCHEMA IF NOT EXISTS "${space}";\n${create}\n`,
    // IF NOT EXISTS would want the right to make a schema even if it is there.
    create: [
      `DO $holdfast$ BEGIN
IF to_regnamespace('"${space}"') IS NULL THEN CREATE SCHEMA "${space}"; END IF;
${create}
IF EXISTS (SELECT FROM pg_publication_tables WHERE schemaname = '${space}' AND tablename = '${bare}') THEN
  RAISE USING ERRCODE = 'HF003', MESSAGE = 'a publication would have the table of the locks, and stop at subscribers that lack it';
END IF;
END $holdfast$`,
    ],
    read: `SELECT (extract(epoch FROM clock_timestamp()) * 1000000)::bigint::text AS time, version::text, revision::text, fence::text, state
FROM (SELECT) AS one LEFT JOIN ${table} ON key = $1::text`,
    write: (key, { from, revision, columns, kind, messages }) => [
      from ? update : insert,
      [key, `${from}`, ...columns, kind, JSON.stringify(messages), ...(from ? [`${revision}`] : [])],
    ],
    list: `SELECT key FROM ${table} WHERE starts_with(key, $1::text) AND expires >= ${NOW}`,
    sweep: `DELETE FROM ${table} WHERE key IN (SELECT key FROM ${table} WHERE lives < ${NOW} LIMIT 100 FOR UPDATE SKIP LOCKED)`,
    endFrozen,
    guard,
  };
}

/**
 * Refuses outside a transaction, where the guard would guard nothing. A COMMIT in a DO block fails with other words there
 * than inside one. The inner DO brings the words to compare with, in the server's language.
 */
const IN_A_TRANSACTION = `BEGIN EXECUTE 'DO ''BEGIN COMMIT; END'''; EXCEPTION WHEN invalid_transaction_termination THEN inside = SQLERRM; END;
BEGIN COMMIT; EXCEPTION WHEN invalid_transaction_termination THEN here = SQLERRM; END;
IF here <> inside THEN
  RAISE USING ERRCODE = 'HF002', MESSAGE = 'No transaction is open on this connection. Run the guard in the transaction that it guards';
END IF;`;

/**
 * Ends the transaction of a client that froze, or died during a statement: it would block the name for ever. Never lengthens
 * a limit. PostgreSQL 13 and Windows lack the second setting. PGlite hangs for ever when the limit is reached.
 */
const limitIdleTime = (
  ttl: number,
) => `FOREACH setting IN ARRAY ARRAY['idle_in_transaction_session_timeout', 'client_connection_check_interval'] LOOP
  EXIT WHEN version() LIKE '%emscripten%';
  BEGIN
    IF CAST(current_setting(setting) AS interval) NOT BETWEEN interval '1 ms' AND interval '${ttl} ms' THEN
      PERFORM set_config(setting, '${ttl}', true);
    END IF;
  EXCEPTION WHEN undefined_object OR invalid_parameter_value THEN NULL; END;
END LOOP;`;

/**
 * At stricter levels the snapshot may be older than the last grant. FOR SHARE fails with 40001 if a row has changed since.
 * The exception gives the rows' locks back, so that renewals go on.
 */
const seeLatest = (rows: string) => `IF current_setting('transaction_isolation') <> 'read committed' THEN
  BEGIN PERFORM ${rows} FOR SHARE; RAISE SQLSTATE 'HF100'; EXCEPTION WHEN SQLSTATE 'HF100' THEN NULL; END;
END IF;`;
