import { existsSync } from "node:fs";
import { beforeAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { database, mysql2Options } from "../../../../adapters/database.ts";
import { createLocks, type Locks } from "../../../../src/index.ts";
import { released, today, type Version } from "../../../protocol/compat/versions.ts";
import { createPool } from "../../../support/drivers/mysql.ts";
import { startTcpProxy } from "../../../support/network/tcp-proxy.ts";
import { expectBackendError, failsWith } from "../../../support/outcome.ts";
import { type MysqlServer, startMysql } from "../../../support/servers/mysql.ts";
import { expectExclusionDuring } from "../../../support/stores/contest.ts";
import { namesOf } from "../../../support/stores/shared-writes.ts";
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

  beforeEach(async () => {
    await old().admin("SET GLOBAL read_only = 0");
    await next().admin(`SET GLOBAL read_only = 1; RESET MASTER; SET GLOBAL gtid_slave_pos = '${await positionOf(old())}';
      CHANGE MASTER TO MASTER_HOST = '${old().host}', MASTER_PORT = ${old().port}, MASTER_USER = 'root',
        MASTER_USE_GTID = slave_pos;
      START SLAVE`);
  });

  /** Resolves to the old primary's last position. */
  async function promoteReplica(): Promise<unknown> {
    await old().admin("SET GLOBAL read_only = 1");
    const position = await positionOf(old());
    await next().admin(`DO MASTER_GTID_WAIT('${position}'); STOP SLAVE; SET GLOBAL read_only = 0`);
    return position;
  }

  test("gives no lock of a burst a second holder, beside the last release", { timeout: 300_000 }, async () => {
    // An administrator's write would still reach the old primary.
    await old().admin("CREATE USER app@localhost; GRANT ALL ON test.* TO app@localhost");
    const address = await addressOf(old());
    function open(version: Version): Locks {
      const pool = createPool({ ...mysql2Options, uri: address.url.replace("root@", "app@") });
      const locks = version.createLocks(version.database(pool), { onEvent() {} });
      onTestFinished(() => locks.close().finally(() => pool.end()));
      return locks;
    }

    await expectExclusionDuring({ bursting: [open(today), open(today)], released: open(released) }, async () => {
      await promoteReplica();
      address.moveTo(next());
    });
  });

  test("keeps a lock held, and an administrator releases it on the new primary only", async () => {
    const address = await addressOf(old());
    const { locks, table } = setUp(address);
    // The second acquisition is an UPDATE, whose condition a replica may evaluate again.
    await locks.request("job", () => {});
    const lease = await locks.acquire("job");

    const position = await promoteReplica();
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

// Locks under semi-synchronous replication and Group Replication.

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

async function startMember(id: number): Promise<MysqlServer> {
  const server = await startMysql(
    "MySQL",
    `--server-id=${id}`,
    "--report-host=127.0.0.1",
    "--gtid-mode=ON",
    "--enforce-gtid-consistency=ON",
    "--plugin-load-add=group_replication.so",
    "--group-replication-start-on-boot=OFF",
    "--group-replication-single-primary-mode=OFF",
    "--group-replication-communication-stack=MYSQL",
    "--group-replication-group-name=aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa",
  );
  onTestFinished(() => server.stop());
  return server;
}

/** Starts a group in which both members accept writes. */
async function startGroup(): Promise<[MysqlServer, MysqlServer]> {
  const members = await Promise.all([startMember(1), startMember(2)]);
  const [first] = members;
  for (const member of members)
    await member.admin(`RESET BINARY LOGS AND GTIDS;
      SET GLOBAL group_replication_local_address = '${member.host}:${member.port}';
      SET GLOBAL group_replication_group_seeds = '${first.host}:${first.port}';
      SET GLOBAL group_replication_bootstrap_group = ${member === first};
      START GROUP_REPLICATION USER = 'root'`);
  const isWritable = async () => (await members[1].admin("SELECT @@read_only AS value"))[0]?.value === 0;
  await expect.poll(isWritable, { message: "the second member did not join", timeout: 60_000 }).toBe(true);
  return members;
}

async function startGroupWithTable(table: string): Promise<[MysqlServer, MysqlServer]> {
  const members = await startGroup();
  const [first, second] = members;
  await first.admin(setUp(first, { table }).transport.schema);
  await expect
    .poll(async () => (await second.admin("SHOW TABLES")).length, {
      message: "the table was not replicated",
      timeout: 60_000,
    })
    .toBeGreaterThan(0);
  return members;
}

test("when two primaries race for a lock, the loser's tryAcquire resolves to null", { timeout: 300_000 }, async () => {
  const members = await startGroupWithTable("raced");
  const [first] = members;
  const rivals = members.map((member) => setUp(member, { table: "raced" }).locks);

  for (let round = 0; round < 50; round++) {
    const leases = await Promise.all(rivals.map((rival) => rival.tryAcquire(`job:${round}`)));
    expect(leases.filter(Boolean)).toHaveLength(1);
  }
  const [stats] = await first.admin(
    "SELECT max(count_conflicts_detected) AS conflicts FROM performance_schema.replication_group_member_stats",
  );
  expect(Number(stats?.conflicts)).toBeGreaterThan(0);
});

test("when two primaries each get a burst, no lock has two holders", { timeout: 300_000 }, async () => {
  const members = await startGroupWithTable("raced");
  const rivals = members.map((member) => setUp(member, { table: "raced" }).locks);

  for (let round = 0; round < 5; round++) {
    const names = namesOf(30).map((name) => `${round}:${name}`);
    const leases = await Promise.all(rivals.flatMap((rival) => names.map((name) => rival.tryAcquire(name))));
    expect(leases.flatMap((lease) => lease?.name ?? []).sort()).toEqual(names.sort());
  }
});
