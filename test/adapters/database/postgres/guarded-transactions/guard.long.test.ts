import { setTimeout as sleep } from "node:timers/promises";
import postgres from "postgres";
import { afterAll, describe, expect, test } from "vitest";
import { database } from "../../../../../adapters/database.ts";
import { createLocks } from "../../../../../src/index.ts";
import { poolAt } from "../../../../support/drivers/postgres.ts";
import { failsWith } from "../../../../support/outcome.ts";
import { startPgBouncer } from "../../../../support/servers/pgbouncer.ts";
import { startPostgres } from "../../../../support/servers/postgres.ts";
import { LEVELS } from "./support/guard-fixture.ts";
import { staleHolders } from "./support/stale-holders.ts";

const server = await startPostgres();
const pooler = await startPgBouncer(server);
afterAll(() => pooler.stop().then(server.stop));

describe.each([
  ["directly", server.url],
  ["through PgBouncer", pooler.url],
])("stale holders for 20 s, %s", (way, url) => {
  test.concurrent.each(LEVELS)("lose updates only without the guard: %s", async (level) => {
    const end = performance.now() + 20_000;
    const run = (isGuarded: boolean) => staleHolders(url, level, isGuarded, () => performance.now() > end);
    const [guarded, unguarded] = await Promise.all([run(true), run(false)]);
    console.log(way, level, JSON.stringify({ guarded, unguarded }));
    expect(guarded).toMatchObject({ lost: 0, conflicts: 0 });
    expect(guarded.late).toBeGreaterThan(0);
    expect(guarded.refused).toBeGreaterThan(0);
    expect(unguarded.lost).toBeGreaterThan(0);
  });
});

test.each([
  ["pg", () => poolAt(pooler.url)],
  ["postgres.js", () => postgres(pooler.url, { prepare: false })],
])("behind PgBouncer, %s guards, polls, and reports the reason once", async (name, connect) => {
  const [own, db] = [connect(), connect()];
  const store = database(own);
  const reports: string[] = [];
  const locks = createLocks(store, { wait: "1m", onEvent: ({ error }) => error && reports.push(error.message) });
  const others = createLocks(store);
  for (let round = 0; round < 3; round++) {
    const holder = await others.acquire(name);
    const waiters = [1, 2, 3].map((n) => locks.request(name, (lease) => store.transaction(db, lease, () => n)));
    await expect.poll(() => reports.length, { message: "the waiters reported nothing" }).toBeGreaterThan(0);
    await sleep(1000);
    await holder.release();
    expect(await Promise.all(waiters)).toEqual([1, 2, 3]);
    await failsWith(
      "LOST",
      store.transaction(db, holder, () => {}),
    );
  }
  expect(reports).toEqual([expect.stringMatching(/LISTEN receives no notifications.*wakeups: false/s)]);
  await Promise.all([locks.close(), others.close()]);
  await Promise.all([own.end(), db.end()]);
});
