import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { Pool, type PoolClient } from "pg";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { type DatabaseTransport, database, mysql2Options, pgOptions } from "../../../adapters/database.ts";
import { createPool, type Pool as MysqlPool, type PoolOptions } from "../../support/drivers/mysql.ts";
import { postgres3 } from "../../support/drivers/sql.ts";
import { getWithConda } from "../../support/install/conda.ts";
import { SERVERS } from "../../support/install/server-versions.ts";
import { expectBackendError } from "../../support/outcome.ts";
import { startPostgresFrom } from "../../support/servers/postgres.ts";
import { SHORT_SUITE } from "../../support/short-suite.ts";
import { testStoreConformance } from "../../support/stores/conformance.ts";
import { locksOver } from "../../support/stores/store.ts";
import { serverOf } from "../database/mysql/setup.ts";
import { neonOver } from "../database/postgres/support/neon.ts";
import { PASSWORD, withLogin } from "./login.ts";
import { receivesMessages } from "./notifications.ts";

const folder = mkdtempSync(join(tmpdir(), "holdfast-oldest-"));
afterAll(() => rmSync(folder, { recursive: true }));

type Client = Pool | MysqlPool | ReturnType<typeof postgres3>;

function over(client: Client): { transport: DatabaseTransport; close(): Promise<void> } {
  return { transport: database(client), close: () => client.end() };
}

const testConformanceOver = (open: () => Client) => testStoreConformance(() => over(open()), { only: SHORT_SUITE });

describe.each(SERVERS.PostgreSQL)("PostgreSQL %s", async (version) => {
  // If the tests run as root, the server runs as a user who cannot read root's cache.
  chmodSync(folder, 0o755);
  const initdb = await getWithConda(`postgresql=${version}`, "initdb", folder);
  writeFileSync(join(folder, "hba"), "host all postgres all trust\nhost all app all scram-sha-256\n");
  const server = await startPostgresFrom(dirname(initdb), `hba_file=${join(folder, "hba")}`);
  const admin = new Pool({ connectionString: server.url });
  afterAll(() => admin.end().finally(server.stop));
  await admin.query(
    `CREATE USER app PASSWORD '${PASSWORD}'; CREATE TABLE notes (client text); GRANT ALL ON notes TO app; GRANT CREATE ON DATABASE postgres TO app`,
  );
  const url = withLogin(server.url, "app");

  const CLIENTS = {
    pg: () => new Pool({ ...pgOptions, connectionString: url }),
    "postgres.js 3": () => postgres3(url, { max: 2, onnotice() {} }),
  };

  describe.each(Object.entries(CLIENTS))("with %s", (_, open) => {
    testConformanceOver(open);
    receivesMessages(
      () => over(open()),
      (...values) => admin.query("SELECT pg_notify($1, $2)", values),
    );
  });

  test("a guarded transaction commits, and rejects late statements and stale holders", async () => {
    const [connection, db] = [over(CLIENTS.pg()), CLIENTS.pg()];
    onTestFinished(() => db.end());
    const lease = await locksOver(connection).acquire("guarded");
    const write = (tx: PoolClient) => tx.query("INSERT INTO notes VALUES ('pg')");
    const ended = await connection.transport.transaction(db, lease, (tx) => write(tx).then(() => ({ tx })));
    await expect(write(ended.tx)).rejects.toMatchObject({ code: "HF002" });
    await admin.query("DELETE FROM holdfast.locks");
    await expect(connection.transport.transaction(db, lease, write)).rejects.toMatchObject({ code: "LOST" });
    expect((await admin.query("SELECT FROM notes")).rowCount).toBe(1);
  });

  describe("with Neon's driver", () => {
    const endpoint = new Pool({ connectionString: url });
    afterAll(() => endpoint.end());
    const connect = () => database(neonOver(endpoint));
    testStoreConformance(() => ({ transport: connect(), close: async () => {} }), { only: SHORT_SUITE });
  });
});

describe.each([`MySQL ${SERVERS.MySQL[0]}`, "MySQL", "MariaDB"] as const)("%s with its default login", (flavor) => {
  const { server } = serverOf(flavor);
  // Without TLS, mysql2 sends a password only if it may ask for the server's key.
  const open = (options: PoolOptions) =>
    createPool({ ...options, uri: withLogin(server().url, "app"), allowPublicKeyRetrieval: true });

  beforeAll(async () => {
    const account = `app@'${server().host}'`;
    await server().admin(`CREATE USER ${account} IDENTIFIED BY '${PASSWORD}'; GRANT ALL ON test.* TO ${account}`);
  });
  testConformanceOver(() => open(mysql2Options));

  test("a connection that the application returned with an open transaction is refused", async () => {
    const pool = open({ connectionLimit: 1 });
    const locks = locksOver(over(pool));
    await locks.request("a", () => {});
    await pool.query("BEGIN");
    await expectBackendError(locks.acquire("a"), /open transaction/, /pool of their own/);
  });
});
