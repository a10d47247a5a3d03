import * as fc from "fast-check";
import { createLocks } from "holdfast";
import { database } from "holdfast/database";
import { Pool } from "pg";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import type { Finding } from "../../../cli/doctor/findings.ts";
import { judgeServer, type ServerState } from "../../../cli/doctor/postgres-server.ts";
import { parseStandbyNames } from "../../../cli/doctor/postgres-standby-names.ts";
import { fuzz } from "../../support/random/fuzz.ts";
import { imitateCitus } from "../../support/servers/citus.ts";
import { type PostgresServer, startPostgres } from "../../support/servers/postgres.ts";
import { runInSharedProcess, startProxyTo, startsProcesses } from "../support.ts";

startsProcesses();

let server: PostgresServer;
let pool: Pool;

beforeAll(async () => {
  server = await startPostgres();
  pool = new Pool({ connectionString: server.url });
  await pool.query("CREATE USER guest");
}, 300_000);

afterAll(async () => {
  await pool?.end();
  await server?.stop();
});

const has = (text: string) => expect.stringContaining(text);
const [ok, note, warn, fail] = ["ok", "note", "warn", "fail"].map((status) => ({ status }));
const asGuest = () => server.url.replace("postgres@", "guest:s3cr3t@");

/** The exit code and the findings, keyed by check name. */
async function diagnose(schema: string, url = server.url, ...args: string[]): Promise<Record<string, unknown>> {
  const { code, stdout } = await runInSharedProcess([
    "doctor",
    "--json",
    "--database",
    url,
    "--table",
    `${schema}.locks`,
    ...args,
  ]);
  expect(stdout).not.toContain("s3cr3t");
  const [{ database, findings }] = JSON.parse(stdout).servers as [{ database: string; findings: Finding[] }];
  return { code, database, ...Object.fromEntries(findings.map((finding) => [finding.check, finding])) };
}

async function createTable(schema: string) {
  const store = database(pool, { table: `${schema}.locks`, wakeups: false });
  await pool.query(store.schema);
  return store;
}

const rowsIn = async (schema: string) => (await pool.query(`SELECT key FROM ${schema}.locks`)).rows;

test("tries every feature on a healthy database, and deletes only its own rows", async () => {
  await using locks = createLocks(await createTable("healthy"), { prefix: "100%:" });
  await locks.acquire("job");
  const checks = ["clock", "version", "primary", "replicas", "table", "permissions"];
  checks.push("locks", "line", "messages", "semaphores", "listing");
  expect(await diagnose("healthy", server.url, "--prefix", "100%:")).toMatchObject({
    code: 0,
    database: server.url.replace("postgres@", ""),
    // The test server runs without fsync.
    persistence: warn,
    ...Object.fromEntries(checks.map((check) => [check, ok])),
  });
  expect(await rowsIn("healthy")).toEqual([{ key: "100%25:job" }]);
});

test("says once that waiters poll if the connection for LISTEN is refused", async () => {
  await createTable("unheard");
  await pool.query("CREATE USER single CONNECTION LIMIT 1 IN ROLE pg_read_all_data, pg_write_all_data");
  const { messages } = await diagnose("unheard", server.url.replace("postgres@", "single@"), "--timeout", "20s");
  expect(Object(messages).found.match(/fall back to polling/g)).toHaveLength(1);
});

test("does not create a missing table, and fails if the first acquisition could not either", async () => {
  expect(await diagnose("missing")).toMatchObject({ code: 0, table: note, locks: note });
  expect(await diagnose("missing", asGuest())).toMatchObject({ code: 1, table: { found: has("permission") } });
  await pool.query("CREATE PUBLICATION everything FOR ALL TABLES");
  const published = await diagnose("missing").finally(() => pool.query("DROP PUBLICATION everything"));
  expect(published).toMatchObject({ code: 1, table: { found: has("publication") } });
  expect((await pool.query("SELECT to_regnamespace('missing') AS made")).rows).toEqual([{ made: null }]);
});

