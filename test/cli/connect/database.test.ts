import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { TLSSocket } from "node:tls";
import { createLocks } from "holdfast";
import { database } from "holdfast/database";
import { Pool } from "pg";
import postgres from "postgres";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { readDatabaseServer } from "../../../cli/connect/database-address.ts";
import { followSwitchovers } from "../../../cli/connect/postgres.ts";
import { readRedisServers } from "../../../cli/connect/redis-address.ts";
import { type PostgresServer, startPostgres } from "../../support/servers/postgres.ts";
import { hangCommits } from "../../support/servers/postgres-stall.ts";
import { until } from "../../support/until.ts";
import { selfSigned } from "../certificate.ts";
import { expectFailure, SECRET, startInProject } from "../project.ts";
import { expectScheduledRunOnce } from "../scenarios.ts";
import {
  COMMAND,
  closedLater,
  fresh,
  freshFile,
  launch,
  runInSharedProcess,
  startProxyTo,
  startsProcesses,
} from "../support.ts";

startsProcesses();

const THERE = ["--database", "DATABASE_URL"];

let server: PostgresServer;
let pool: Pool;

beforeAll(async () => {
  server = await startPostgres();
  pool = new Pool({ connectionString: server.url });
}, 300_000);

afterAll(async () => {
  await pool?.end();
  await server?.stop();
});

function address({ user = "postgres", host = `${server.host}:${server.port}`, name = "postgres" } = {}): string {
  return `postgresql://${user}:${SECRET}@${host}/${name}`;
}

const there = (args: string[], url = address()) => runInSharedProcess([...THERE, ...args], { DATABASE_URL: url });

const inProject = (driver: string | undefined, args: string[], url = address()) =>
  startInProject(driver && `node_modules/${driver}`, [...THERE, ...args], { DATABASE_URL: url });

/** Starts a proxy that accepts PostgreSQL's request for TLS, with a certificate for this hostname. */
async function tlsProxy(hostname: string): Promise<{ url: string; file: string }> {
  const { file, ...credentials } = await selfSigned(`DNS:${hostname}`);
  const proxy = createServer((socket) => {
    socket.on("error", () => {});
    socket.once("data", () => {
      socket.write("S");
      const secure = new TLSSocket(socket, { isServer: true, ...credentials });
      pipeline(secure, connect(server.port, server.host), secure, () => {});
    });
  });
  await once(closedLater(proxy).listen(0, "localhost"), "listening");
  return { url: address({ host: `localhost:${(proxy.address() as AddressInfo).port}` }), file };
}

/** A session keeps the setting that it started with, just as a connection keeps its server. */
async function createReadOnlyRole(): Promise<string> {
  const role = fresh("reader");
  await pool.query(database(pool).schema);
  await pool.query(`CREATE ROLE "${role}" LOGIN SUPERUSER`);
  await pool.query(`ALTER ROLE "${role}" SET default_transaction_read_only = on`);
  return role;
}

