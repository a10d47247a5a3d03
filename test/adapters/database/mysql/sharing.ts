// The shared statements, on both MariaDB and MySQL.
import { expect, onTestFinished, test, vi } from "vitest";
import { adaptClient } from "../../../../adapters/database/clients.ts";
import { createMysqlDialect } from "../../../../adapters/database/mysql/dialect.ts";
import { Table } from "../../../../adapters/database/table.ts";
import { createConnection, createPool, type PoolOptions } from "../../../support/drivers/mysql.ts";
import type { MysqlServer } from "../../../support/servers/mysql.ts";
import { testLostResponse, testSharedReads } from "../../../support/stores/shared-reads.ts";
import {
  namesOf,
  openWithTable,
  prepareWrites,
  readValues,
  testSharedWrites,
  writeEach,
} from "../../../support/stores/shared-writes.ts";
import type { Store } from "../../../support/stores/store.ts";
import { connect } from "./client.ts";
import { HOSTILE } from "./setup.ts";

export function sharesStatements(mysql: Store<MysqlServer>): void {
  const { server } = mysql;

  function createTable({ session, ...options }: PoolOptions & { session?: string } = {}) {
    const name = `t${crypto.randomUUID().replaceAll("-", "")}`;
    function open(): Table {
      const pool = createPool({ uri: server().url, connectionLimit: 2, ...options });
      if (session) pool.pool.on("connection", (connection) => connection.query(session));
      onTestFinished(() => pool.end());
      return new Table(adaptClient(pool).query, createMysqlDialect(name));
    }
    const whereIs = (lock: string) => `${name} WHERE id = UNHEX(SHA2('${lock}', 256))`;
    return { name, open, whereIs, remove: (lock: string) => server().admin(`DELETE FROM ${whereIs(lock)}`) };
  }

  /** Runs a statement in a transaction that stays open until the test ends. */
  async function leaveOpen(sql: string): Promise<void> {
    const connection = await createConnection(server().url);
    onTestFinished(() => connection.end());
    await connection.query("BEGIN");
    await connection.query(sql);
  }

  testSharedWrites(() => createTable(HOSTILE));
  testSharedReads(() => createTable(HOSTILE));
  testLostResponse(mysql, {
    connect: (url) => connect(url, { connectionLimit: 1 }),
    isSharedWrite: (request) => /\) VALUES \(|AS new_id/.test(request),
  });

  test("a shared write stores when its rows expire, and when they may be swept", async () => {
    const table = createTable();
    const store = await openWithTable(table);

    for (const label of ["inserted", "updated"]) {
      const writes = await prepareWrites(store, label);
      await store.writeTogether?.(writes);
      for (const { lock, change } of writes) {
        const { expires, lives } = change;
        expect(await server().admin(`SELECT expires, lives FROM ${table.whereIs(lock)}`)).toEqual([{ expires, lives }]);
      }
    }
  });

  test.each([
    "SET sql_safe_updates = 1, sql_select_limit = 0",
    "SET sql_mode = 'ANSI,NO_BACKSLASH_ESCAPES,PAD_CHAR_TO_FULL_LENGTH'",
    "SET NAMES sjis",
    "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED",
  ])("statements are shared after %s", async (session) => {
    const store = await openWithTable(createTable({ session }));
    const locks = ["ä", "🔒".repeat(200)];

    for (const label of ["inserted", "updated"]) {
      expect(await store.writeTogether?.(await prepareWrites(store, label, locks))).toEqual(["written", "written"]);
      const rows = await store.readTogether?.(locks);
      expect(rows?.map((row) => row?.state[""]?.[0])).toEqual(locks.map((lock) => `${label} ${lock}`));
    }
  });

  test("a shared read or update is rejected without waiting, whichever of its rows is locked", async () => {
    for (const locked of ["a", "b", "c"]) {
      const table = createTable();
      const store = await openWithTable(table);
      await writeEach(store, "old", ["a", "b", "c"]);
      const writes = await prepareWrites(store, "new", ["a", "b", "c"]);
      await leaveOpen(`SELECT 1 FROM ${table.whereIs(locked)} FOR UPDATE`);
      const countWaits = () => server().admin("SHOW GLOBAL STATUS LIKE 'Innodb_row_lock_time'");
      const [before] = await countWaits();

      expect(await store.readTogether?.(["a", "b", "c"])).toBeUndefined();
      expect(await store.writeTogether?.(writes)).toBeUndefined();

      // A wait would have lasted until the statement's timeout of 5 seconds.
      expect(Number((await countWaits())[0]?.Value) - Number(before?.Value)).toBeLessThan(4000);
    }
  });

  test("a shared read or update ignores a locked row that is not its own", async () => {
    const table = createTable();
    const store = await openWithTable(table);
    const locks = [..."abcdefgh"];
    await writeEach(store, "old", locks);
    await server().admin(`ANALYZE TABLE ${table.name}`);
    await leaveOpen(`SELECT 1 FROM ${table.whereIs("lock:creates the table")} FOR UPDATE`);

    expect(await store.readTogether?.(locks)).toHaveLength(locks.length);
    expect(await store.writeTogether?.(await prepareWrites(store, "new", locks))).toHaveLength(locks.length);
  });

  test.for([
    { count: 3, fits: 15_900, exceeds: 16_000 },
    { count: 47, fits: 950, exceeds: 1030 },
  ])(
    "a shared read of $count rows leaves a state above its share to its own step",
    async ({ count, fits, exceeds }) => {
      const store = await openWithTable(createTable(HOSTILE));
      await writeEach(store, "x".repeat(fits), ["a"]);
      await writeEach(store, "x".repeat(exceeds), ["b"]);

      const rows = await store.readTogether?.(["a", "b", ...namesOf(count - 2)]);

      expect(rows?.slice(0, 3).map((row) => row && Object.keys(row.state))).toEqual([[""], undefined, []]);
    },
  );

  test("a shared read fails on a replica, even for an administrator", async () => {
    const store = await openWithTable(createTable());
    await server().admin("SET GLOBAL read_only = 1");
    onTestFinished(async () => void (await server().admin("SET GLOBAL read_only = 0")));

    await expect(store.readTogether?.(["a", "b"])).rejects.toThrow(/read.only/);
  });

  test("each connection asks for max_allowed_packet once, and a new one respects a lower limit", async () => {
    const pool = createPool({ uri: server().url, connectionLimit: 1 });
    onTestFinished(() => pool.end());
    const { query } = adaptClient(pool);
    const sendLongStatement = () => query("SELECT length(?) AS length", ["x".repeat(20_000)]);
    await sendLongStatement();
    const connection = await pool.getConnection();
    const send = vi.spyOn(connection.connection, "query");
    connection.release();

    await sendLongStatement();
    expect(JSON.stringify(send.mock.calls)).not.toContain("max_allowed_packet");

    await server().admin("SET GLOBAL max_allowed_packet = 32768");
    onTestFinished(async () => void (await server().admin("SET GLOBAL max_allowed_packet = DEFAULT")));
    connection.destroy();
    await expect(sendLongStatement()).rejects.toThrow("too large for max_allowed_packet (32768 bytes)");
  });

  test("rows that together exceed max_allowed_packet are a rejection", async () => {
    const [{ size } = {}] = await server().admin("SELECT @@max_allowed_packet AS size");
    await server().admin("SET GLOBAL max_allowed_packet = 32768");
    onTestFinished(async () => void (await server().admin(`SET GLOBAL max_allowed_packet = ${size}`)));
    const store = await openWithTable(createTable());

    expect(await store.writeTogether?.(await prepareWrites(store, "x".repeat(5000)))).toBeUndefined();

    expect(await readValues(store, ["a"])).toEqual([undefined]);
  });
}
