import { afterAll, onTestFinished, test } from "vitest";
import { database } from "../../../adapters/database.ts";
import { poolAt } from "../../support/drivers/postgres.ts";
import { type Block, checkLongLists } from "../../support/long-lists.ts";
import { startPostgres } from "../../support/servers/postgres.ts";
import { guardFixture } from "./guard-fixture.ts";

const server = await startPostgres();
const { pool, store, expire, close } = guardFixture(server.url);
afterAll(() => close().finally(server.stop));

test("overlapping long lists take turns on a pool of one", async () => {
  const poolOfOne = poolAt(server.url, 1);
  onTestFinished(() => poolOfOne.end());

  await checkLongLists(database(poolOfOne));
});

test("a long list waits for a guarded transaction that has outlived its lock", async () => {
  const block: Block = (lease, work) =>
    store.transaction(pool, lease, async () => {
      await expire(lease.name);
      await work();
    });

  await checkLongLists(store, { block });
});
