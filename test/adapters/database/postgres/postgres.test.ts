import { setImmediate } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { inspect } from "node:util";
import knex from "knex";
import { Client, Pool } from "pg";
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { type DatabaseOptions, database } from "../../../../adapters/database.ts";
import { conformance } from "../../../../src/conformance/index.ts";
import {
  createLocks,
  type Lease,
  type Locks,
  type LocksOptions,
  type Transport,
  type Wakeups,
} from "../../../../src/index.ts";
import { singleFlight } from "../../../../src/single-flight.ts";
import { Clients, type Kind, POSTGRES } from "../../../support/drivers/sql-clients.ts";
import { startTcpProxy } from "../../../support/network/tcp-proxy.ts";
import { expectBackendError } from "../../../support/outcome.ts";
import { tryCommand } from "../../../support/processes/command.ts";
import { imitateCitus } from "../../../support/servers/citus.ts";
import { acceptsConnections, type PostgresServer, startPostgres } from "../../../support/servers/postgres.ts";
import { until } from "../../../support/until.ts";
import { testDatabaseConformance } from "../support/conformance.ts";
import { takeTurns } from "../support/crowd.ts";
import { neonOver } from "./support/neon.ts";

const SET = { nx: true, px: 600_000 } as const;

let server: PostgresServer;
let admin: Pool;
beforeAll(async () => {
  server = await startPostgres();
  admin = new Pool({ connectionString: server.url }).on("error", () => {});
});
afterAll(async () => {
  await admin?.end();
  await server?.stop();
});

const clients = new Clients();
const allLocks: Locks[] = [];
afterEach(async () => {
  await Promise.allSettled(allLocks.splice(0).map((locks) => locks.close()));
  await clients.close();
});

const column = async (text: string) => (await admin.query({ text, rowMode: "array" })).rows.flat();
const storeOver = (kind: Kind, url: string, options?: DatabaseOptions) => database(clients.open(kind, url), options);

function locksOver(store: Transport, options?: LocksOptions): Locks {
  const locks = createLocks(store, { wait: "1m", ...options });
  allLocks.push(locks);
  return locks;
}

let users = 0;

/** Creates a user, and returns a table name in a schema that is named after the user and does not exist yet. */
async function newUser(privileges = "SUPERUSER", setting?: string) {
  const user = `user${users++}`;
  await admin.query(`CREATE USER ${user} ${privileges}; ${setting ? `ALTER USER ${user} SET ${setting}` : ""}`);
  return { user, url: server.url.replace("postgres@", `${user}:sesame@`), table: `${user}.locks` };
}

const sqlIn = ({ message }: Error) => message.split("\n\n")[1] ?? "";

testDatabaseConformance("pg", () => server.url);
testDatabaseConformance("postgres.js", () => server.url, { suite: conformance });

