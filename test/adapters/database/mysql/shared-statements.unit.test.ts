// The responses to a shared statement that a healthy server does not send.
import { expect, test } from "vitest";
import { createMysqlClient, type Result } from "../../../../adapters/database/mysql/client.ts";
import { createMysqlDialect } from "../../../../adapters/database/mysql/dialect.ts";
import { Table } from "../../../../adapters/database/table.ts";
import type { Change } from "../../../../adapters/row-store/row.ts";

const CHANGE = { from: { version: 0, reservedAt: 0 }, version: 1, fence: 0, expires: 1, lives: 1, state: {} } as Change;

type Send = (sql: string) => Promise<Result>;

function openTable(send: Send): Table {
  const session = { connection: {}, isUntouched: true, send, release() {}, replace() {} };
  const { query } = createMysqlClient({ database: undefined, connections: 1, checkOut: async () => session });
  return new Table(query, createMysqlDialect());
}

const insertTogether = (locks: string[], send: Send) =>
  openTable(send).writeTogether?.(locks.map((lock) => ({ lock, change: CHANGE })));

const countOf = (affectedRows: number): Result => ({ affectedRows, serverStatus: 2, warningStatus: 0 });

test("a shared write on MySQL only counts if it has changed all its rows", async () => {
  expect(await insertTogether(["a", "b"], async () => countOf(1))).toBeUndefined();
  expect(await insertTogether(["a", "b"], async () => countOf(2))).toEqual(["written", "written"]);
});

test("a shared insert on MySQL has its rows in the same order in every process", async () => {
  const statements = new Set<string>();
  async function record(sql: string): Promise<Result> {
    statements.add(sql);
    return countOf(0);
  }

  await insertTogether(["a", "c", "b"], record);
  await insertTogether(["c", "b", "a"], record);

  expect(statements.size).toBe(1);
});

test.each([
  { code: "PROTOCOL_CONNECTION_LOST" },
  { code: "ER_SERVER_SHUTDOWN", sqlState: "08S01" },
  { code: "ER_QUERY_INTERRUPTED", sqlState: "70100" },
  { code: "ER_ERROR_DURING_COMMIT", sqlState: "HY000" },
  { sqlState: "HY000" },
])("a shared write on MySQL may have committed after %o", async (details) => {
  const error = Object.assign(new Error("failed"), details);

  await expect(insertTogether(["a", "b"], () => Promise.reject(error))).rejects.toThrow("failed");
});

test("the rows of a shared read on MySQL reach their steps in whatever order they arrive", async () => {
  const rowAt = (place: string) => ({
    place,
    version: place,
    time: "1",
    revision: "0",
    fence: "0",
    state: "{}",
    applied: "0",
  });
  const table = openTable(async () => ["2", "0", "1"].map(rowAt));

  expect(await table.readTogether?.(["a", "b", "c"])).toMatchObject([{ version: 0 }, { version: 1 }, { version: 2 }]);
});

test("ProxySQL's usual rules send a shared read to the primary", () => {
  const [text = ""] = createMysqlDialect().readTogether?.(["a", "b"]) ?? [];
  const digest = text.replace(/\/\*.*?\*\//g, "").trim();

  expect(digest).toContain("FOR UPDATE");
  expect(digest).not.toMatch(/^SELECT.*(?<!FOR UPDATE)$/s);
});
