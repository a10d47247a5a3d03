import { writeFileSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { database } from "../../../../adapters/database.ts";
import { conformance } from "../../../../src/conformance/index.ts";
import { createLocks, type Lease } from "../../../../src/index.ts";
import { Clients, close, type Kind, SQLITE } from "../../../support/drivers/sql-clients.ts";
import { expectBackendError } from "../../../support/outcome.ts";
import { runCommand } from "../../../support/processes/command.ts";
import { storageFolder } from "../../../support/servers/storage-folder.ts";
import { testD1Conformance, testDatabaseConformance } from "../support/conformance.ts";
import { takeTurns } from "../support/crowd.ts";
import { useD1 } from "./support/d1.ts";
import { TABLE_WITHOUT_CHECK } from "./support/declared-table.ts";

const ODD = 'it\'s "?" $1 :a %00 \0 \\ ; --\n🔒';
const LATE = "this lease is not the last one of its lock";
const SET = { nx: true, px: 600_000 } as const;

const clients = new Clients();
let folder: ReturnType<typeof storageFolder>;
beforeAll(() => {
  folder = storageFolder();
});
afterAll(async () => {
  await clients.close();
  folder.remove();
});

let files = 0;
const newFile = () => `${folder.path}/${files++}`;

/**
 * Creates locks in a new file, and a separate connection for the application. Both use the same driver, because two
 * copies of SQLite in one process do not see each other's file locks.
 */
function setUp(kind: (typeof SQLITE)[number]) {
  const file = newFile();
  const [client, db] = [clients.open(kind, file), clients.open(kind, file)];
  const store = database(client);
  const column = async (text: string) =>
    ("batch" in db ? (await db.execute(text)).rows : db.prepare(text).all()).map((row) => Object.values(row)[0]);
  const run = async (text: string) => ("batch" in db ? db.executeMultiple(text) : db.exec(text));
  /** Opens a transaction with this statement, and resolves to a function that commits it. */
  async function begin(text: string): Promise<() => unknown> {
    if (!("batch" in db)) return run(`BEGIN; ${text}`).then(() => () => run("COMMIT"));
    const tx = await db.transaction("deferred");
    await tx.execute(text);
    return () => tx.commit();
  }
  async function write(lease: Lease, note: string): Promise<unknown> {
    const texts = [
      store.guard(lease),
      "CREATE TABLE IF NOT EXISTS notes (text)",
      `INSERT INTO notes VALUES ('${note}')`,
    ];
    if ("batch" in db) return db.batch(texts);
    db.exec("BEGIN");
    try {
      return texts.map((text) => db.prepare(text).run());
    } finally {
      db.exec("COMMIT");
    }
  }
  return { client, store, locks: createLocks(store), column, run, begin, write };
}

// node:sqlite has its own file.
for (const kind of SQLITE.filter((each) => each !== "node:sqlite"))
  testDatabaseConformance(kind, () => `${folder.path}/conformance`, { suite: conformance });

describe.each(SQLITE)("%s", (kind) => {
  test.each(["invoice", ODD])("the guard of %j passes until another caller has acquired the lock", async (name) => {
    const { locks, write, column } = setUp(kind);
    const lease = await locks.acquire(name);
    await write(lease, "held");
    await lease.release();
    await write(lease, "still the last");
    await locks.request(name, (next) => write(next, "next"));
    await expect(write(lease, "late")).rejects.toThrow(LATE);
    expect(await column("SELECT * FROM notes")).toEqual(["held", "still the last", "next"]);
  });

  test("the guard rejects a stale holder even if the table lacks its CHECK", async () => {
    const { locks, run, write, column } = setUp(kind);
    await run(TABLE_WITHOUT_CHECK);
    const stale = await locks.request("a", (lease) => lease);
    await locks.request("a", (lease) => write(lease, "current"));

    await expect(write(stale, "stale")).rejects.toThrow("UNIQUE constraint failed");

    expect(await column("SELECT * FROM notes")).toEqual(["current"]);
    expect(await column("SELECT key FROM holdfast_locks")).toEqual(["lock:a"]);
  });

  test("the guard of a multi-key lock fails once another caller has acquired one key, even without a fencing token", async () => {
    const { locks, write } = setUp(kind);
    const lease = await locks.request(["a", "b"], (both) => write(both, "held").then(() => both));
    await locks.request("b", { fence: false }, () => {});
    await expect(write(lease, "late")).rejects.toThrow(LATE);
  });

  test.each(["wal", "delete"])(
    "a grant waits for a guarded transaction, and is then committed: journal %s",
    async (mode) => {
      const { client, store, locks, run, begin, column } = setUp(kind);
      await run(`PRAGMA journal_mode = ${mode}`);
      if ("exec" in client) client.exec("PRAGMA busy_timeout = 0");
      const commit = await begin(await locks.request("a", (lease) => store.guard(lease)));
      const next = locks.acquire("a", { wait: "1m" });
      expect(await Promise.race([next, sleep(100, "waits")])).toBe("waits");
      await commit();
      const { fence } = await next;
      expect(await column("SELECT fence FROM holdfast_locks")).toEqual([fence]);
      await locks.close();
    },
  );

  test("a grant is committed even if a reader delays its commit", async () => {
    const { client, locks, begin, column } = setUp(kind);
    if ("exec" in client) client.exec("PRAGMA busy_timeout = 0");
    await locks.request("a", () => {});
    const commit = await begin("SELECT * FROM holdfast_locks");
    const [{ fence }] = await Promise.all([locks.acquire("a", { wait: "1m" }), sleep(100).then(commit)]);
    expect(await column("SELECT fence FROM holdfast_locks")).toEqual([fence]);
    await locks.close();
  });

  test("a read that found the file busy leaves no lock on it", async () => {
    const { client, locks, begin, run } = setUp(kind);
    if ("exec" in client) client.exec("PRAGMA busy_timeout = 0");
    await locks.request("a", () => {});
    // A write that outgrows the cache also blocks readers.
    const commit = await begin("CREATE TABLE large AS SELECT randomblob(20000000)");
    await Promise.all([locks.request("a", { wait: "1m" }, () => {}), sleep(50).then(commit)]);
    await run("CREATE TABLE small (id)");
  });

  test("a loop of acquisitions lets timers run, and does not depend on them", async () => {
    const { locks } = setUp(kind);
    let hasFired = false;
    setTimeout(() => {
      hasFired = true;
    }, 20);
    vi.useFakeTimers({ toFake: ["setTimeout", "setImmediate"] });
    onTestFinished(() => void vi.useRealTimers());
    for (let item = 0; !hasFired && item < 20_000; item++) await locks.request(`${item}`, () => {});
    expect(hasFired).toBe(true);
  });

  test("query and list do not create the table, and the schema creates one that works", async () => {
    const { store, locks, run, column } = setUp(kind);
    expect((await locks.query("a")).held).toBe(false);
    for await (const { name } of locks.list()) expect.unreachable(name);
    expect(await column("SELECT name FROM sqlite_master")).toEqual([]);
    await run(store.schema);
    await locks.request("a", () => {});
  });

  test("the schema can run twice, and keeps the locks that are held", async () => {
    const { store, locks, run } = setUp(kind);
    await run(store.schema);
    await using lease = await locks.acquire("a");
    await run(store.schema);
    expect(await lease.verify()).toBe(true);
  });

  test("inserts sweep expired rows, and only those", async () => {
    const { store, run, column } = setUp(kind);
    await run(`${store.schema} INSERT INTO holdfast_locks VALUES ('old', 1, 0, 0, 0, 1, '{}')`);
    const keys = () => column("SELECT key FROM holdfast_locks");
    let made = 0;
    while ((await keys()).includes("old") && made < 1000) await store.set(`new:${made++}`, "x", SET);
    expect(await keys()).toHaveLength(made);
  });

  test("errors have advice for an unrelated table with the same name, and for a closed client", async () => {
    const { client, locks, run } = setUp(kind);
    await run("CREATE TABLE holdfast_locks (id)");
    await expectBackendError(locks.acquire("a"), /no such column/, /the "table" option/);
    await close(client);
    await expectBackendError(
      locks.acquire("a"),
      /^Could not .*the database/,
      /Close the locks before closing their client/,
    );
  });
});

describe("@libsql/client, while a write that outgrows the cache blocks readers", () => {
  const LARGE_WRITE = "CREATE TABLE large AS SELECT randomblob(20000000)";

  test("the application can commit that write on the locks' client", async () => {
    const client = clients.open("libSQL", newFile());
    await using locks = createLocks(database(client));
    await locks.request("a", () => {});
    const tx = await client.transaction("write");
    await tx.execute(LARGE_WRITE);

    await Promise.all([locks.request("a", { wait: "1m" }, () => {}), sleep(50).then(() => tx.commit())]);

    expect((await client.execute("SELECT 1 FROM large")).rows).toHaveLength(1);
  });

  test("a read leaves no lock on the file if that write began just before it", async () => {
    const file = newFile();
    const [client, db] = [clients.open("libSQL", file), clients.open("libSQL", file)];
    await using locks = createLocks(database(client));
    await locks.request("a", () => {});
    const execute = client.execute.bind(client);
    vi.spyOn(client, "execute").mockImplementationOnce(async (statement) => {
      const tx = await db.transaction("write");
      await tx.execute(LARGE_WRITE);
      return execute(statement).finally(() => tx.commit());
    });

    await locks.query("a");

    await expect(db.execute("CREATE TABLE small (id)")).resolves.toBeDefined();
  });
});

test("callers in several processes take turns in one new file", () => takeTurns(SQLITE, newFile(), 5, 4));

test.each(["node:sqlite", "better-sqlite3", "libsql's Database"] satisfies Kind[])(
  "%s: locks never join the application's transaction",
  async (kind) => {
    const db = clients.open(kind, ":memory:");
    db.exec("BEGIN");
    await expectBackendError(
      createLocks(database(db)).acquire("a"),
      /a transaction is open/,
      /a connection of their own/,
    );
  },
);

test("errors have advice for a file that is read-only or is not a database", async () => {
  const file = newFile();
  writeFileSync(file, "");
  using readOnly = new DatabaseSync(file, { readOnly: true });
  await expectBackendError(createLocks(database(readOnly)).acquire("a"), /readonly/, /Open the file for writing/);
  writeFileSync(file, "text ".repeat(100));
  await expectBackendError(
    createLocks(database(clients.open("node:sqlite", file))).acquire("a"),
    /not a database/,
    /Check the database name/,
  );
});

/** An in-memory database. `before` receives each statement with its values, and may throw. */
function watched(before: (statement: string) => void) {
  const db = clients.open("node:sqlite", ":memory:");
  function prepare(text: string) {
    function all(...values: string[]) {
      before(`${text} ${values}`);
      return db.prepare(text).all(...values);
    }
    return { all, run: all };
  }
  return { db, store: database({ prepare }) };
}

test("the index is created even if the file is busy on the first attempt", async () => {
  let tries = 0;
  const { db, store } = watched((statement) => {
    if (statement.startsWith("CREATE INDEX") && !tries++) throw new Error("database is locked");
  });
  await store.set("a", "x", SET);
  expect(db.prepare("SELECT * FROM sqlite_master WHERE name = 'holdfast_locks_lives'").all()).toHaveLength(1);
});

test("a statement is not retried if the client already blocked the process for a long time", async () => {
  let tries = 0;
  const { store } = watched(() => {
    if (!tries++) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1600);
    throw new Error("database is locked");
  });
  await expect(store.set("a", "x", SET)).rejects.toMatchObject({ hint: expect.stringMatching(/transactions short/) });
  expect(tries).toBe(1);
});

