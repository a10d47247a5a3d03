// The short form has one server, whose lock table goes back to an earlier copy. The long form has a real standby.
import { poolAt } from "../../../support/drivers/postgres.ts";
import { startPostgres } from "../../../support/servers/postgres.ts";
import { testFailoverLimits } from "./support/failover-limits.ts";

const server = await startPostgres();
const pool = poolAt(server.url);

await testFailoverLimits({
  query: (text, values) => pool.query(text, values),
  standby: pool,
  async stallReplication() {
    await pool.query("CREATE TABLE replicated AS TABLE holdfast.locks");
  },
  async failOver() {
    await pool.query("TRUNCATE holdfast.locks; INSERT INTO holdfast.locks TABLE replicated");
  },
  stop: () => pool.end().finally(server.stop),
});
