// What must hold on both MariaDB and MySQL, and is quick to check.
import { once } from "node:events";
import { drizzle } from "drizzle-orm/mysql2";
import { createPool as createCallbackPool } from "mysql2";
import { expect, onTestFinished, test, vi } from "vitest";
import { database } from "../../../../adapters/database.ts";
import { createLocks } from "../../../../src/index.ts";
import { singleFlight } from "../../../../src/single-flight.ts";
import { expectBackendError, failsWith } from "../../../support/outcome.ts";
import type { MysqlServer } from "../../../support/servers/mysql.ts";
import { expectExactNames } from "../../../support/stores/scenarios.ts";
import { listLockNames, locksOver, type Store } from "../../../support/stores/store.ts";
import { HOSTILE, type Setup, setUp } from "./setup.ts";

export function worksWithEveryPool({ server }: Store<MysqlServer>): void {
  test("a callback pool, a promise pool and Drizzle's $client share their locks", async () => {
    const { locks, table } = setUp(server());
    await locks.acquire("held");
    for (const pool of [createCallbackPool(server().url), drizzle(server().url).$client]) {
      const close = () => new Promise<void>((resolve) => pool.end(() => resolve()));
      const other = locksOver({ transport: database(pool, { table }), close });
      expect(await other.tryAcquire("held")).toBeNull();
      expect(await other.request("free", () => "ran")).toBe("ran");
    }
  });

  test.each<[string, Setup]>([
    ["the defaults", {}],
    ["hostile pool options", { pool: HOSTILE }],
    ["no type casting", { pool: { typeCast: false, bigNumberStrings: true, supportBigNumbers: true } }],
    ["a multi-byte character set", { session: "SET NAMES sjis" }],
    ["other SQL modes", { session: "SET sql_mode = 'ANSI,NO_BACKSLASH_ESCAPES,PAD_CHAR_TO_FULL_LENGTH'" }],
    ["safe updates and a row limit", { session: "SET sql_safe_updates = 1, sql_select_limit = 0" }],
  ])("similar names are different locks, and list() returns each exactly, with %s", async (_, setup) => {
    const { transport } = setUp(server(), setup);
    await expectExactNames((prefix) => createLocks(transport, { prefix }));
  });

  test("the longest names stay apart, although the table stores each % as three bytes", async () => {
    const { locks } = setUp(server(), { session: "SET sql_mode = ''" });
    const names = ["a", "b"].map((last) => "%".repeat(1023) + last);
    for (const name of names) expect(await locks.tryAcquire(name)).not.toBeNull();
    expect(await listLockNames(locks)).toEqual(names);
  });

  test.each([["FOUND_ROWS"], ["-FOUND_ROWS"]])("only one of many pools wins a new lock, with %s", async (flag) => {
    const { locks, table } = setUp(server());
    await locks.acquire("creates the table");
    const rivals = [1, 2, 3, 4].map(() => setUp(server(), { table, pool: { flags: [flag] } }).locks);
    for (const name of "abcde") {
      const leases = await Promise.all(rivals.map((rival) => rival.tryAcquire(name)));
      expect(leases.filter(Boolean)).toHaveLength(1);
    }
  });

  test("an uncontended cycle takes four statements on a dedicated pool", async () => {
    const { locks, pool } = setUp(server());
    const statements = async () => Number(Object(await pool.query("SHOW STATUS LIKE 'Questions'"))[0][0].Value);
    await locks.request("a", () => {});
    const before = await statements();
    for (let cycle = 0; cycle < 5; cycle++) await locks.request("a", () => {});
    // Counting is a statement too, and makes the adapter check the connection once.
    expect((await statements()) - before - 2).toBe(5 * 4);
  });
}