test("fails on a Citus worker, even if it has a lock table, but not on the coordinator", async () => {
  await createTable("citus");
  await imitateCitus(pool, "worker");
  const refused = { code: 1, table: { ...fail, advice: has("coordinator") }, locks: note };
  expect(await diagnose("citus")).toMatchObject(refused);
  expect(await diagnose("missing", asGuest())).toMatchObject(refused);

  await imitateCitus(pool, "coordinator");
  expect(await diagnose("citus")).toMatchObject({ code: 0, table: ok, locks: ok });
});

test("prints the GRANT that a role needs, and acquires no lock that it could not delete", async () => {
  await createTable("granted");
  const { code, permissions } = await diagnose("granted", asGuest());
  expect(code).toBe(1);
  await pool.query(`${(permissions as Finding).advice}`.replace(/^Run /, ""));
  expect(await diagnose("granted", asGuest())).toMatchObject({ code: 0, permissions: ok, locks: ok });
  await pool.query("REVOKE DELETE ON granted.locks FROM guest");
  expect(await diagnose("granted", asGuest())).toMatchObject({ code: 0, permissions: warn, locks: note });
  expect(await rowsIn("granted")).toEqual([]);
});

test("reports an unlogged table, and names the subscribers first if logging it would publish it", async () => {
  await createTable("odd");
  await pool.query("ALTER TABLE odd.locks SET UNLOGGED");
  expect(await diagnose("odd")).toMatchObject({ code: 0, table: { ...warn, found: has("UNLOGGED") } });

  await pool.query("CREATE PUBLICATION everything FOR ALL TABLES");
  const published = await diagnose("odd").finally(() => pool.query("DROP PUBLICATION everything"));
  expect(published).toMatchObject({ table: { advice: expect.stringMatching(/subscriber.*SET LOGGED/) } });
});

test("prints a row level security policy that makes locks work, and shows them to no other role", async () => {
  await using locks = createLocks(await createTable("secured"));
  await locks.acquire("job");
  await pool.query(`ALTER TABLE secured.locks ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
    CREATE USER anon; GRANT USAGE ON SCHEMA secured TO guest, anon; GRANT ALL ON secured.locks TO guest, anon`);
  const refused = { code: 1, table: { found: has("row level") }, locks: fail };
  const before = await diagnose("secured", asGuest());
  expect(before).toMatchObject(refused);

  await pool.query(`${(before.table as Finding).advice}`.replace(/^.*run /i, ""));
  expect(await diagnose("secured", asGuest())).toMatchObject({ code: 0, table: ok, locks: ok });
  expect(await diagnose("secured", server.url.replace("postgres@", "anon@"))).toMatchObject(refused);

  await pool.query("CREATE USER member IN ROLE guest");
  expect(await diagnose("secured", server.url.replace("postgres@", "member@"))).toMatchObject({ table: ok });

  await pool.query("CREATE POLICY narrow ON secured.locks AS RESTRICTIVE USING (key <> 'lock:job')");
  expect(await diagnose("secured", asGuest())).toMatchObject({ table: warn });
});

test("tries its locks for a role that may not read pg_roles", async () => {
  await createTable("hidden");
  await pool.query(`GRANT USAGE ON SCHEMA hidden TO guest; GRANT ALL ON hidden.locks TO guest;
    REVOKE SELECT ON pg_catalog.pg_roles FROM PUBLIC`);

  const found = await diagnose("hidden", asGuest()).finally(() => pool.query("GRANT SELECT ON pg_roles TO PUBLIC"));

  expect(found).toMatchObject({ code: 0, locks: ok });
});

test("advises no change to a table of the application", async () => {
  await pool.query("CREATE UNLOGGED TABLE public.locks (key text); ALTER TABLE public.locks ENABLE ROW LEVEL SECURITY");

  const found = await diagnose("public", asGuest());

  expect(found).toMatchObject({ code: 1, locks: { ...fail, advice: has('"table"') } });
  expect(JSON.stringify(found)).not.toMatch(/GRANT|POLICY|ALTER/);
});

test("names the sessions that block locks: a guarded transaction, and one that locked the table", async () => {
  const store = await createTable("blocked");
  await using locks = createLocks(store, { ttl: "5m" });
  await store.transaction(pool, await locks.acquire("job"), async (tx) => {
    const found = has(`pid ${(await tx.query("SELECT pg_backend_pid() AS pid")).rows[0].pid}`);
    expect(await diagnose("blocked")).toMatchObject({ code: 0, transactions: { found } });
    await tx.query("LOCK blocked.locks IN SHARE MODE");
    expect(await diagnose("blocked")).toMatchObject({ code: 1, table: { ...fail, found } });
  });
});

