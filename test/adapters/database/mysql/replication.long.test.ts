// Locks under semi-synchronous replication and Group Replication.
import { expect, onTestFinished, test } from "vitest";
import { failsWith } from "../../../support/outcome.ts";
import { type MysqlServer, startMysql } from "../../../support/servers/mysql.ts";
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

test("when two primaries race for a lock, the loser's tryAcquire resolves to null", { timeout: 300_000 }, async () => {
  const members = await startGroup();
  const [first, second] = members;
  await first.admin(setUp(first, { table: "raced" }).transport.schema);
  await expect
    .poll(async () => (await second.admin("SHOW TABLES")).length, {
      message: "the table was not replicated",
      timeout: 60_000,
    })
    .toBeGreaterThan(0);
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
