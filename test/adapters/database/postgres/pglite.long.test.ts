import { PGlite } from "@electric-sql/pglite";
import { drizzle } from "drizzle-orm/pglite";
import { expect, test } from "vitest";
import { database } from "../../../../adapters/database.ts";
import { createLocks } from "../../../../src/index.ts";
import { failsWith } from "../../../support/outcome.ts";

test("in PGlite a loop of acquisitions lets timers run", async () => {
  await using client = new PGlite();
  await using locks = createLocks(database(client), { commandTimeout: "30s", wait: "1m" });
  await locks.request("creates the table", () => {});
  const signal = AbortSignal.timeout(50);
  for (let item = 0; !signal.aborted && item < 5000; item++) await locks.request(`${item}`, () => {});
  expect(signal.aborted).toBe(true);
});

test("in PGlite the guard rejects a stale holder, and sets no idle timeout, which would hang the process", async () => {
  await using client = new PGlite();
  const store = database(client);
  await using locks = createLocks(store, { commandTimeout: "30s", wait: "1m" });
  const lease = await locks.acquire("a");
  const show = () =>
    store.transaction(drizzle(client), lease, (tx) => tx.execute("SHOW idle_in_transaction_session_timeout"));
  expect((await show()).rows).toEqual([{ idle_in_transaction_session_timeout: "0" }]);
  await locks.forceRelease("a");
  await failsWith("LOST", show());
});
