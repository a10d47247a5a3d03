import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { database } from "holdfast/database";
import { Pool } from "pg";
import { expect, onTestFinished, test } from "vitest";
import { getWithConda } from "../../support/install/conda.ts";
import { SERVERS } from "../../support/install/server-versions.ts";
import { startPgBouncer } from "../../support/servers/pgbouncer.ts";
import { startPostgres, startPostgresFrom } from "../../support/servers/postgres.ts";
import { holdfast, startsProcesses } from "../support.ts";

startsProcesses();

test("behind PgBouncer locks work but waiters poll, and a standby fails", async () => {
  const server = await startPostgres();
  onTestFinished(server.stop);
  const pooler = await startPgBouncer(server);
  onTestFinished(pooler.stop);
  const pool = new Pool({ connectionString: server.url });
  await pool.query(database(pool).schema);
  await pool.query("COPY (SELECT WHERE false) TO PROGRAM 'touch standby.signal'");
  await pool.end();
  expect(await holdfast(["doctor", "--database", pooler.url])).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/ok +locks .*note +pub\/sub .* polling\n +-> .*pooler/s),
  });
  await server.crash();
  await server.start();
  expect(await holdfast(["doctor", "--database", server.url])).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/FAIL +primary +this is a standby/),
  });
}, 300_000);

test("a logical subscriber only replaces a synchronous standby if it is listed as one", async () => {
  async function start(...settings: string[]) {
    const server = await startPostgres(...settings);
    // The setup's own commits must not wait for the missing standby.
    const pool = new Pool({ connectionString: server.url, options: "-c synchronous_commit=local" });
    onTestFinished(() => pool.end().then(server.stop));
    return { url: server.url, pool };
  }
  const primary = await start("wal_level=logical", "synchronous_standby_names=listed");
  const subscriber = await start();
  await primary.pool.query("CREATE PUBLICATION changes");

  async function subscribe(name: string): Promise<void> {
    await subscriber.pool.query(`CREATE SUBSCRIPTION ${name} CONNECTION '${primary.url}' PUBLICATION changes`);
    const streaming = "SELECT FROM pg_stat_replication WHERE application_name = $1 AND state = 'streaming'";
    await expect.poll(() => primary.pool.query(streaming, [name])).toMatchObject({ rowCount: 1 });
  }
  const diagnose = async () => (await holdfast(["doctor", "--database", primary.url])).stdout;

  await subscribe("analytics");
  expect(await diagnose()).toMatch(/FAIL +replicas +commits wait for a synchronous standby/);

  await subscribe("listed");
  expect(await diagnose()).toMatch(/ok +replicas/);
}, 300_000);

test("the connection limit leaves out reserved_connections", async () => {
  const folder = mkdtempSync(join(tmpdir(), "holdfast-doctor-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  // If the tests run as root, the server runs as a user who cannot read root's cache.
  chmodSync(folder, 0o755);
  const initdb = await getWithConda(`postgresql=${SERVERS.PostgreSQL.at(-1)}`, "initdb", folder);

  const limits = ["max_connections=20", "superuser_reserved_connections=3", "reserved_connections=16"];
  const server = await startPostgresFrom(dirname(initdb), ...limits);
  onTestFinished(server.stop);

  const { stdout } = await holdfast(["doctor", "--database", server.url]);

  expect(stdout).toMatch(/warn +connections .*ordinary roles is 1,/i);
}, 300_000);