describe.each(POSTGRES)("the table, over %s", (kind) => {
  test.each(["read committed", "serializable"])("can be created by concurrent clients: %s", async (level) => {
    const { url, table } = await newUser("SUPERUSER", `default_transaction_isolation = '${level}'`);
    const stores = Array.from({ length: 5 }, () => storeOver(kind, url, { table, wakeups: false }));
    await Promise.all(stores.map((store) => locksOver(store).query("connect")));
    // Call the adapter directly, because the library's retries would hide an error.
    for (const key of "abc") {
      const replies = await Promise.all(stores.map((store) => store.set(key, "x", SET)));
      expect(replies.filter(Boolean)).toEqual(["OK"]);
    }
    const fences = await Promise.all(stores.map((store) => locksOver(store).request("d", ({ fence }) => fence)));
    expect(new Set(fences).size).toBe(stores.length);
  });

  test("users with different search paths exclude each other", async () => {
    const { user, url } = await newUser("SUPERUSER", 'search_path = "$user"');
    await admin.query(`CREATE SCHEMA ${user}`);
    await locksOver(storeOver(kind, url)).acquire(user);
    expect(await locksOver(storeOver(kind, server.url)).tryAcquire(user)).toBeNull();
    expect(await column(`SELECT key FROM holdfast.locks WHERE key LIKE '%${user}'`)).toHaveLength(1);
  });

  test("is not created by query or list, but by an acquire, even after it was dropped", async () => {
    const { user, url, table } = await newUser();
    const locks = locksOver(storeOver(kind, url, { table }));
    expect((await locks.query("a")).held).toBe(false);
    for await (const { name } of locks.list()) expect.unreachable(name);
    expect(await column(`SELECT to_regnamespace('${user}')`)).toEqual([null]);
    const first = await locks.request("a", ({ fence }) => fence);
    await admin.query(`DROP SCHEMA ${user} CASCADE`);
    expect(await locks.request("a", ({ fence }) => fence)).toBeGreaterThan(first);
  });

  test("a user without permissions gets SQL and advice that fix the problem", async () => {
    const { user, url, table } = await newUser("");
    const locks = locksOver(storeOver(kind, url, { table }));
    await admin.query(
      sqlIn(await expectBackendError(locks.acquire("a"), /permission denied/, /as a role that has permission/)),
    );
    await expectBackendError(
      locks.acquire("a"),
      /permission denied/,
      /USAGE on the schema.*SELECT, INSERT, UPDATE and DELETE/,
    );
    await admin.query(
      `GRANT USAGE ON SCHEMA ${user} TO ${user}; GRANT SELECT, INSERT, UPDATE, DELETE ON ${table} TO ${user}`,
    );
    await locks.request("a", () => {});
  });

  test("a user who may only read the table can inspect locks", async () => {
    const { user, url } = await newUser("IN ROLE pg_read_all_data");
    await locksOver(storeOver(kind, server.url), { prefix: user }).acquire("a");
    const listed: string[] = [];
    for await (const { name } of locksOver(storeOver(kind, url), { prefix: user }).list()) listed.push(name);
    expect(listed).toEqual(["a"]);
  });

  test("the owner of a schema needs no other permission", async () => {
    const { user, url, table } = await newUser("");
    await admin.query(`CREATE SCHEMA AUTHORIZATION ${user}`);
    await locksOver(storeOver(kind, url, { table })).request("a", () => {});
  });

  test("is not created if a publication covers all tables, and the error's SQL works", async () => {
    const { user, url, table } = await newUser();
    await admin.query("CREATE PUBLICATION everything FOR ALL TABLES");
    onTestFinished(async () => void (await admin.query("DROP PUBLICATION everything")));
    const locks = locksOver(storeOver(kind, url, { table }));
    const error = await expectBackendError(locks.acquire("a"), /a publication/, /on each subscriber first/);
    expect(await column(`SELECT to_regnamespace('${user}')`)).toEqual([null]);
    await admin.query(sqlIn(error));
    await locks.request("a", () => {});
  });

  test("is created on a Citus coordinator but not on a worker, whatever the role may do", async () => {
    const { user, url, table } = await newUser("");
    await admin.query(`CREATE SCHEMA AUTHORIZATION ${user}; GRANT USAGE ON SCHEMA ${user} TO public`);
    await imitateCitus(admin, "worker");
    for (const roleUrl of [server.url, url, (await newUser("")).url]) {
      const locks = locksOver(storeOver(kind, roleUrl, { table }));
      await expectBackendError(locks.acquire("a", { wait: "1h" }), /Citus worker/, /coordinator/);
    }
    expect(await column(`SELECT to_regclass('${table}')`)).toEqual([null]);

    await imitateCitus(admin, "coordinator");
    expect(await locksOver(storeOver(kind, url, { table })).request("a", () => "ran")).toBe("ran");
  });

  test("is created by a role that may not read the catalog of Citus", async () => {
    const { user, url, table } = await newUser("");
    await admin.query(`CREATE SCHEMA AUTHORIZATION ${user}`);
    await imitateCitus(admin, "coordinator");
    await admin.query("REVOKE SELECT ON pg_dist_local_group FROM public");
    expect(await locksOver(storeOver(kind, url, { table })).request("a", () => "ran")).toBe("ran");
  });

  test("inserts sweep expired rows, and only those", async () => {
    const { url, table } = await newUser();
    const store = storeOver(kind, url, { table });
    await admin.query(`${store.schema} INSERT INTO ${table} VALUES ('old', 1, 0, 0, 0, 1, '{}')`);
    const keys = () => column(`SELECT key FROM ${table}`);
    let made = 0;
    while ((await keys()).includes("old") && made < 1000) await store.set(`new:${made++}`, "x", SET);
    expect(await keys()).toHaveLength(made);
  });
});