test("reads the settings of its own connection", async () => {
  const options = "-c default_transaction_read_only=on -c default_transaction_isolation=serializable";
  const url = `${server.url}?options=${encodeURIComponent(options)}`;
  expect(await diagnose("none", url)).toMatchObject({ code: 1, primary: fail, isolation: note });
});

test("exits with 3 if the database rejects the login or drops the connection", async () => {
  const unknown = server.url.replace("postgres@", "unknown:s3cr3t@");
  expect(await diagnose("none", unknown)).toMatchObject({ code: 3, reachable: { advice: has("username") } });
  const way = await startProxyTo(server.url, (bytes) => bytes.includes("pg_class") && way.cut());
  const dropped = await diagnose("none", server.url.replace(`${server.port}`, `${way.port}`));
  expect(dropped).toMatchObject({ code: 3, version: ok, reachable: fail });
});

const standbysNamed = (...names: string[]) => names.map((name) => ({ name, is_physical: true }));

test.each<[Partial<ServerState>, string, string]>([
  [{ version: "13.9" }, "version", "warn"],
  [{ is_standby: true }, "primary", "fail"],
  [{ receivers: standbysNamed("a") }, "replicas", "warn"],
  [{ is_synchronous: true, standby_names: "a" }, "replicas", "fail"],
  [{ connections: 95 }, "connections", "warn"],
])("a server with %o gets one finding about %s", (state, check, status) => {
  const healthy = {
    version: "14.1",
    fsync: true,
    receivers: [],
    standby_names: "",
    connections: 5,
    max_connections: 100,
    guarded_pids: null,
  };
  const findings = judgeServer({ ...healthy, ...state } as ServerState);
  expect(findings.filter((finding) => finding.status !== "ok")).toMatchObject([{ check, status }]);
});

test.each([
  ["a", ["a"], "ok"],
  ["Standby1", ["standby1"], "ok"],
  ["FIRST 2 (a, b)", ["a", "b"], "ok"],
  ['"zone 2 (east), a"', ["zone 2 (east), a"], "ok"],
  ["other", ["a"], "fail"],
  ["standby10", ["standby1"], "fail"],
  ["ANY 1 (a)", ["any"], "fail"],
  ["ANY 2 (a, b)", ["a"], "fail"],
  ["ANY 1 (a, b)", ["a", "b"], "warn"],
  ["ANY 1 (a, b)", ["a"], "warn"],
  ["node2, node3", ["node2", "node3"], "warn"],
  ["*", ["a", "b"], "warn"],
])("with the synchronous standbys %j, and %j connected, the status is %s", (standby_names, connected, status) => {
  const state = { is_synchronous: true, standby_names, receivers: standbysNamed(...connected), guarded_pids: null };

  expect(judgeServer(state as ServerState)).toContainEqual(expect.objectContaining({ check: "replicas", status }));
});

test("reads any quoted standby names", async () => {
  const name = fc.string({ unit: fc.constantFrom(...'ab1 ,()"*') });
  const setting = fc.record({
    method: fc.constantFrom("", "ANY ", "first "),
    required: fc.integer({ min: 1, max: 20 }),
    names: fc.array(name, { minLength: 1 }),
  });

  await fuzz(1000, setting, async ({ method, required, names }) => {
    const list = names.map((each) => `"${each.replaceAll('"', '""')}"`).join(", ");

    expect(parseStandbyNames(list)).toEqual({ required: 1, names });
    expect(parseStandbyNames(`${method}${required}(${list})`)).toEqual({ required, names });
  });
});

test("counts no reserved connections, and expects no standby without WAL senders", async () => {
  const settings = ["max_connections=20", "superuser_reserved_connections=19"];
  const small = await startPostgres(...settings, "max_wal_senders=0", "synchronous_standby_names=absent");
  onTestFinished(small.stop);

  const connections = { ...warn, found: has("ordinary roles is 1,") };
  expect(await diagnose("small", small.url)).toMatchObject({ code: 0, replicas: ok, connections });
});
