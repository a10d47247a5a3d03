import { afterAll, describe, test } from "vitest";
import { startPgBouncer } from "../../support/servers/pgbouncer.ts";
import { startPostgres } from "../../support/servers/postgres.ts";
import { shareTable, WORKLOADS } from "./shared-table.ts";

const server = await startPostgres();
const pooler = await startPgBouncer(server);
afterAll(() => pooler.stop().then(server.stop));

describe.each([
  ["directly", server.url],
  ["through PgBouncer", pooler.url],
])("clients of the release and of this version share a table, %s", (_, url) => {
  // On a busy machine, these 480 turns take minutes. A caller that is stuck still fails after its `wait`.
  test.each(WORKLOADS)("%s", (_, options) => shareTable(url, options, 12, 40), 600_000);
});