describe.each(POSTGRES)("NOTIFY, over %s", (kind) => {
  /** The waiter polls only until it has subscribed. After that, only a notification can wake it. */
  async function setUp() {
    const { user, url, table } = await newUser();
    const store = storeOver(kind, url, { table });
    const received: string[] = [];
    const channels: string[] = [];
    const listen: Wakeups["listen"] = async (channel, onMessage) => {
      const stop = await (store.wakeups as Wakeups).listen(channel, (text) => {
        received.push(text);
        if (text !== "probe") onMessage(text);
      });
      channels.push(channel);
      return stop;
    };
    async function listening(): Promise<void> {
      received.length = 0;
      await until(async () => {
        for (const channel of channels) await admin.query("SELECT pg_notify($1, 'probe')", [channel]);
        return received.includes("probe");
      }, "the waiter did not listen");
      received.length = 0;
    }
    return {
      holder: locksOver(storeOver(kind, server.url, { table }), { ttl: "10m" }),
      waiter: locksOver({ ...store, wakeups: { listen, interval: 100_000 } }),
      async ready(isCut: boolean) {
        await listening();
        if (!isCut) return;
        const listener = `FROM pg_stat_activity WHERE usename = '${user}' AND query ILIKE 'listen%'`;
        expect(await column(`SELECT pg_terminate_backend(pid, 30000) ${listener}`)).toEqual([true]);
        await listening();
      },
      woken: () =>
        expect.poll(() => received.some((text) => text !== "probe"), { message: "no message came" }).toBe(true),
    };
  }

  test.each([false, true])("a release notifies the first waiter (after a dropped connection: %s)", async (isCut) => {
    const { holder, waiter, ready, woken } = await setUp();
    const lease = await holder.acquire("a", { fair: true });
    const next = waiter.acquire("a", { fair: true });
    await ready(isCut);
    await lease.release();
    await woken();
    expect((await next).fence).toBeGreaterThan(lease.fence);
  });

  test.each([false, true])(
    "a singleFlight waiter is notified of a result too large for a message (after a dropped connection: %s)",
    async (isCut) => {
      const { holder, waiter, ready, woken } = await setUp();
      let second: Promise<string> | undefined;
      const first = await singleFlight(holder, "a", { keep: "10m" }, async () => {
        second = singleFlight(waiter, "a", { keep: "10m" }, () => "computed again");
        await ready(isCut);
        return "\0🔒".repeat(5000);
      });
      await woken();
      expect(await second).toBe(first);
    },
  );

  test("wakeups: false disables it", () => {
    expect(storeOver(kind, server.url, { wakeups: false }).wakeups).toBeUndefined();
  });
});

