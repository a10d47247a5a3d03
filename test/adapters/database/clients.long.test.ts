// Runs the whole conformance suite with every client, and more concurrent callers than `npm test -- --mode all` does.
import { afterAll, beforeAll, describe, test } from "vitest";
import { POSTGRES, SQLITE } from "../../support/drivers/sql-clients.ts";
import { type PostgresServer, startPostgres } from "../../support/servers/postgres.ts";
import { storageFolder } from "../../support/servers/storage-folder.ts";
import { useD1 } from "./sqlite/support/d1.ts";
import { testD1Conformance, testDatabaseConformance } from "./support/conformance.ts";
import { takeTurns } from "./support/crowd.ts";

let folder: ReturnType<typeof storageFolder>;
let server: PostgresServer;
beforeAll(async () => {
  folder = storageFolder();
  server = await startPostgres();
});
afterAll(async () => {
  folder.remove();
  await server?.stop();
});

describe.each([false, true])("fair: %s", (fair) => {
  for (const kind of [...POSTGRES, "postgres.js 3"] as const) testDatabaseConformance(kind, () => server.url, { fair });
  for (const kind of SQLITE) testDatabaseConformance(kind, () => `${folder.path}/locks`, { fair });
  testDatabaseConformance("Turso", () => `${folder.path}/turso`, { fair });
  testD1Conformance(useD1(), { fair });
});

test("300 callers in six processes take turns in PostgreSQL", () =>
  takeTurns([...POSTGRES, ...POSTGRES, ...POSTGRES], server.url, 50, 3));

test("160 callers in eight processes take turns in one file", () =>
  takeTurns([...SQLITE, ...SQLITE], `${folder.path}/crowd`, 20, 3));