describe.each(["pg", "postgres"])("in a project with %s", (driver) => {
  test("run does not start its command while the synchronous standby is down", async () => {
    await pool.query(database(pool).schema);
    await hangCommits(pool);

    const run = inProject(driver, ["run", fresh(), "--timeout", "2s", "--wait", "5s", "--", "echo", "began"]);
    expect(await run.finished).toMatchObject({ code: 3, stdout: "" });
  });

  test("run and an application exclude each other, even after the server drops the connection", async () => {
    const name = fresh();
    await using locks = createLocks(database(pool, { wakeups: false }));
    const lease = await locks.acquire(name);
    const run = inProject(driver, ["run", name, "--wait", "1m", "--", "sh", "-c", "echo began; read _; exit 7"]);
    await run.says("is already held");
    expect(run.out()).toBe("");
    await lease.release();
    await run.says("began");
    const cut = await pool.query(
      "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'holdfast'",
    );
    expect(cut.rowCount).toBeGreaterThan(0);
    await expect(locks.acquire(name, { wait: 0 })).rejects.toMatchObject({ code: "TIMEOUT" });
    expect((await there(["status"])).stdout).toMatch(new RegExp(`${name} +held .*:${run.pid}`));
    run.child.stdin?.end("\n");
    expect(await run.finished).toMatchObject({ code: 7, stdout: "began\n" });
    expect((await locks.query(name)).held).toBe(false);
  });

  test("run terminates COMMAND when the database stops responding", async () => {
    const way = await startProxyTo(server.url);
    const args = ["run", fresh(), "--ttl", "4s", "--timeout", "3s", "--", "sh", "-c", "echo began; read _"];
    const run = inProject(driver, args, address({ host: new URL(way.url).host }));
    await run.says("began");
    way.blackhole(true);
    expectFailure(await run.finished, 114, "not renewed in time, because the database did not respond");
  });

  test("run leaves a read-only connection, like one to a former primary", async () => {
    const [name, user] = [fresh(), await createReadOnlyRole()];
    const run = inProject(driver, ["run", name, "--wait", "10s", "--", "echo", "began"], address({ user }));
    await run.says("read-only transaction");

    await pool.query(`ALTER ROLE "${user}" RESET default_transaction_read_only`);

    expect(await run.finished).toMatchObject({ code: 0, stdout: "began\n" });
  });

  test("sslrootcert=system verifies the certificate and its hostname, whatever sslmode says", async () => {
    const [right, wrong] = [await tlsProxy("localhost"), await tlsProxy("other.invalid")];
    const status = (DATABASE_URL: string, NODE_EXTRA_CA_CERTS = "") =>
      startInProject(`node_modules/${driver}`, [...THERE, "status"], { DATABASE_URL, NODE_EXTRA_CA_CERTS }).finished;

    expect(await status(`${right.url}?sslrootcert=system`, right.file)).toMatchObject({ code: 0, stderr: "" });
    expectFailure(await status(`${right.url}?sslrootcert=system&sslmode=require`), 3, /self.signed/);
    expectFailure(await status(`${wrong.url}?sslmode=disable&sslrootcert=system`, wrong.file), 3, "does not match");
  });

  test("an unknown user is reported as an authentication failure", async () => {
    const refused = await inProject(driver, ["status"], address({ user: "unknown" })).finished;
    expectFailure(refused, 3, /\(from DATABASE_URL\) rejected the login: .* Check the user/);
  });
});

test("on postgres.js, status lists many locks over a few read-only connections", async () => {
  const prefix = `${fresh()}:`;
  await using locks = createLocks(database(pool, { wakeups: false }), { prefix });
  for (let index = 0; index < 100; index++) await locks.acquire(`job-${index}`);
  const proxy = await startProxyTo(server.url);
  const url = address({ user: await createReadOnlyRole(), host: new URL(proxy.url).host });

  const { code, stdout } = await inProject("postgres", ["status", "--prefix", prefix], url).finished;

  expect(code).toBe(0);
  expect(stdout.match(/job-\d+/g)).toHaveLength(100);
  expect(proxy.accepted).toBeLessThanOrEqual(6);
});

test("on postgres.js 3, the CLI does not fetch types, because closing the pool meanwhile would crash it", async () => {
  let traffic = "";
  const proxy = await startProxyTo(server.url, (bytes) => (traffic += bytes));
  const driver = "test/adapters/database/node_modules/postgres3";
  const env = { DATABASE_URL: address({ host: new URL(proxy.url).host }) };

  const status = await startInProject(driver, [...THERE, "status"], env).finished;

  expect(status.code).toBe(0);
  expect(traffic).toContain("SELECT");
  expect(traffic).not.toContain("typarray");
});

