// Which reads and writes may share a statement, over a real SQLite database.
import { DatabaseSync } from "node:sqlite";
import { setImmediate } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { adaptClient } from "../../../adapters/database/clients.ts";
import { createSqliteDialect } from "../../../adapters/database/sqlite/dialect.ts";
import { Table } from "../../../adapters/database/table.ts";
import type { RowStore, Write } from "../../../adapters/row-store/store.ts";
import { createRowTransport } from "../../../adapters/row-store/transport.ts";
import { QUEUE_PREFIX, RESULT_PREFIX } from "../../../src/protocol/keys.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { outcome } from "../../support/outcome.ts";
import { patientLocks } from "../../support/stores/intercept.ts";
import { namesOf } from "../../support/stores/shared-writes.ts";

const NAMES = namesOf(20);

const burst = <Result>(call: (name: string) => Promise<Result>) => Promise.all(NAMES.map(call));

/** Locks on a store that takes a turn of the event loop for each statement, and records the shared ones. */
function setUp({ sharesProcess = true, hasTable = true, losesFirstRace = false } = {}) {
  const db = new DatabaseSync(":memory:");
  onTestFinished(() => db.close());
  const dialect = createSqliteDialect();
  if (hasTable) db.exec(dialect.schema);
  const { query } = adaptClient(db);
  const table = new Table((text, values) => setImmediate().then(() => query(text, values)), dialect);

  const shared = { reads: [] as string[], writes: [] as Write[][] };
  const raced = new Set<string>();
  async function write({ lock, change }: Write) {
    if (!losesFirstRace || raced.has(lock)) return table.write(lock, change);
    raced.add(lock);
    return "conflict";
  }
  const store: RowStore = {
    read: (lock, options) => table.read(lock, options),
    reserve: (lock, reservation) => table.reserve(lock, reservation),
    write: (lock, change) => write({ lock, change }),
    list: (prefix) => table.list(prefix),
    readTogether(locks) {
      shared.reads.push(...locks);
      return Promise.all(locks.map((lock) => table.read(lock, { isInspection: false })));
    },
    writeTogether(writes) {
      shared.writes.push(writes);
      return Promise.all(writes.map(write));
    },
  };
  const locks = patientLocks(createRowTransport(store, { sharesProcess }, { server: "SQLite", advice: "Check it" }));
  return { locks, shared, reset: () => Object.assign(shared, { reads: [], writes: [] }) };
}

const NOTHING = { reads: [], writes: [] };

test("a release without a read shares its write", async () => {
  const { locks, shared, reset } = setUp();
  const leases = await burst((name) => locks.acquire(name));
  reset();

  await Promise.all(leases.map((lease) => lease.release()));

  expect(shared.reads).toEqual([]);
  expect(shared.writes.flat().length).toBeGreaterThan(NAMES.length / 2);
});

test("a client that may serve several requests of a Worker shares no read or write", async () => {
  const { locks, shared } = setUp({ sharesProcess: false });

  await burst((name) => locks.request(name, () => {}));

  expect(shared).toEqual(NOTHING);
});

test("renewals share no read or write", async () => {
  const { locks, shared, reset } = setUp();
  const leases = await burst((name) => locks.acquire(name));
  reset();

  await Promise.all(leases.map((lease) => lease.extend("1h")));

  expect(shared).toEqual(NOTHING);
});

test("inspections share no read", async () => {
  const { locks, shared } = setUp();

  await burst((name) => locks.query(name));

  expect(shared).toEqual(NOTHING);
});

test("a retry shares no read or write", async () => {
  const { locks, shared } = setUp({ losesFirstRace: true });

  await burst((name) => locks.acquire(name));

  for (const rows of [shared.reads, shared.writes.flat().map(({ lock }) => lock)]) {
    expect(rows.length).toBeGreaterThan(0);
    expect(rows).toEqual([...new Set(rows)]);
  }
});

test("the rows of semaphores share their writes", async () => {
  const { locks, shared } = setUp();

  await burst((name) => locks.acquire(name, { limit: 2 }));

  expect(shared.writes.flat().length).toBeGreaterThan(NAMES.length / 2);
});

test.each([
  { length: 900, isShared: true },
  { length: 1001, isShared: false },
])("a write that stores a result of $length characters is shared: $isShared", async ({ length, isShared }) => {
  const { locks, shared } = setUp();

  await burst((name) => singleFlight(locks, name, { keep: "1m" }, () => "x".repeat(length)));

  expect(shared.writes.flat().some(({ change }) => RESULT_PREFIX in change.state)).toBe(isShared);
});

test("a row with a queue is written alone", async () => {
  const { locks, shared, reset } = setUp();
  await burst((name) => locks.acquire(name));
  reset();

  await burst((name) => outcome(locks.acquire(name, { fair: true, wait: 200 })));

  expect(shared.writes.flat().filter(({ change }) => QUEUE_PREFIX in change.state)).toEqual([]);
});

test("a write that has to create the table goes alone", async () => {
  const { locks, shared } = setUp({ hasTable: false });

  await burst((name) => locks.acquire(name));

  expect(shared.writes.flat().filter(({ change }) => change.version === 1)).toEqual([]);
});

test("inserts and updates stay apart", async () => {
  const { locks, shared } = setUp();
  for (const name of NAMES.filter((_, index) => index % 2)) await locks.request(name, () => {});

  await burst((name) => locks.acquire(name));

  const kinds = shared.writes.map((writes) => [...new Set(writes.map(({ change }) => !change.from.version))].join());
  expect(new Set(kinds)).toEqual(new Set(["true", "false"]));
});
