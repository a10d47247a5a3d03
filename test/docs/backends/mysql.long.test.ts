import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { database, mysql2Options } from "../../../adapters/database.ts";
import { createLocks } from "../../../src/index.ts";
import { findSample } from "../../support/docs/samples.ts";
import { createPool } from "../../support/drivers/mysql.ts";
import { startTcpProxy } from "../../support/network/tcp-proxy.ts";
import { startMysql } from "../../support/servers/mysql.ts";

test("the TTL in the example outlasts a minute without a server", { timeout: 300_000 }, async () => {
  const server = await startMysql();
  const proxy = await startTcpProxy(server.port);
  const pool = createPool({ ...mysql2Options, uri: server.url.replace(`${server.port}`, `${proxy.port}`) });
  // At worst, the failover begins just before a renewal, with two thirds of the TTL left.
  const ttl = Number(/ttl: "(\d+)m"/.exec(findSample("locks.ts", "mysql2Options", "closeLocks"))?.[1]) * 40_000;
  const locks = createLocks(database(pool), { ttl });
  onTestFinished(async () => {
    await locks.close();
    await proxy.close();
    // It rejects if an attempt to connect is left over from the outage.
    await pool.end().catch(() => {});
    await server.stop();
  });
  const lease = await locks.acquire("job");

  // The old connections never respond again, and never close.
  proxy.blackhole(true);
  const failover = Promise.all([sleep(60_000), server.crash().then(() => server.start())]).then(() => {
    proxy.forget();
    proxy.blackhole(false);
  });
  let isRenewed = false;
  while (lease.held && !isRenewed)
    isRenewed = await lease.extend().then(
      () => true,
      () => false,
    );
  await failover;
  expect(await lease.verify()).toBe(true);
  await lease.release();
});
