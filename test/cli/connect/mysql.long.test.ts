import { existsSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { type MysqlServer, startMysql } from "../../support/servers/mysql.ts";
import { expectFailure, SECRET, startInProject } from "../project.ts";
import { expectLockManaged, expectOutageHandled } from "../scenarios.ts";
import { runInSharedProcess, startsProcesses } from "../support.ts";
import { diagnose, onMysql } from "./mysql.ts";

startsProcesses();

const has = (text: string) => expect.stringContaining(text);
const [ok, note, warn, fail] = ["ok", "note", "warn", "fail"].map((status) => ({ status }));

test("usage errors say what to do, without the password", async () => {
  const url = `mysql://me:${SECRET}@db.invalid`;
  const status = (url: string, ...args: string[]) => onMysql(url, ["status", ...args]).finished;
  expectFailure(await startInProject(undefined, ["status", "--database", url], {}).finished, 2, "npm install mysql2");
  expectFailure(await runInSharedProcess(["status", "--redis", url]), 2, "is a MySQL URL. Pass it to --database");
  expectFailure(await status(url), 2, "names no database");
  expectFailure(await status(`${url}/app?ssl=true`), 2, "DATABASE_URL asks for TLS");
  expectFailure(await status(`${url}:1,b:2/app`), 2, "the driver rejected the URL in DATABASE_URL");
  expectFailure(await status(`${url}/app`, "--table", "$"), 2, "invalid --table");
});

test("the ssl parameter enables TLS, and can check the hostname", { timeout: 300_000 }, async () => {
  // MySQL creates a CA, and a certificate that names no host.
  const server = await startMysql("MySQL");
  onTestFinished(() => server.stop());
  const [{ data }] = (await server.admin("SELECT @@datadir AS data")) as [{ data: string }];
  await server.admin("SET GLOBAL require_secure_transport = ON");
  const status = (query: string) =>
    onMysql(server.url + query, ["status"], { NODE_EXTRA_CA_CERTS: `${data}ca.pem` }).finished;
  expectFailure(await status(""), 3, "To connect with TLS");
  expect(await status("?ssl={}")).toMatchObject({ code: 0 });
  expectFailure(await status('?ssl={"verifyIdentity":true}'), 3, "does not match");
});

test("doctor fails on a server with innodb_read_only", { timeout: 300_000 }, async () => {
  const server = await startMysql();
  onTestFinished(() => server.stop());

  // A read-only InnoDB cannot recover from a crash.
  const [row] = await server.admin("SELECT @@pid_file AS file");
  await server.admin("SHUTDOWN");
  await expect
    .poll(() => existsSync(`${row?.file}`), { message: "the server did not shut down", timeout: 100_000 })
    .toBeFalsy();
  await server.crash();
  await server.start("--innodb-read-only=1");

  expect(await diagnose(server.url)).toMatchObject({ code: 1, primary: { ...fail, found: has("innodb_read_only") } });
});

describe.each(["MariaDB", "MySQL"] as const)("on %s", (flavor) => {
  let server: MysqlServer;
  // Without TLS, the driver needs this option to send a password to MySQL.
  const as = (user: string, password = SECRET) =>
    `${server.url.replace("root", `${user}:${password}`)}?allowPublicKeyRetrieval=true`;

  beforeAll(async () => {
    server = await startMysql(flavor, "--log-bin=binlog", "--sync-binlog=1");
    const users = { app: "ALL", keeper: "SELECT, INSERT, UPDATE", writer: "INSERT", secure: "ALL" };
    for (const [user, privileges] of Object.entries(users)) {
      const account = `${user}@'${server.host}'`;
      const tls = user === "secure" ? "REQUIRE SSL" : "";
      await server.admin(`CREATE USER ${account} IDENTIFIED BY '${SECRET}' ${tls};
        GRANT ${privileges} ON test.* TO ${account}`);
    }
  }, 300_000);

  afterAll(() => server?.stop());

  const tables = (name: string) => server.admin(`SHOW TABLES LIKE '${name}'`);

  test("status, reset and doctor create no table, and every command uses --table", async () => {
    const url = `${as("app")}&rowsAsArray=true&charset=latin1`;
    const cli = (...args: string[]) => onMysql(url, ["--table", "other", ...args]).finished;
    expect(await cli("status")).toMatchObject({ code: 0, stdout: has("in other on mysql://") });
    expect(await cli("reset", "job", "--yes")).toMatchObject({
      code: 0,
      stderr: expect.not.stringContaining("SELECT"),
    });
    const found = await diagnose(url, "--table", "other");
    expect(found).toMatchObject({ code: 0, version: { found: has(flavor) }, table: note, locks: note });
    expect(await tables("other")).toEqual([]);

    const token = (await cli("lock", "job", "1m", "--owner", "me")).stdout.trim();
    await expectLockManaged(cli, token);
    expect(await diagnose(as("app").replace("/test", ""), "--table", "test.other")).toMatchObject({ table: ok });
    expect(await tables("holdfast_locks")).toEqual([]);
  });

  test("errors name the cause, without the password", async () => {
    const status = (url: string, ...args: string[]) => onMysql(url, ["status", ...args]).finished;
    expectFailure(await status(as("app", `${SECRET}!`)), 3, /rejected the login: .*password/);
    expectFailure(
      await status(as("app").replace("/test", "/typo")),
      3,
      /denied access to the database: .*database name/,
    );
    expectFailure(await status(as("secure")), 3, /add \?ssl=\{\}/);
    const withoutKey = as("app", `${SECRET}!`).replace(/\?.*/, "");
    expectFailure(await status(withoutKey), 3, /rejected the login: .*add \?ssl=\{\}/);
    // The server has no certificate, or one that it signed itself.
    expectFailure(await status(`${as("app")}&ssl={}`), 3, "Check ssl");
  });

  test("a locked account and an expired password are reported as rejected logins", async () => {
    const status = async (user: string, clause: string) => {
      const account = `${user}@'${server.host}'`;
      await server.admin(
        `CREATE USER ${account} IDENTIFIED BY '${SECRET}' ${clause}; GRANT ALL ON test.* TO ${account}`,
      );
      return onMysql(as(user), ["status"]).finished;
    };
    expectFailure(await status("locked", "ACCOUNT LOCK"), 3, /rejected the login: .*Unlock the account/);
    expectFailure(await status("expired", "PASSWORD EXPIRE"), 3, /rejected the login: .*Change this user's password/);
  });

  test("run terminates COMMAND when the server stops responding", () => expectOutageHandled(onMysql, as("app")));

  test("doctor reports another engine, missing privileges and a table that is not a lock table", async () => {
    await onMysql(as("app"), ["lock", "job", "--table", "altered"]).finished;
    await server.admin("ALTER TABLE altered ENGINE = MyISAM; CREATE TABLE accounts (number int)");
    expect(await diagnose(as("keeper"), "--table", "altered")).toMatchObject({
      code: 0,
      table: warn,
      permissions: warn,
      locks: note,
    });
    expect(await diagnose(as("writer"), "--table", "altered")).toMatchObject({ code: 1, permissions: fail });
    expect(await diagnose(as("app"), "--table", "accounts")).toMatchObject({ code: 1, locks: fail });
  });

  test("doctor reads the server's settings", async () => {
    expect(await diagnose(as("app"))).toMatchObject({ code: 0, persistence: ok, replicas: note });
    await server.admin("SET GLOBAL binlog_format = STATEMENT");
    expect("binary log" in (await diagnose(as("app")))).toBe(flavor === "MySQL");
    await server.admin("SET GLOBAL sync_binlog = 0");
    expect(await diagnose(as("app"))).toMatchObject({ code: 0, persistence: { ...warn, found: has("sync_binlog") } });
    await server.admin("SET GLOBAL innodb_flush_log_at_trx_commit = 0, GLOBAL read_only = 1, GLOBAL autocommit = 0");
    const persistence = { ...warn, found: has("innodb_flush_log_at_trx_commit") };
    expect(await diagnose(as("app"))).toMatchObject({ code: 1, persistence, primary: fail, autocommit: warn });
  });
});
