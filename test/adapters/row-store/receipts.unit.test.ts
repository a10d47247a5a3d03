import { DatabaseSync } from "node:sqlite";
import { afterAll, expect, test } from "vitest";
import { createSqliteDialect } from "../../../adapters/database/sqlite/dialect.ts";
import { database } from "../../../adapters/database.ts";
import { HOUR } from "../../../adapters/row-store/row.ts";
import { type Doubling, withDoubledReleases } from "../../support/stores/doubled-releases.ts";
import { patientLocks } from "../../support/stores/intercept.ts";
import { testReceipts } from "../../support/stores/receipts.ts";

const db = new DatabaseSync(":memory:");
afterAll(() => db.close());

testReceipts("SQLite", () => ({ transport: database(db), async close() {} }));

/** A database whose clock stands at `time.now`, shortly before a full hour, to which a row's life is rounded up. */
function setUp() {
  const time = { now: Date.UTC(2050, 0) + HOUR - 70_000 };
  const prepare = (sql: string) => db.prepare(sql.replaceAll("'now'", `${time.now / 1000}, 'unixepoch'`));
  const openLocks = (doubling: Doubling) => patientLocks(withDoubledReleases(database({ prepare }), doubling));
  const sweep = () => prepare(createSqliteDialect().sweepSql).run();
  return { time, openLocks, sweep };
}

test.for([
  { release: "without a read", limit: 1 },
  { release: "with a read", limit: 2 },
])("a receipt and its row last 30 seconds from a release $release", async ({ release, limit }) => {
  const { time, openLocks, sweep } = setUp();
  const outcomes: string[] = [];
  function between(): void {
    time.now += 30_000;
    sweep();
  }
  const lease = await openLocks({ between, outcomes }).acquire(release, { fence: false, ttl: "1m", limit });

  time.now += 45_000;
  await lease.release();

  expect(outcomes).toEqual(["freed"]);
});

test("the next write drops a list that has expired", async () => {
  const { time, openLocks } = setUp();
  const locks = openLocks({});
  const readState = () => db.prepare("SELECT state FROM holdfast_locks WHERE key = 'lock:quiet'").get()?.state;
  await locks.request("quiet", { ttl: "1m" }, () => {});
  expect(readState()).toContain("receipts:");

  time.now += 90_001;
  await using _lease = await locks.acquire("quiet");

  expect(readState()).not.toContain("receipts:");
});