describe("a postgres.js pool that has had a read-only error", () => {
  const WRITE = "CREATE TABLE rejected ()";

  async function openReadOnlyPool(host?: string) {
    const url = address({ user: await createReadOnlyRole(), host });
    const createPool = vi.fn(() => {
      const sql = postgres(url, { max: 2 });
      return { client: sql, query: (text: string) => sql.unsafe(text), end: () => sql.end({ timeout: 0 }) };
    });
    const readOnly = followSwitchovers(createPool);
    onTestFinished(() => readOnly.end());

    return { readOnly, createPool };
  }

  test("is not replaced while a statement is in flight", async () => {
    const { readOnly } = await openReadOnlyPool();
    const slow = readOnly.query("SELECT pg_sleep(1)");
    await expect(readOnly.query(WRITE)).rejects.toMatchObject({ code: "25006" });

    await readOnly.query("SELECT 1");

    expect(await slow).toHaveLength(1);
  });

  test("listens through its replacement, and stops when it ends", async () => {
    const { readOnly } = await openReadOnlyPool();
    await expect(readOnly.query(WRITE)).rejects.toMatchObject({ code: "25006" });
    await readOnly.query("SELECT 1");
    const onMessage = vi.fn();

    await (readOnly.client as postgres.Sql).listen("replaced", onMessage);
    await pool.query("NOTIFY replaced");
    await until(async () => onMessage.mock.calls.length > 0, "the notification did not arrive");
    await readOnly.end();

    const listeners = `SELECT FROM pg_stat_activity WHERE query = 'listen "replaced"'`;
    await until(async () => (await pool.query(listeners)).rowCount === 0, "the listener stayed connected");
  });

  test("is not replaced if it has several hosts, because its standby may be about to be promoted", async () => {
    const host = `${server.host}:${server.port}`;
    const { readOnly, createPool } = await openReadOnlyPool(`${host},${host}`);
    await expect(readOnly.query(WRITE)).rejects.toMatchObject({ code: "25006" });

    await readOnly.query("SELECT 1");

    expect(createPool).toHaveBeenCalledOnce();
  });

  test("is not replaced after it has ended", async () => {
    const { readOnly, createPool } = await openReadOnlyPool();
    await expect(readOnly.query(WRITE)).rejects.toMatchObject({ code: "25006" });

    await readOnly.end();

    await expect(readOnly.query("SELECT 1")).rejects.toMatchObject({ code: "CONNECTION_ENDED" });
    expect(createPool).toHaveBeenCalledOnce();
  });
});

test("the CLI bundles no driver and says which one to install", async () => {
  expectFailure(await inProject(undefined, ["status"]).finished, 2, "npm install pg");
  expect(readFileSync(join(COMMAND, "../THIRD-PARTY.txt"), "utf8")).not.toMatch(/^(pg|postgres|mysql2|mongodb)\b/m);
});

test("the CLI falls back to the driver next to it, unless the project has a broken one", async () => {
  const folder = freshFile();
  mkdirSync(join(folder, "node_modules"), { recursive: true });
  const status = () => launch([process.execPath, COMMAND, "status", "--database", server.url], {}, "", folder).finished;
  expect(await status()).toMatchObject({ code: 0, stderr: "" });
  writeFileSync(join(folder, "node_modules/pg.js"), 'require("./missing");');
  expectFailure(await status(), 2, 'could not load the "pg" package');
});

test("status and reset create no table, and lock, extend, unlock and reset use --table", async () => {
  const other = (...args: string[]) => there(["--table", "other.locks", ...args]);
  const none = `No locks are held under the prefix "lock:" in other.locks on postgresql://${server.host}:${server.port}/postgres (from DATABASE_URL).\n`;
  expect(await other("status")).toMatchObject({ code: 0, stdout: none, stderr: "" });
  expect(await other("status", "a")).toMatchObject({ code: 1, stderr: "" });
  expect(await other("reset", "a", "--yes")).toMatchObject({ code: 0 });
  expect((await pool.query("SELECT to_regnamespace('other') AS made")).rows).toEqual([{ made: null }]);

  await using locks = createLocks(database(pool, { table: "other.locks" }));
  const key = (await other("lock", "a")).stdout.trim();
  expect(await other("extend", "a", key, "10m")).toMatchObject({ code: 0 });
  expect((await locks.query("a")).remaining).toBeGreaterThan(30_000);
  expect(await there(["status", "a"])).toMatchObject({ code: 1 });
  expect(await other("unlock", "a", key)).toMatchObject({ code: 0 });
  for (const code of [0, 0, 1]) expect(await other("lock", "a", "--limit", "2", "--wait", "0")).toMatchObject({ code });
  expect(await other("reset", "--all", "--yes")).toMatchObject({ code: 0 });
  expect((await locks.query("a")).held).toBe(false);
});

test("reset says that it is waiting for a guarded transaction, and succeeds after the commit", async () => {
  const store = database(pool);
  await using locks = createLocks(store, { ttl: "5m" });
  const name = fresh();
  const reset = await store.transaction(pool, await locks.acquire(name), async () => {
    const running = inProject("pg", ["reset", name, "--yes"]);
    await running.says("guarded transaction");
    return running;
  });
  expect(await reset.finished).toMatchObject({ code: 0, stderr: expect.stringContaining("force-released") });
});

