import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { database } from "../../../../adapters/database.ts";
import { createLocks, type Locks } from "../../../../src/index.ts";
import { poolAt } from "../../../support/drivers/postgres.ts";
import { expectBackendError } from "../../../support/outcome.ts";
import { startPostgres } from "../../../support/servers/postgres.ts";
import { patientLocks } from "../../../support/stores/intercept.ts";

// The standby has a lock table and one lease but replicates nothing, which simulates replication lag.
const [first, second] = await Promise.all([startPostgres(), startPostgres()]);
const [primary, standby] = [poolAt(first.url), poolAt(second.url)];
afterAll(() => Promise.all([primary.end().finally(first.stop), standby.end().finally(second.stop)]));

const store = database(standby, { wakeups: false });
const serialized = (await createLocks(store, { ttl: "10m" }).acquire("replicated")).handOver();
await standby.query("COPY (SELECT WHERE false) TO PROGRAM 'touch standby.signal'");
await second.crash();
await second.start();

async function names(locks: Locks): Promise<string[]> {
  const found: string[] = [];
  for await (const { name } of locks.list()) found.push(name);
  return found;
}

test("the guard rejects a standby", async () => {
  const lease = patientLocks(store).restore(serialized);
  await expect(store.transaction(standby, lease, () => {})).rejects.toThrow(/standby.*primary/);
});

test("a standby can be inspected, but does not confirm a lease", async () => {
  expect(await names(patientLocks(store))).toEqual(["replicated"]);

  // The rejection is retried until "commandTimeout", and the last retry could time out. Skip past it instead.
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const query = (text: string, values: string[]) =>
    standby.query(text, values).finally(() => vi.advanceTimersByTime(30_000));
  const locks = patientLocks(database({ query }), { commandTimeout: "30s" });
  await expectBackendError(locks.restore(serialized).verify(), /read-only/, /primary/);
});

test("behind a proxy that sends plain SELECTs to a standby, every read reaches the primary", async () => {
  const query = (text: string, values: string[]) =>
    (/\b(INSERT|UPDATE|DELETE|DO)\b/.test(text) ? primary : standby).query(text, values);
  const locks = patientLocks(database({ query }));
  const lease = await locks.acquire("a");
  expect(await lease.verify()).toBe(true);
  expect(await names(locks)).toEqual(["a"]);
  expect(await locks.forceRelease("a")).toBe(true);
  expect(await locks.restore(serialized).verify()).toBe(false);
});

test("every read mentions now(), which keeps Hyperdrive from caching it", async () => {
  const reads: string[] = [];
  function query(text: string, values: string[]) {
    if (!/AS outcome|^DO /.test(text)) reads.push(text);
    return primary.query(text, values);
  }
  const locks = patientLocks(database({ query }));
  await locks.request("b", (lease) => Promise.all([lease.verify(), names(locks)]));
  expect(reads.length).toBeGreaterThan(3);
  expect(reads.filter((text) => !text.includes("now()"))).toEqual([]);
});