export function staysOutOfSessions({ server }: Store<MysqlServer>): void {
  test.each(["returned before the call", "handed to the waiting call"])(
    "a connection with an open transaction is refused and left alone, if it is %s",
    async (when) => {
      const { locks, pool, table } = setUp(server());
      await server().admin(`CREATE TABLE ${table}_orders (id int)`);
      await locks.request("a", () => {});
      const connection = await pool.getConnection();
      await connection.beginTransaction();
      await connection.query(`INSERT INTO ${table}_orders VALUES (1)`);
      if (when.startsWith("returned")) connection.release();
      else pool.pool.once("enqueue", () => setImmediate(() => connection.release()));
      await expectBackendError(locks.acquire("a"), /open transaction/, /pool of their own/);

      expect(await server().admin(`SELECT id FROM ${table}_orders`)).toEqual([]);
      expect(await setUp(server(), { table }).locks.tryAcquire("a")).not.toBeNull();
      await pool.query("COMMIT");
      expect(await server().admin(`SELECT id FROM ${table}_orders`)).toEqual([{ id: 1 }]);
    },
  );

  test("a lock outlives the rollback of a transaction on another connection of its pool", async () => {
    const { locks, pool } = setUp(server(), { pool: { connectionLimit: 2 } });
    const connection = await pool.getConnection();
    await connection.beginTransaction();
    const lease = await locks.acquire("a");
    await connection.rollback();
    connection.release();
    expect(await lease.verify()).toBe(true);
  });

  test("a session without autocommit is refused", async () => {
    const { locks } = setUp(server(), { session: "SET autocommit = 0" });
    await expectBackendError(locks.acquire("a", { wait: "10m" }), /autocommit is off/, /SET autocommit = 1/);
  });

  async function turnAutocommitOffByDefault(): Promise<void> {
    onTestFinished(async () => void (await server().admin("SET GLOBAL autocommit = 1")));
    await server().admin("SET GLOBAL autocommit = 0");
  }

  test("if autocommit is off by default, only a pool that turns it on gets a lock", async () => {
    await turnAutocommitOffByDefault();

    const { locks, table } = setUp(server());
    for (const name of ["a", "b"]) {
      await expectBackendError(locks.acquire(name), /autocommit is off/, /SET autocommit = 1/);
    }

    const advised = { table, session: "SET autocommit = 1" };
    await setUp(server(), advised).locks.acquire("a");
    expect(await setUp(server(), advised).locks.tryAcquire("a")).toBeNull();
  });

  test.each(["resetOnRelease", "changeUser"])("a connection is refused once %s turns autocommit off", async (cause) => {
    const { locks, pool } = setUp(server(), { pool: { resetOnRelease: cause === "resetOnRelease" } });
    await locks.acquire("before");

    await turnAutocommitOffByDefault();
    const connection = await pool.getConnection();
    if (cause === "changeUser") await connection.changeUser({});
    connection.release();

    await expectBackendError(locks.acquire("after"), /autocommit is off/, /SET autocommit = 1/);
  });

  test("a warning from the application's last statement is not mistaken for autocommit being off", async () => {
    const { locks, pool } = setUp(server());
    expect(await pool.query("DO CAST('text' AS SIGNED)")).toMatchObject([{ warningStatus: 1 }, undefined]);

    expect(await locks.tryAcquire("a")).not.toBeNull();
  });

  test("a lock stays held after the application selects another database", async () => {
    const { locks, pool, table } = setUp(server());
    await locks.acquire("a");
    await pool.query(`CREATE DATABASE ${table}`);
    await pool.query(`USE ${table}`);
    expect(await locks.tryAcquire("a")).toBeNull();
  });

  test("a server that has become a replica grants and confirms nothing, even to an administrator", async () => {
    // A refused call is retried for this long.
    const locks = { commandTimeout: "1s" };
    const { locks: administrator, table } = setUp(server(), { locks });
    await server().admin(`CREATE USER demoted@'${server().host}'; GRANT ALL ON test.* TO demoted@'${server().host}'`);
    const { locks: ordinary } = setUp({ url: server().url.replace("root", "demoted") }, { table, locks });
    const lease = await administrator.acquire("held");
    await ordinary.request("free", () => {});
    onTestFinished(async () => void (await server().admin("SET GLOBAL read_only = 0")));
    await server().admin("SET GLOBAL read_only = 1");
    for (const user of [administrator, ordinary]) {
      await expectBackendError(user.acquire("free", { wait: 0 }), /read-only/, /Connect to the primary/);
      expect([(await user.query("held")).held, await listLockNames(user)]).toEqual([true, ["held"]]);
    }
    await failsWith("BACKEND", lease.verify());
  });

  test("an administrator's release waits for a primary instead of writing to a replica", async () => {
    const { locks, pool, table } = setUp(server());
    const lease = await locks.acquire("held");
    onTestFinished(async () => void (await server().admin("SET GLOBAL read_only = 0")));
    await server().admin("SET GLOBAL read_only = 1");

    const reconnected = once(pool.pool, "connection");
    const released = lease.release();
    await Promise.race([reconnected, released]);
    expect((await setUp(server(), { table }).locks.query("held")).held).toBe(true);

    await server().admin("SET GLOBAL read_only = 0");
    expect(await released).toBe(true);
  });

  test("a lock expires on time in the hour that repeats when daylight saving time ends", async () => {
    const change = Date.UTC(2020, 10, 1, 6) / 1000;
    // A new server knows no named time zones.
    await server().admin(`USE mysql;
      INSERT INTO time_zone VALUES (1, 'N');
      INSERT INTO time_zone_name VALUES ('America/New_York', 1);
      INSERT INTO time_zone_transition_type VALUES (1, 0, -14400, 1, 'EDT'), (1, 1, -18000, 0, 'EST');
      INSERT INTO time_zone_transition VALUES (1, ${Date.UTC(2020, 2, 8, 7) / 1000}, 0), (1, ${change}, 1)`);
    const at = (seconds: number, zone: string) =>
      setUp(server(), { table: "daylight", session: `SET time_zone = '${zone}', timestamp = ${change + seconds}` })
        .locks;
    await at(-60, "America/New_York").acquire("a", { ttl: "10m" });
    for (const zone of ["America/New_York", "+13:00"])
      expect((await at(60, zone).query("a")).remaining, zone).toBe(8 * 60_000);
  });
}

