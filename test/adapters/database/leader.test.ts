import { afterAll, test } from "vitest";
import { database } from "../../../adapters/database.ts";
import { createLocks, type Lease, type LocksOptions } from "../../../src/index.ts";
import { lead } from "../../../src/leader.ts";
import { EXPECTED_HISTORIES, runElections } from "../../support/election.ts";
import { startPostgres } from "../../support/servers/postgres.ts";
import { storageFolder } from "../../support/servers/storage-folder.ts";
import { Clients, type Kind } from "./support/open.ts";

const postgres = await startPostgres();
const folder = storageFolder();
const clients = new Clients();
afterAll(async () => {
  await clients.close();
  await postgres.stop();
  folder.remove();
});

const DATABASES: [Kind, string][] = [
  ["pg", postgres.url],
  ["postgres.js", postgres.url],
  ["node:sqlite", `${folder.path}/locks`],
];

test.concurrent.for(DATABASES)("one candidate at a time leads with %s", async ([kind, address], { expect }) => {
  const open = (options: LocksOptions) => createLocks(database(clients.open(kind, address)), options);

  expect(await runElections({ lead, open, name: kind })).toEqual(EXPECTED_HISTORIES);
});

test.concurrent("a guarded transaction accepts a leader's lease until it has a successor", async ({ expect }) => {
  const pool = clients.open("pg", postgres.url);
  const store = database(clients.open("pg", postgres.url));
  await using locks = createLocks(store, { commandTimeout: "30s" });
  await pool.query("CREATE TABLE notes (note text)");
  const write = (lease: Lease, note: string) =>
    store.transaction(pool, lease, (tx) => tx.query("INSERT INTO notes VALUES ($1)", [note]));

  const resignation = new AbortController();
  const leases: Lease[] = [];
  await lead(locks, "guarded", { signal: resignation.signal }, async (lease) => {
    leases.push(lease);
    await write(lease, "while leading").finally(() => resignation.abort());
    await write(lease, "while stopping");
  });
  await locks.acquire("guarded");

  await expect(write(leases[0] as Lease, "afterwards")).rejects.toMatchObject({ code: "LOST" });
  const { rows } = await pool.query("SELECT note FROM notes ORDER BY note");
  expect(rows).toEqual([{ note: "while leading" }, { note: "while stopping" }]);
});
