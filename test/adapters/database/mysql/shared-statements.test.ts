import { describe, expect, onTestFinished, test } from "vitest";
import { adaptClient } from "../../../../adapters/database/clients.ts";
import { createMysqlDialect } from "../../../../adapters/database/mysql/dialect.ts";
import { Table } from "../../../../adapters/database/table.ts";
import { createConnection, createPool } from "../../../support/drivers/mysql.ts";
import { startMysql } from "../../../support/servers/mysql.ts";
import { prepareWrites, writeEach } from "../../../support/stores/shared-writes.ts";
import { serverOf } from "./setup.ts";
import { sharesStatements } from "./sharing.ts";

// By default, MariaDB logs the shared statements as SQL, so a replica runs them again.
const store = serverOf("MariaDB", "--server-id=1", "--log-bin=binlog");

// servers.long.test.ts runs these on MySQL.
describe("sharing on MariaDB", () => sharesStatements(store));

test("a replica that applies transactions in parallel gets past a shared update", async () => {
  const primary = store.server();
  const replica = await startMysql("MariaDB", "--server-id=2", "--slave-parallel-threads=8");
  onTestFinished(() => replica.stop());
  const position = async () => (await primary.admin("SELECT @@gtid_binlog_pos AS at"))[0]?.at;
  const catchUp = async () => replica.admin(`SELECT MASTER_GTID_WAIT('${await position()}', 30) AS result`);
  await replica.admin(`SET GLOBAL gtid_slave_pos = '${await position()}';
    CHANGE MASTER TO MASTER_HOST = '${primary.host}', MASTER_PORT = ${primary.port}, MASTER_USER = 'root',
      MASTER_USE_GTID = slave_pos;
    START SLAVE`);
  const pool = createPool(primary.url);
  onTestFinished(() => pool.end());
  const dialect = createMysqlDialect("replicated");
  const table = new Table(adaptClient(pool).query, dialect);
  await primary.admin(`${dialect.schema} CREATE TABLE orders (id int PRIMARY KEY)`);
  await writeEach(table, "inserted", ["a", "b"]);
  await catchUp();

  // The application's transaction is slow on the replica, so the writes after it lock their rows and wait to commit.
  const obstacle = await createConnection(replica.url);
  await obstacle.query("BEGIN");
  await obstacle.query("INSERT INTO orders VALUES (1)");
  await primary.admin("INSERT INTO orders VALUES (1)");
  await writeEach(table, "before", ["a"]);
  await table.writeTogether?.(await prepareWrites(table, "shared", ["a", "b"]));
  await writeEach(table, "after", ["b"]);
  const waiting = "SELECT 1 FROM information_schema.processlist WHERE state LIKE 'Waiting for prior transaction%'";
  await expect.poll(async () => (await replica.admin(waiting)).length).toBeGreaterThanOrEqual(2);
  await obstacle.end();

  const [{ result } = {}] = await catchUp();
  expect(await replica.admin("SHOW SLAVE STATUS")).toMatchObject([{ Last_SQL_Error: "" }]);
  expect(result).toBe(0);
  expect(await replica.admin("CHECKSUM TABLE replicated")).toEqual(await primary.admin("CHECKSUM TABLE replicated"));
});
