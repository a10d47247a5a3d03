// Replicas that share one PostgreSQL: only one of them migrates.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Client } from "pg";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { NODE } from "../support/processes/executables.ts";
import { type RunningProcess, startProcess } from "../support/processes/start.ts";
import { type PostgresServer, startPostgres } from "../support/servers/postgres.ts";
import { install } from "./support/deployed.ts";
import { documentedVariables } from "./support/readme-steps.ts";

const PATIENT = { timeout: 60_000 };

let folder: string;
let server: PostgresServer;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "holdfast-replicas-"));
  install("postgres-migrations", folder);
  server = await startPostgres();
});
afterAll(async () => {
  await server?.stop();
  rmSync(folder, { recursive: true, force: true });
});

function startReplica(ttlSeconds = "30"): RunningProcess {
  const variables = documentedVariables("postgres-migrations", { 5432: server.url });
  return startProcess(folder, [NODE, "main.ts"], { ...variables, LOCK_TTL_SECONDS: ttlSeconds });
}

/** Drops the tables of the previous test, and returns a function that runs SQL on one connection. */
async function connectToEmptyDatabase(): Promise<(statement: string) => Promise<unknown[]>> {
  const client = new Client(server.url);
  await client.connect();
  onTestFinished(() => client.end());

  await client.query("DROP TABLE IF EXISTS migrations, payments, invoices");
  return async (statement) => (await client.query(statement)).rows;
}

test("one of three replicas migrates an empty database, and all of them exit", async () => {
  await connectToEmptyDatabase();

  const outputs = await Promise.all([1, 2, 3].map(() => startReplica().succeeds()));

  expect(outputs.map((output) => /applied (\d+)/.exec(output)?.[1]).sort()).toEqual(["0", "0", "3"]);
});

test("if a replica stalls in its transaction, another one migrates and the first fails", async () => {
  const query = await connectToEmptyDatabase();
  await query("CREATE TABLE migrations (version integer PRIMARY KEY)");
  // Blocks the replica when it records its first migration.
  await query("BEGIN; LOCK migrations IN EXCLUSIVE MODE");
  const stalled = startReplica("2");
  const findBlocked = () => query("SELECT FROM pg_locks WHERE relation = 'migrations'::regclass AND NOT granted");
  await expect.poll(findBlocked, PATIENT).toHaveLength(1);
  stalled.kill("SIGSTOP");
  await query("COMMIT");

  expect(await startReplica().succeeds()).toContain("applied 3");

  stalled.kill("SIGCONT");
  expect(await stalled.ended).toMatchObject({ code: 1 });
  expect(await query("SELECT FROM invoices")).toHaveLength(2);
});

test("a replica with a malformed TTL fails before it migrates", async () => {
  const query = await connectToEmptyDatabase();

  expect(await startReplica("30s").ended).toMatchObject({
    code: 1,
    printed: expect.stringContaining("LOCK_TTL_SECONDS"),
  });

  expect(await query("SELECT FROM pg_tables WHERE tablename = 'migrations'")).toEqual([]);
});
