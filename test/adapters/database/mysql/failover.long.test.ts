import { existsSync } from "node:fs";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { database } from "../../../../adapters/database.ts";
import { createLocks } from "../../../../src/index.ts";
import { createPool } from "../../../support/drivers/mysql.ts";
import { startTcpProxy } from "../../../support/network/tcp-proxy.ts";
import { expectBackendError } from "../../../support/outcome.ts";
import type { MysqlServer } from "../../../support/servers/mysql.ts";
import { until } from "../../../support/until.ts";
import { serverOf, setUp } from "./setup.ts";

/** Like a DNS name: after `moveTo`, new connections reach another server, and open ones stay where they are. */
async function addressOf({ port, url }: MysqlServer): Promise<{ url: string; moveTo(server: MysqlServer): void }> {
  const proxy = await startTcpProxy(port);
  onTestFinished(() => proxy.close());
  return { url: url.replace(`:${port}`, `:${proxy.port}`), moveTo: (server) => proxy.point(server.port) };
}

describe.each(["ROW", "STATEMENT"])("a planned failover with binlog_format=%s", (format) => {
  const options = ["--log-bin=binlog", `--binlog-format=${format}`];
  const { server: old } = serverOf("MariaDB", "--server-id=1", ...options);
  const { server: next } = serverOf("MariaDB", "--server-id=2", ...options);
  const positionOf = async (server: MysqlServer) => (await server.admin("SELECT @@gtid_binlog_pos AS at"))[0]?.at;

  test("keeps a lock held, and an administrator releases it on the new primary only", async () => {
    await next().admin(`SET GLOBAL read_only = 1; SET GLOBAL gtid_slave_pos = '${await positionOf(old())}';
      CHANGE MASTER TO MASTER_HOST = '${old().host}', MASTER_PORT = ${old().port}, MASTER_USER = 'root',
        MASTER_USE_GTID = slave_pos;
      START SLAVE`);
    const address = await addressOf(old());
    const { locks, table } = setUp(address);
    // The second acquisition is an UPDATE, whose condition a replica may evaluate again.
    await locks.request("job", () => {});
    const lease = await locks.acquire("job");

    await old().admin("SET GLOBAL read_only = 1");
    const position = await positionOf(old());
    await next().admin(`DO MASTER_GTID_WAIT('${position}'); STOP SLAVE; SET GLOBAL read_only = 0`);
    address.moveTo(next());

    const { locks: rival } = setUp(next(), { table });
    expect((await rival.query("job")).holders).toMatchObject([{ fence: lease.fence }]);
    expect(await lease.release()).toBe(true);
    expect(await rival.tryAcquire("job")).not.toBeNull();
    expect(await positionOf(old())).toBe(position);
  });
});

describe.each(["MariaDB", "MySQL"] as const)("%s with innodb_read_only", (flavor) => {
  const { server: reader } = serverOf(flavor);
  const { server: writer } = serverOf(flavor);

  beforeAll(async () => {
    const pool = createPool(reader().url);
    await createLocks(database(pool, { table: "locks" })).acquire("held", { ttl: "1h" });
    await pool.end();

    // A read-only InnoDB cannot recover from a crash.
    const [row] = await reader().admin("SELECT @@pid_file AS file");
    await reader().admin("SHUTDOWN");
    await until(async () => !existsSync(`${row?.file}`), "the server did not shut down", 100_000);
    await reader().crash();
    await reader().start("--innodb-read-only=1");
  }, 300_000);

  test.each([
    ["the lock is free", "locks", "free"],
    ["the lock looks held", "locks", "held"],
    ["the table is missing", "missing", "free"],
  ])("a pool leaves it if %s there", async (_, table, name) => {
    const address = await addressOf(reader());
    const { locks, pool } = setUp(address, { table, locks: { commandTimeout: "2s" } });
    await expectBackendError(locks.acquire(name, { wait: 0 }), /read.only/, /Connect to the primary/);

    await pool.query("DO 0");
    address.moveTo(writer());
    expect(await locks.request(name, { wait: "20s" }, () => "ran")).toBe("ran");
  });

  test("its locks can be inspected", async () => {
    expect((await setUp(reader(), { table: "locks" }).locks.query("held")).held).toBe(true);
  });
});
