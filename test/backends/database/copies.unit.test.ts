// The row stores report each copy of a release whose write may have reached the database.
import { DatabaseSync } from "node:sqlite";
import { expect, onTestFinished, test, vi } from "vitest";
import { database } from "../../../adapters/database.ts";
import { createLocks, type Transport } from "../../../src/index.ts";
import { SCRIPTS } from "../../../src/protocol/all.ts";

/** A connection of @tursodatabase/serverless, whose next UPDATE fails after it was executed if `errors` has an entry. */
function createRemoteClient(db: DatabaseSync, errors: Error[] = []) {
  class Connection {
    async all(sql: string, args: string[]): Promise<unknown> {
      const rows = db.prepare(sql).all(...args);
      if (/\bUPDATE\b/.test(sql) && errors.length) throw errors.shift();
      return rows;
    }
    prepare() {}
    batch() {}
    reconnect() {}
    close() {}
  }
  return new Connection();
}

function createD1(db: DatabaseSync) {
  class D1Database {
    prepare(sql: string) {
      return { bind: (...args: string[]) => ({ all: async () => ({ results: db.prepare(sql).all(...args) }) }) };
    }
    batch() {}
  }
  return new D1Database();
}

function openDatabase(): DatabaseSync {
  const db = new DatabaseSync(":memory:");
  onTestFinished(() => db.close());
  return db;
}

/** Acquires a lock, calls `beforeRelease`, and resolves to the copies of the release. */
async function countCopiesOfRelease(store: Transport, beforeRelease: () => unknown = () => {}): Promise<number> {
  const onCopy = vi.fn();
  const counted: Transport["eval"] = (script, keys, args, timeout) => store.eval(script, keys, args, timeout, onCopy);
  await using locks = createLocks({ ...store, eval: counted });
  const lease = await locks.acquire("job");
  await beforeRelease();
  onCopy.mockClear();

  expect(await lease.release()).toBe(true);
  return onCopy.mock.calls.length;
}

test("a release has one copy", async () => {
  expect(await countCopiesOfRelease(database(openDatabase()))).toBe(1);
  expect(await countCopiesOfRelease(database(createRemoteClient(openDatabase())))).toBe(1);
  expect(await countCopiesOfRelease(database(createD1(openDatabase())))).toBe(1);
});

test("a retry after a conflict is no further copy", async () => {
  const db = openDatabase();
  let conflicts = 0;
  const prepare = (sql: string) => (/\bUPDATE\b/.test(sql) && conflicts-- > 0 ? { all: () => [] } : db.prepare(sql));

  expect(await countCopiesOfRelease(database({ prepare }), () => (conflicts = 2))).toBe(1);
});

test.for([
  { sender: "the scheduler", error: Object.assign(new Error("read ECONNRESET"), { code: "ECONNRESET" }) },
  { sender: "the HTTP retry", error: new Error("SERVER_ERROR: Server returned HTTP status 502") },
])("a write that $sender repeats is a second copy", async ({ error }) => {
  const errors: Error[] = [];
  const store = database(createRemoteClient(openDatabase(), errors));

  expect(await countCopiesOfRelease(store, () => errors.push(error))).toBe(2);
});

test("an HTTP client reports no copy in Deno, which resends its requests", async () => {
  vi.stubGlobal("Deno", {});
  const store = database(createRemoteClient(openDatabase()));
  vi.unstubAllGlobals();

  expect(await countCopiesOfRelease(store)).toBe(0);
});

test.for([
  { name: "Turso", create: createRemoteClient, method: "all" },
  { name: "D1", create: createD1, method: "prepare" },
])("$name reports no copy once its method has been replaced", async ({ create, method }) => {
  const client = Object(create(openDatabase()));
  const replaceMethod = () => (client[method] = client[method].bind(client));

  expect(await countCopiesOfRelease(database(client), replaceMethod)).toBe(0);
});

test("a remote libSQL client reports no copy, because it hides its fetch", async () => {
  const db = openDatabase();
  class HttpClient {
    async execute({ sql, args }: { sql: string; args: string[] }) {
      return { rows: db.prepare(sql).all(...args) };
    }
    batch() {}
  }

  expect(await countCopiesOfRelease(database(new HttpClient()))).toBe(0);
});

test("a bare query function reports no copy", async () => {
  const query = vi.fn(() => Promise.reject(new Error("unavailable")));
  const onCopy = vi.fn();

  await expect(database({ query }).eval(SCRIPTS.release, ["a", "b"], ["token"], 5000, onCopy)).rejects.toThrow();

  expect(query).toHaveBeenCalled();
  expect(onCopy).not.toHaveBeenCalled();
});