describe.each(POSTGRES)("errors, over %s", (kind) => {
  async function refused(store: Transport, says: RegExp, hint: RegExp): Promise<void> {
    const error = await expectBackendError(
      locksOver(store, { wait: 0, commandTimeout: "30s" }).acquire("a"),
      says,
      hint,
    );
    expect(inspect(error, { depth: 9, showHidden: true }).replace(/^\s*'?\s*at .*/gm, "")).not.toMatch(
      /sesame|\bt[\w-]{22}/,
    );
  }

  test("a wrong user, database or table gets advice", async () => {
    const { user, url, table } = await newUser();
    await refused(storeOver(kind, url.replace(user, "nobody")), /"nobody"/, /Check the username and password/);
    await refused(storeOver(kind, `${url}_not`), /"postgres_not"/, /Check the database name/);
    await admin.query(`CREATE SCHEMA ${user}; CREATE TABLE ${table} (id int)`);
    await refused(storeOver(kind, url, { table }), /does not exist/, /the "table" option/);
  });

  test("a role without CONNECT is told to get it", async () => {
    const { user, url } = await newUser("NOSUPERUSER");
    await admin.query(`CREATE DATABASE ${user}`);
    await admin.query(`REVOKE CONNECT ON DATABASE ${user} FROM PUBLIC`);

    await refused(storeOver(kind, url.replace(/postgres$/, user)), /permission denied for database/, /Grant .*CONNECT/);
  });

  test("a server that requires TLS gets advice about TLS and the username", async () => {
    const strict = await startPostgres();
    onTestFinished(() => strict.stop());
    const owner = new Client(strict.url);
    await owner.connect();
    await owner.query(`DO $$ BEGIN
      EXECUTE format('COPY (SELECT %L) TO %L', 'hostssl all all all trust', current_setting('hba_file'));
    END $$; SELECT pg_reload_conf()`);
    await owner.end();
    await until(async () => !(await acceptsConnections(strict.url)), "PostgreSQL did not reload pg_hba.conf");

    await refused(storeOver(kind, strict.url), /no pg_hba.conf entry/, /enable TLS.*username and pg_hba\.conf/i);
  });

  test("an error that quotes the row does not reveal the token", async () => {
    const { url, table } = await newUser();
    const store = storeOver(kind, url, { table });
    await admin.query(`${store.schema} ALTER TABLE ${table} ADD CHECK (expires = 0 OR state::int > 0)`);
    await refused(store, /<token>/, /lock table is unaltered/);
  });
});

test.each([
  ["a replica", "SUPERUSER", "default_transaction_read_only = on", /read-only/, /Connect to the primary/],
  ["too many connections", "CONNECTION LIMIT 0", undefined, /too many/, /Close some connections/],
])("%s: the error has advice, and callers may retry", async (_, privileges, setting, says, hint) => {
  const { url, table } = await newUser(privileges, setting);
  await expect(storeOver("pg", url, { table }).set("a", "x", SET)).rejects.toMatchObject({
    message: expect.stringMatching(says),
    hint: expect.stringMatching(hint),
    definitive: false,
  });
});

test("the error has advice if row-level security blocks updates", async () => {
  const { user, url, table } = await newUser("IN ROLE pg_read_all_data, pg_write_all_data");
  await storeOver("pg", server.url, { table }).set(user, "x", SET);
  await admin.query(`ALTER TABLE ${table} ENABLE ROW LEVEL SECURITY`);
  const store = storeOver("pg", url, { table });
  await expectBackendError(locksOver(store).acquire("a"), /row-level security/, /Create a policy/);
  await admin.query(`CREATE POLICY inserts ON ${table} FOR INSERT WITH CHECK (true)`);
  await expect(store.set(user, "y", SET)).rejects.toMatchObject({ hint: expect.stringMatching(/Row level security/) });
});

test("database() rejects unsupported clients, pooled connections and transactions", async () => {
  const pool = clients.open("pg", server.url);
  const sql = clients.open("postgres.js", server.url);
  const refuses = (client: unknown, words: string) => expect(() => database(client as object)).toThrow(words);
  const having = (...methods: string[]) => Object.fromEntries(methods.map((name) => [name, () => {}]));
  refuses(undefined, "D1 binding");
  refuses("postgres://me:sesame@127.0.0.1/db", "not a URL. Give");
  for (const wrong of [null, {}, having("queryObject")]) refuses(wrong, "SQLite client. Give");
  for (const connection of [await pool.connect(), await sql.reserve()]) {
    connection.release();
    refuses(connection, "a pooled connection");
  }
  await sql.begin(async (tx) => refuses(tx, "not accept a transaction"));
  for (const builder of [knex({ client: "pg" }), having("selectFrom"), having("$transaction")])
    refuses(builder, "a query builder");
  refuses(having("query", "escapeId"), "MySQL");
  refuses(having("query", "authenticate"), "Sequelize");
  refuses(having("prepare", "pragma", "sync"), "this version of libsql");
  refuses(having("prepare", "parallelize"), "sqlite3 package");
  refuses(having("prepare", "all", "batch", "close", "push", "pull"), "@tursodatabase/serverless");
  for (const table of ["locks", "My.locks", 'a.b"']) expect(() => database(pool, { table })).toThrow("schema.table");
});

test("a single pg connection serves many callers one statement at a time, but not inside a transaction", async () => {
  const client = new Client(server.url);
  await client.connect();
  const warnings: Error[] = [];
  const warn = (warning: Error) => void warnings.push(warning);
  process.on("warning", warn);
  onTestFinished(() => client.end().then(() => void process.off("warning", warn)));
  const locks = locksOver(database(client));
  await Promise.all([..."aaabcd"].map((name) => locks.request(name, () => {})));
  expect(warnings).toEqual([]);
  await client.query("BEGIN");
  await expectBackendError(locks.acquire("a"), /a transaction is open/, /a connection of their own/);
});

test("Neon's HTTP driver creates the table, acquires locks, and guards a batch", async () => {
  const sql = neonOver(admin);
  const store = database(sql, { table: "neon.locks" });
  const locks = locksOver(store);
  const write = (lease: Lease) =>
    sql.transaction([sql.query(store.guard(lease)), sql`INSERT INTO neon.notes VALUES (1)`]);
  const late = await locks.request("a", async (lease) => {
    await sql`CREATE TABLE neon.notes (id int)`;
    await expect(sql.query(store.guard(lease))).rejects.toMatchObject({ code: "HF002" });
    await expect(store.transaction(sql, lease, () => {})).rejects.toThrow(/batch, run store\.guard/);
    return write(lease).then(() => lease);
  });
  await locks.request("a", () => {});
  await expect(write(late)).rejects.toMatchObject({ code: "HF001" });
  expect(await column("TABLE neon.notes")).toEqual([1]);
});

test("callers in three processes take turns, and each process exits once its client has ended", () =>
  takeTurns([...POSTGRES, "pg"], server.url, 15, 2));

test("with pgOptions, an unreleased lease does not keep a finished script running", async () => {
  const script = fileURLToPath(new URL("support/unreleased-child.ts", import.meta.url));

  const finished = await tryCommand(process.execPath, [script, server.url], { timeout: 25_000 });

  expect(finished).toEqual({ code: 0, stdout: "done\n", stderr: "" });
});

test.each(POSTGRES)("%s: a hanging statement does not block later statements for the same lock", async (kind) => {
  const proxy = await startTcpProxy(server.port, server.host);
  const locks = locksOver(storeOver(kind, `postgres://postgres@127.0.0.1:${proxy.port}/postgres`));
  try {
    const lease = await locks.acquire("hanging", { ttl: "10m" });
    proxy.forget();
    const hanging = locks.query("hanging").catch(() => {});
    // Otherwise the release would share the statement that hangs.
    await setImmediate();
    expect(await lease.release()).toBe(true);
    proxy.cut();
    await hanging;
  } finally {
    await proxy.close();
  }
});

test.each([
  [undefined, 10_000],
  [60_000, 60_000],
])("a pg pool with query_timeout %s replaces its unresponsive connections after %d ms", async (own, limit) => {
  const proxy = await startTcpProxy(server.port, server.host);
  const pool = new Pool({ host: "127.0.0.1", port: proxy.port, user: "postgres", max: 2, query_timeout: own });
  onTestFinished(() => proxy.close().then(() => pool.end()));
  const store = database(pool);
  const setBoth = () => Promise.allSettled([1, 2].map(() => store.set(crypto.randomUUID(), "x", SET)));
  await setBoth();
  proxy.forget();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  try {
    const hanging = setBoth();
    while (pool.idleCount) await setImmediate();
    await vi.advanceTimersByTimeAsync(limit - 1);
    expect(pool.totalCount).toBe(2);
    await vi.advanceTimersByTimeAsync(1);
    expect(pool.totalCount).toBe(0);
    await hanging;
  } finally {
    vi.useRealTimers();
  }
  expect(await setBoth()).toMatchObject([{ value: "OK" }, { value: "OK" }]);
});

test("after a PostgreSQL crash, the holder keeps its lock and the waiter gets it on release", async () => {
  const pairs = [];
  for (const kind of POSTGRES) {
    const open = () => locksOver(storeOver(kind, server.url), { ttl: "10m", wait: "100s", fair: true });
    const holder = open();
    const lease = await holder.acquire(kind);
    pairs.push({ lease, next: open().acquire(kind) });
    await expect.poll(async () => (await holder.query(kind)).waiting, { message: "nobody waited" }).toBe(1);
  }
  await server.crash();
  const newcomer = locksOver(storeOver("pg", server.url));
  await expectBackendError(
    newcomer.withOptions({ commandTimeout: "300ms" }).query("pg"),
    /^Could not .*the database/,
    /Check that the database is running/,
  );
  await server.start();
  for (const { lease, next } of pairs) {
    await lease.extend("10m");
    expect((await newcomer.query(lease.name)).holders).toMatchObject([{ fence: lease.fence }]);
    expect(await lease.release()).toBe(true);
    expect((await next).fence).toBeGreaterThan(lease.fence);
  }
});

test("a write from before a crash does not match a version from after it", async () => {
  const { user, url, table } = await newUser();
  const other = locksOver(storeOver("pg", url, { table }));
  const lease = await other.acquire("a");
  await admin.query(`CREATE TABLE ${user}.flushed AS TABLE ${table}`);
  await lease.release();
  let crashed: Promise<unknown> | undefined;
  async function crash(): Promise<void> {
    // Simulate losing a release that was not flushed to disk. The lock expires, and another caller acquires it.
    await admin.query(`UPDATE ${table} SET version = flushed.version FROM ${user}.flushed`);
    await other.acquire("a");
  }
  async function query(text: string, values: string[]) {
    if (text.includes("AS outcome")) crashed ??= crash();
    await crashed;
    return admin.query(text, values);
  }
  // Without a fencing token there is no fast path, so the read and the write are separate statements.
  expect(await locksOver(database({ query }, { table })).tryAcquire("a", { fence: false })).toBeNull();
});