test("a rejected step does not fail the steps that shared its write", async () => {
  let rejections = 0;
  const { store } = watched((statement) => {
    if (statement.includes("large") && ++rejections) throw new Error("string or blob too big");
  });
  const large = store.set("a", "large", SET).catch(({ definitive }) => definitive && "rejected");
  expect(await store.set("a", "small", SET)).toBe("OK");
  // The steps are retried separately, so the large one may also find the lock held.
  expect(["rejected", null]).toContain(await large);
  expect(rejections).toBeGreaterThan(0);
});

test("the error for a Worker's request limit has advice", async () => {
  const { store } = watched(() => {
    throw new Error("Too many API requests by single worker invocation.");
  });
  await expectBackendError(createLocks(store).acquire("a"), /Too many/, /subrequest limit of this Worker/);
});

test("the table option accepts a keyword, and rejects names that would need escaping", async () => {
  const db = clients.open("node:sqlite", ":memory:");
  for (const table of ["", "Locks", "main.locks", 'a"b']) expect(() => database(db, { table })).toThrow(TypeError);
  for (const table of ["order", undefined]) expect(await database(db, { table }).set("a", "x", SET)).toBe("OK");
});

test("a drizzle-kit push without a table filter keeps the application's cascading rows on D1", async () => {
  const child = `${import.meta.dirname}/support/drizzle-push-child.ts`;

  const { stdout } = await runCommand(process.execPath, [child], { timeout: 100_000 });

  expect(stdout).toContain("Orders: 3\n");
});

describe("D1 in workerd", () => {
  const run = useD1();
  testD1Conformance(run, { suite: "published" });

  test("the guard fails the batch of a stale holder", async () => {
    expect(await run({ task: "batches", name: ODD })).toEqual({
      refusal: expect.stringContaining(LATE),
      notes: ["in time"],
    });
  });

  test("an uncontended lock takes three queries, and writes two rows", async () => {
    // Once an hour, a lock also moves its row's index entry.
    expect(await run({ task: "billed" })).toContainEqual({ queries: 3, rows: 2 });
  });

  test("neither a binding nor a session repeats its requests as often as a pool", async () => {
    expect(await run({ task: "connection" })).toEqual(["unset", "unset"]);
  });

  test("a session batches each read with a write, which only the primary can serve", async () => {
    expect(await run({ task: "session" })).toEqual({ verified: [true, false], unbatchedReads: 0 });
  });

  test("a result that is too large reaches its caller, and the lock is released without it", async () => {
    const errors = [expect.stringMatching(/^.{0,300}a smaller result/)];
    expect(await run({ task: "largeResult" })).toEqual({ length: 9_000_000, errors, next: "small" });
  });
});
