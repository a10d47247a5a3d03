import { createLocks } from "holdfast";
import { database } from "holdfast/database";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { readDatabaseServer } from "../../../cli/connect/database-address.ts";
import { redactForeignText, type Server } from "../../../cli/connect/servers.ts";
import { judgeServer, type Variables } from "../../../cli/doctor/mysql-server.ts";
import { redactUrls } from "../../../cli/output.ts";
import { createPool } from "../../support/drivers/mysql.ts";
import { type MysqlServer, startMysql } from "../../support/servers/mysql.ts";
import { SECRET } from "../project.ts";
import { expectMutualExclusion, expectScheduledRunOnce } from "../scenarios.ts";
import { startsProcesses } from "../support.ts";
import { diagnose, onMysql } from "./mysql.ts";

startsProcesses();

let server: MysqlServer;
let pool: ReturnType<typeof createPool>;

beforeAll(async () => {
  server = await startMysql();
  pool = createPool(server.url);
}, 300_000);

afterAll(async () => {
  await pool?.end();
  await server?.stop();
});

test("run and an application exclude each other", async () => {
  await using locks = createLocks(database(pool));
  // With this option, the driver would print the login.
  await expectMutualExclusion(onMysql, `${server.url}?debug=true`, locks);
});

test("run --cron runs a job on one of three machines, once the server is reachable", async () => {
  await using locks = createLocks(database(pool));
  await expectScheduledRunOnce(onMysql, server.url, locks);
});

test("doctor tries every feature of a healthy server, and deletes only its own rows", async () => {
  await using locks = createLocks(database(pool, { table: "healthy" }), { prefix: "100%:" });
  await locks.acquire("job");
  const checks = ["clock", "primary", "persistence", "table", "locks", "line", "semaphores", "listing"];
  const found = await diagnose(server.url, "--table", "healthy", "--prefix", "100%:");
  expect(found).toMatchObject({ code: 0, database: `mysql://${server.host}:${server.port}/test` });
  for (const check of checks) expect(found[check], check).toMatchObject({ status: "ok" });
  expect(found).not.toHaveProperty("autocommit");
  expect(await server.admin("SELECT 1 FROM healthy")).toHaveLength(1);
});

test("doctor neither changes a table of the application, nor advises a change", async () => {
  await server.admin("CREATE TABLE players (id int PRIMARY KEY) ENGINE = MyISAM SELECT 0 AS id");

  const found = await diagnose(server.url, "--table", "players");

  expect(await server.admin("SELECT 1 FROM players")).toHaveLength(1);
  expect(found).toMatchObject({ code: 1, locks: { status: "fail" } });
  expect(JSON.stringify(found)).not.toContain("ALTER");
});

test.for([
  { privileges: "SELECT", status: "fail", code: 1 },
  { privileges: "SELECT, INSERT", status: "fail", code: 1 },
  { privileges: "SELECT, UPDATE", status: "fail", code: 1 },
  { privileges: "SELECT, INSERT, UPDATE", status: "warn", code: 0 },
])("doctor says $status for a user with only $privileges", async ({ privileges, status, code }) => {
  const user = `may_${privileges.replace(/\W/g, "")}`;
  const account = `${user}@'${server.host}'`;
  await server.admin(`${database(pool, { table: "granted" }).schema}
    CREATE USER ${account} IDENTIFIED BY '${SECRET}'; GRANT ${privileges} ON test.* TO ${account}`);

  const found = await diagnose(server.url.replace("root", `${user}:${SECRET}`), "--table", "granted");

  expect(found).toMatchObject({ code, permissions: { status } });
});

test("the CLI turns autocommit on for its own connections only, and doctor warns of the default", async () => {
  await server.admin("SET GLOBAL autocommit = 0");
  onTestFinished(async () => void (await server.admin("SET GLOBAL autocommit = 1")));
  const lock = () => onMysql(server.url, ["lock", "job", "5m", "--wait", "0", "--table", "manual"]).finished;

  expect((await lock()).code).toBe(0);
  expect((await lock()).code).toBe(1);

  const found = await diagnose(server.url, "--table", "manual");
  expect(found).toMatchObject({ code: 0, autocommit: { status: "warn" }, locks: { status: "ok" } });
});

test("the label of a URL has no credentials, and messages that quote the URL lose them", () => {
  const read = (url: string) => readDatabaseServer({ redis: [], database: [url] }, {}) as Server;
  const query = `?password2=${SECRET}&passwordSha1=${SECRET}&ssl={"passphrase":"a ${SECRET}"}`;
  const url = `mysql://me:p@${SECRET}@host:1/app${query}`;
  expect(read(url)).toMatchObject({ kind: "mysql", url, label: "mysql://host:1/app" });
  expect(redactForeignText(url, [read(url)]) + redactUrls(url)).not.toContain(SECRET);
  for (const password of ["12/x", "12#x", "12?x", "12?a=b"])
    expect(() => read(`mysql://me:${password}@host/app`)).toThrow("%40");
});

test.each<[Variables, string, string]>([
  [{ innodb_flush_log_at_trx_commit: "0" }, "persistence", "warn"],
  [{ innodb_flush_log_at_trx_commit: "2" }, "persistence", "warn"],
  [{ innodb_flush_log_at_trx_commit: "1", log_bin: "ON", sync_binlog: "0" }, "persistence", "warn"],
  [{ innodb_flush_log_at_trx_commit: "1", log_bin: "OFF", sync_binlog: "0" }, "persistence", "ok"],
  [{}, "persistence", "note"],
  [{ log_bin: "ON" }, "replicas", "note"],
  [{ wsrep_on: "ON" }, "cluster", "note"],
  [{ read_only: "ON" }, "primary", "fail"],
  [{ read_only: "OFF", innodb_read_only: "ON" }, "primary", "fail"],
])("with %j, doctor's %s check says %s", (variables, check, status) => {
  expect(judgeServer(variables)).toContainEqual(expect.objectContaining({ check, status }));
});

test.each([
  { version: "8.4.3", log_bin: "ON", binlog_format: "STATEMENT", warns: true },
  { version: "8.4.3", log_bin: "ON", binlog_format: "MIXED", warns: false },
  { version: "8.4.3", log_bin: "OFF", binlog_format: "STATEMENT", warns: false },
  { version: "11.8.3-MariaDB", log_bin: "ON", binlog_format: "STATEMENT", warns: false },
])("on $version with log_bin $log_bin and $binlog_format, doctor warns: $warns", ({ warns, ...variables }) => {
  expect(judgeServer(variables).some(({ status }) => status === "warn")).toBe(warns);
});
