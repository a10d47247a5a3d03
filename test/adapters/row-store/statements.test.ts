// What the row store sends, over a real SQLite database whose statements a test can watch and fail.
import { DatabaseSync } from "node:sqlite";
import { expect, onTestFinished, test, vi } from "vitest";
import { database } from "../../../adapters/database.ts";
import type { AcquireOptions, Locks } from "../../../src/index.ts";
import { FLIGHT_STORE } from "../../../src/protocol/flight-scripts.ts";
import { flightKeysOf, type Keys, keysOf } from "../../../src/protocol/keys.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { failsWith } from "../../support/outcome.ts";
import { Interceptor, patientLocks } from "../../support/stores/intercept.ts";

async function setUp() {
  const db = new DatabaseSync(":memory:");
  onTestFinished(() => db.close());
  /** While it stalls, a write is visible to later reads, but fails because no replica has confirmed it. */
  const replica = { stalls: false };
  const sent = new Interceptor(async (text, values) => {
    const rows = db.prepare(text).all(...values);
    if (replica.stalls && !text.startsWith("SELECT")) throw new Error("no response");
    return rows;
  });
  const execute = async ({ sql, args }: { sql: string; args: string[] }) => ({ rows: await sent.query(sql, args) });
  const backend = database({ execute, batch() {} });
  const locks = patientLocks(backend);
  const other = patientLocks(database(db));
  await other.request("a", () => {});
  const verbs = () => sent.statements.map((text) => text.slice(0, 6)).join(" ");
  return { db, backend, locks, other, sent, verbs, replica };
}

test.each<[string, (locks: Locks, options: AcquireOptions) => Promise<unknown>]>([
  ["an exclusive lock", (locks, options) => locks.acquire("a", options)],
  ["a lock without a fencing token", (locks, options) => locks.acquire("a", { ...options, fence: false })],
  ["a fair lock", (locks, options) => locks.acquire("a", { ...options, fair: true })],
  ["a permit", (locks, options) => locks.acquire("a", { ...options, limit: 2 })],
  ["a stolen lock", (locks, options) => locks.acquire("a", { ...options, steal: true })],
  ["a single-flight call", (locks, options) => singleFlight(locks, "a", { ...options, keep: 0 } as never, () => {})],
])("a retry that reads its own unconfirmed write is not granted %s", async (_, acquire) => {
  const { locks, replica } = await setUp();
  replica.stalls = true;
  await failsWith("BACKEND", acquire(locks, { maxAttempts: 4, retry: { min: 1, max: 1 } }));
  replica.stalls = false;
});

test("an extension does not count on the longer TTL of an unconfirmed one", async () => {
  const { locks, replica } = await setUp();
  const lease = await locks.acquire("a", { commandTimeout: 200 });
  replica.stalls = true;
  await failsWith("BACKEND", lease.extend("1h"));
  await failsWith("BACKEND", lease.extend("30m"));
  replica.stalls = false;
});

test("a repeated request does not count on the unconfirmed start of a scheduled run", async () => {
  const { backend, locks, replica } = await setUp();
  const { token } = await locks.acquire("a");
  const keys = flightKeysOf(keysOf("lock:", "a") as Keys);
  const storeStart = () => backend.eval(FLIGHT_STORE, keys, [token, "60000", "1 =start"]);
  replica.stalls = true;

  await expect(storeStart()).rejects.toThrow("no response");
  await expect(storeStart()).rejects.toThrow("no response");
  replica.stalls = false;
});

test("an uncontended lock takes three statements, also after a renewal", async () => {
  const { locks, sent, verbs } = await setUp();
  await locks.request("a", () => {});
  expect(verbs()).toBe("SELECT UPDATE UPDATE");
  const lease = await locks.acquire("a");
  await lease.extend("1h");
  sent.reset();
  expect(await lease.release()).toBe(true);
  expect(verbs()).toBe("UPDATE");
  expect((await locks.query("a")).held).toBe(false);
});

test("a release without a read does not free the lock of a caller that stole it", async () => {
  const { locks, other } = await setUp();
  const lease = await locks.acquire("a");
  const stolen = await other.acquire("a", { steal: true });
  expect(await lease.release()).toBe(false);
  expect(await stolen.verify()).toBe(true);
});

test("a release hands the lock to a waiter that has joined the queue since the last write", async () => {
  const { locks, other } = await setUp();
  const lease = await locks.acquire("a", { fair: true });
  const waiting = other.acquire("a", { fair: true });
  await expect.poll(async () => (await other.query("a")).waiting).toBe(1);
  await lease.release();
  expect(await locks.tryAcquire("a")).toBeNull();
  expect((await waiting).fence).toBeGreaterThan(lease.fence);
});

test("a release that sets an expiry reads the database's time first", async () => {
  const { locks, sent, verbs } = await setUp();
  const lease = await locks.acquire("a", { minHold: "1m" });
  sent.reset();
  await lease.release();
  expect(verbs()).toBe("SELECT UPDATE");
});

test("the release of a lock that may have expired reads the row first", async () => {
  const { locks, sent, verbs } = await setUp();
  const lease = await locks.acquire("a");
  const now = vi.spyOn(Date, "now").mockReturnValue(Date.now() + 300_001);
  onTestFinished(() => now.mockRestore());
  sent.reset();
  await lease.release();
  expect(verbs()).toBe("SELECT UPDATE");
});

test("a write leaves the index alone, unless the row has to live for a different time", async () => {
  const { db, locks, sent } = await setUp();
  // In the middle of an hour, so that no expiry is rounded differently from the one before it.
  const maxHold = 3_600_000 * 1.5 - ((Date.now() + 300_000) % 3_600_000);
  const lives = () => db.prepare("SELECT lives FROM holdfast_locks").get()?.lives as number;
  await locks.request("a", { maxHold }, () => {});
  sent.reset();
  const lease = await locks.acquire("a", { maxHold });
  expect(sent.statements[1]).not.toContain("lives");
  await lease.extend("10h");
  expect(lives()).toBeGreaterThanOrEqual(lease.expiresAt);
});

test("the callers of one batch parse the row's sets once, however many they are", async () => {
  const { other } = await setUp();
  const parse = vi.spyOn(JSON, "parse");
  onTestFinished(() => parse.mockRestore());
  const leases = await Promise.all(Array.from({ length: 500 }, () => other.acquire("a", { mode: "shared" })));
  await Promise.all(leases.map((lease) => lease.extend("1h")));
  await Promise.all(leases.slice(0, 20).map(() => other.query("a")));
  await Promise.all(leases.map((lease) => lease.release()));
  expect(parse.mock.calls.length).toBeLessThan(30);
});
