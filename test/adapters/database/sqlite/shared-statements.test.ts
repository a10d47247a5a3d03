import { afterAll, describe, expect, test } from "vitest";
import { adaptClient } from "../../../../adapters/database/clients.ts";
import { createSqliteDialect } from "../../../../adapters/database/sqlite/dialect.ts";
import { Table } from "../../../../adapters/database/table.ts";
import { Clients, type Kind, SQLITE } from "../../../support/drivers/sql-clients.ts";
import { runCommand } from "../../../support/processes/command.ts";
import { BUN } from "../../../support/processes/executables.ts";
import { storageFolder } from "../../../support/servers/storage-folder.ts";
import {
  openWithTable,
  prepareWrites,
  readValues,
  testSharedWrites,
  writeEach,
} from "../../../support/stores/shared-writes.ts";
import { SOUND_BURST } from "./support/burst.ts";

const clients = new Clients();
const folder = storageFolder();
afterAll(() => clients.close().finally(folder.remove));

const dialect = createSqliteDialect();

function createTable(kind: Kind) {
  const file = `${folder.path}/${crypto.randomUUID()}`;
  const { query } = adaptClient(clients.open(kind, file));
  return {
    file,
    query,
    open: () => new Table(query, dialect),
    remove: (lock: string) => query("DELETE FROM holdfast_locks WHERE key = ? RETURNING key", [lock]),
  };
}

describe.each([...SQLITE, "Turso"] as const)("sharing on %s", (kind) => testSharedWrites(() => createTable(kind)));

test("Bun.SQL and bun:sqlite share the writes of a burst", async () => {
  const { stdout } = await runCommand(BUN, [`${import.meta.dirname}/support/bun-burst-child.ts`], { timeout: 100_000 });

  expect(JSON.parse(stdout)).toEqual([SOUND_BURST, SOUND_BURST]);
});

describe.each([
  ["NOCASE", "A"],
  ["RTRIM", "a "],
])("in a table whose keys have the collation %s", (collation, alias) => {
  async function openStore(): Promise<Table> {
    const { query, open } = createTable("node:sqlite");
    await query(dialect.createSql[0]?.replace("PRIMARY KEY", `$& COLLATE ${collation}`) as string, []);
    return open();
  }

  test("a shared write does not grant one row under two spellings", async () => {
    const store = await openStore();

    expect(await store.writeTogether?.(await prepareWrites(store, "new", ["a", alias]))).toBeUndefined();

    expect(await readValues(store, ["a"])).toEqual([undefined]);
  });

  test("a shared write finds a row that was inserted under another spelling", async () => {
    const store = await openStore();
    const writes = await prepareWrites(store, "new", ["a", "b"]);
    await writeEach(store, "other", [alias]);

    expect(await store.writeTogether?.(writes)).toBeUndefined();

    expect(await readValues(store, ["a", "b"])).toEqual([`other ${alias}`, undefined]);
  });
});

test("a file that stays busy rejects a shared write", async () => {
  const table = createTable("node:sqlite");
  const store = await openWithTable(table);
  const writes = await prepareWrites(store, "new");
  clients.open("node:sqlite", table.file).exec("BEGIN IMMEDIATE");

  expect(await store.writeTogether?.(writes)).toBeUndefined();
});

test.each(SQLITE)("a row that %s refuses rejects its shared write, and leaves the connection usable", async (kind) => {
  const table = createTable(kind);
  const store = await openWithTable(table);
  await table.query(
    "CREATE TRIGGER refuse BEFORE INSERT ON holdfast_locks WHEN new.key = 'b' BEGIN SELECT RAISE(ABORT, 'no'); END",
    [],
  );

  expect(await store.writeTogether?.(await prepareWrites(store, "new", ["a", "b"]))).toBeUndefined();

  await writeEach(store, "alone", ["c"]);
  const other = new Table(adaptClient(clients.open(kind, table.file)).query, dialect);
  expect(await readValues(other, ["a", "b", "c"])).toEqual([undefined, undefined, "alone c"]);
});

test("a shared write that may have committed is no rejection", async () => {
  const writes = await prepareWrites(await openWithTable(createTable("node:sqlite")), "new");
  const store = new Table(() => Promise.reject(new Error("disk I/O error")), dialect);

  await expect(store.writeTogether?.(writes)).rejects.toThrow("disk I/O error");
});