export function managesItsTable({ server }: Store<MysqlServer>): void {
  test("inspecting locks creates nothing, and concurrent first acquisitions create the table", async () => {
    const { locks, table } = setUp(server());
    expect([await listLockNames(locks), (await locks.query("a")).held]).toEqual([[], false]);
    expect(await server().admin(`SHOW TABLES LIKE '${table}'`)).toEqual([]);
    await Promise.all([..."abc"].map((name) => setUp(server(), { table: `test.${table}` }).locks.acquire(name)));
    expect(await listLockNames(locks)).toEqual([..."abc"]);
  });

  test("a user without CREATE is given the schema, and works after the migration", async () => {
    const [app, reader] = ["app", "reader"].map((name) => `${name}@'${server().host}'`);
    await server().admin(`CREATE USER ${app}, ${reader};
      GRANT SELECT, INSERT, UPDATE, DELETE ON test.* TO ${app}; GRANT SELECT ON test.* TO ${reader}`);
    const as = (user: string) => setUp({ url: server().url.replace("root", user) }, { table: "migrated" });
    const { locks, transport } = as("app");
    const { message } = await expectBackendError(
      locks.acquire("a", { wait: "10m" }),
      /CREATE command denied/,
      /Create the lock/,
    );
    expect(message).toContain(transport.schema);
    await server().admin(transport.schema.repeat(2));
    await locks.acquire("a");
    expect((await as("reader").locks.query("a")).held).toBe(true);
    await expectBackendError(as("reader").locks.acquire("b", { wait: "10m" }), /command denied/, /Grant this user/);
  });

  test("new locks remove expired rows, and no others", async () => {
    const { locks, table } = setUp(server());
    await setUp(server(), { table, session: "SET timestamp = 1600000000" }).locks.acquire("expired");
    await locks.acquire("held");
    const random = vi.spyOn(Math, "random").mockReturnValue(0);
    await locks.acquire("new").finally(() => random.mockRestore());
    const rows = await server().admin(`SELECT name FROM ${table} ORDER BY name`);
    expect(rows.map(({ name }) => `${name}`)).toEqual(["lock:held", "lock:new"]);
  });

  test("a result above max_allowed_packet reaches its caller, and the lock is released without it", async () => {
    onTestFinished(async () => void (await server().admin("SET GLOBAL max_allowed_packet = DEFAULT")));
    await server().admin("SET GLOBAL max_allowed_packet = 102400");
    const errors: string[] = [];
    const { locks } = setUp(server(), {
      locks: { onEvent: ({ error, retrying }) => error && !retrying && errors.push(error.message) },
    });
    const [large, fitting] = ["€".repeat(20_000), "€".repeat(16_000)];
    expect(await singleFlight(locks, "page", { keep: "10m" }, () => large)).toBe(large);
    expect(errors).toEqual([expect.stringMatching(/^.{0,300}max_allowed_packet.*a smaller result/)]);
    await singleFlight(locks, "page", { keep: "10m", wait: 0 }, () => fitting);
    expect(await singleFlight(locks, "page", { keep: "10m" }, () => "computed again")).toBe(fitting);
  });

  test("a guarded transaction is refused, and the UPDATE that replaces it refuses a stale holder", async () => {
    const { locks, transport, pool, table } = setUp(server());
    await server().admin(`CREATE TABLE ${table}_orders (fence bigint); INSERT INTO ${table}_orders VALUES (0)`);
    const write = async ({ fence }: { fence: number }) =>
      Object(await pool.query(`UPDATE ${table}_orders SET fence = ? WHERE fence <= ?`, [fence, fence]))[0].affectedRows;
    const stale = await locks.acquire("order");
    expect(() => transport.guard(stale)).toThrow(/lease\.fence/);
    await expect(transport.transaction(pool, stale, () => {})).rejects.toThrow(/lease\.fence/);
    expect(await write(stale)).toBe(1);
    const next = await locks.acquire("order", { steal: true });
    expect([await write(next), await write(stale), await write(next)]).toEqual([1, 0, 1]);
  });
}
