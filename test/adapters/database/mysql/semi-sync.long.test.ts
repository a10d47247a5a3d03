import { expect, onTestFinished, test } from "vitest";
import { failsWith } from "../../../support/outcome.ts";
import { serverOf, setUp } from "./setup.ts";

const { server } = serverOf("MariaDB", "--log-bin=binlog", "--rpl-semi-sync-master-timeout=3600000");

test("a lock is not granted while its write is visible, but no replica has confirmed it", async () => {
  const { locks } = setUp(server(), { pool: { connectionLimit: 4 }, locks: { commandTimeout: "2s" } });
  await locks.request("job", { wait: "1m" }, () => {});
  await server().admin("SET GLOBAL rpl_semi_sync_master_enabled = 1");
  await failsWith("BACKEND", locks.acquire("job", { wait: "8s" }));
  await server().admin("SET GLOBAL rpl_semi_sync_master_enabled = 0");
  expect(await locks.request("job", { wait: "1m" }, (lease) => lease.held)).toBe(true);
});

test("verify does not prolong a lease from an extension that no replica has confirmed", async () => {
  const { locks } = setUp(server(), { pool: { connectionLimit: 4 }, locks: { commandTimeout: "2s" } });
  const lease = await locks.acquire("job", { ttl: "1m", wait: "1m" });
  await server().admin("SET GLOBAL rpl_semi_sync_master_enabled = 1");
  onTestFinished(async () => void (await server().admin("SET GLOBAL rpl_semi_sync_master_enabled = 0")));
  await failsWith("BACKEND", lease.extend("1h"));

  await expect.poll(() => lease.verify()).toBe(true);

  expect((await locks.query("job")).remaining).toBeGreaterThan(60_000);
  expect(lease.remaining()).toBeLessThan(60_000);
});