test.each(["held", "released"])("reset prints SQL that ends only the transaction of the %s lock", async (state) => {
  const store = database(pool);
  await using locks = createLocks(store, { ttl: "5m" });
  const name = `${fresh()} 100% it's \\ é🔒`;
  const lease = await locks.acquire(name);
  await store.transaction(pool, await locks.acquire(fresh()), async () => {
    let reset: ReturnType<typeof inProject> | undefined;
    let terminated: unknown;
    const stuck = store.transaction(pool, lease, async (tx) => {
      if (state === "released") await lease.release();
      reset = inProject("pg", ["reset", name, "--yes"]);
      let printed = "";
      reset.child.stderr?.on("data", (text) => {
        printed += text;
      });
      await reset.says(", 0);");
      terminated = (await pool.query(/SELECT[^;]+/.exec(printed)?.[0] ?? "")).rowCount;
      await tx.query("SELECT pg_sleep(60)");
    });
    await expect(stuck).rejects.toThrow();
    expect(terminated).toBe(1);
    expect(await reset?.finished).toMatchObject({ code: 0 });
    expect(await locks.acquire(name)).toMatchObject({ name });
  });
});

test("errors and timeouts come with PostgreSQL-specific advice", async () => {
  expectFailure(await there(["status"], address({ name: "none" })), 3, "denied access to the database");
  expectFailure(await there(["status"], `${address()}?sslmode=verify-full`), 3, "Check sslmode");
  await pool.query("CREATE USER guest");
  expectFailure(await there(["lock", "a", "--table", "new.locks"], address({ user: "guest" })), 3, "\nCREATE TABLE");
  const way = await startProxyTo(server.url);
  way.blackhole(true);
  const silent = await there(["status", "--timeout", "100"], address({ host: new URL(way.url).host }));
  expectFailure(silent, 3, /is unreachable: .*\(--database\)/);
});

test("usage errors say how to fix the command line", async () => {
  const url = address();
  for (const [text, ...args] of [
    ["in the table", "reset", "--all", "--prefix", "", "--database", url],
    ['invalid --table "locks": expected "schema.table"', "status", "--database", url, "--table", "locks"],
    ["--table requires --database", "status", "--table", "a.b", "--redis", url],
    ["Pass it to --database", "status", "--redis", url],
    ["cannot be used together", "status", "--redis", url, "--database", url],
    ["once", "status", "--database", url, "--database", url],
    ["HOLDFAST_UNSET is empty", "status", "--database", "HOLDFAST_UNSET"],
    ["--database is empty", "status", "--database", ""],
    ["Remove the quotes", "status", "--database", `"${url}"`],
    ["For SQLite", "status", "--database", "file:locks.db"],
    ["unknown option", "status", `--databse=${url}?password=${SECRET}`],
  ] as const) {
    expectFailure(await runInSharedProcess(args, { REDIS_URL: "none" }), 2, text);
  }
});

test("the label of a URL contains no part of the password", () => {
  const label = (url: string) => readDatabaseServer({ redis: [], database: [url] }, {})?.label;
  expect(label("postgres://me:p@ss@a:1,[::1]:2/db?password=x@y")).toBe("postgres://a:1,[::1]:2/db");
  expect(label("postgres://me:pass@/db?host=/run/postgresql")).toBe("postgres:///db");
  for (const password of ["12/x", "12#x", "12?x", "a?b=c"])
    expect(() => label(`postgres://me:${password}@host/db`)).toThrow("%2F");
});

test("DATABASE_URL alone does not select PostgreSQL, but the error mentions --database", () => {
  const env = { DATABASE_URL: address() };
  expect(readDatabaseServer({ redis: [] }, env)).toBeUndefined();
  expect(() => readRedisServers([], env)).toThrow("--database DATABASE_URL");
});

test.for(["pg", "postgres"])(
  "run --cron runs a job on one of three machines with %s, once the server is reachable",
  async (driver) => {
    await using locks = createLocks(database(pool));
    await expectScheduledRunOnce((url, args) => inProject(driver, args, url), address(), locks);
  },
);

test("LOCK_PREFIX does not concern a database", async () => {
  const env = { DATABASE_URL: address(), LOCK_PREFIX: "lock-staging:" };

  expect(await runInSharedProcess([...THERE, "lock", fresh()], env)).toMatchObject({
    code: 0,
  });
});
