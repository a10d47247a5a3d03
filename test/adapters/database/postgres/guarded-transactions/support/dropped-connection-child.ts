// Drops the connection of a guarded transaction for each client, keeps writing, and prints the outcomes.
import { setTimeout as sleep } from "node:timers/promises";
import { database } from "../../../../../../adapters/database.ts";
import { startTcpProxy } from "../../../../../support/network/tcp-proxy.ts";
import { BUILDERS } from "./builders.ts";
import { guardFixture } from "./guard-fixture.ts";

const url = process.argv[2] as string;
const { pool, locks, close } = guardFixture(url);
// A plain wrapper, because the behavior must not depend on which client the locks use.
const store = database({ query: (text: string, values: string[]) => pool.query(text, values) });
const ending = (call: Promise<unknown>) =>
  call.then(
    () => "resolved",
    () => "rejected",
  );

const RESET = "SELECT 'reset'";
let cutsAtBegin = false;
const { host, hostname, port } = new URL(url);
const proxy = await startTcpProxy(Number(port), hostname, (bytes) => {
  if (cutsAtBegin && /begin/i.test(`${bytes}`)) proxy.cut();
  if (`${bytes}`.includes(RESET)) proxy.reset();
});

for (const [client, connect] of Object.entries(BUILDERS)) {
  const { db, run, end } = connect(url.replace(host, `127.0.0.1:${proxy.port}`));
  cutsAtBegin = true;
  const opening = await ending(locks.request(client, (lease) => store.transaction(db, lease, async () => {})));
  console.log(`${client}, opening: call ${opening}`);
  cutsAtBegin = false;
  const reset = await ending(locks.request(client, (lease) => store.transaction(db, lease, (tx) => run(tx, RESET))));
  console.log(`${client}, reset: call ${reset}`);
  for (const moment of ["idle", "busy"]) {
    const lease = await locks.acquire(`cut ${client} ${moment}`);
    const write = (tx: unknown) => ending(run(tx, "INSERT INTO notes VALUES ('cut')"));
    async function work(tx: unknown): Promise<string> {
      await write(tx);
      if (moment === "busy") await ending(run(tx, "SELECT pg_terminate_backend(pg_backend_pid())"));
      else await run(tx, "SET LOCAL idle_in_transaction_session_timeout = 1");
      await lease.release();
      await locks.request(lease.name, () => {});
      // A client may reconnect for this statement, and then mistake the new connection for the transaction's.
      await Promise.race([ending(run(db, "SELECT 1")), sleep(100)]);
      return write(tx);
    }
    let later: Promise<string> | undefined;
    const call = await ending(store.transaction(db, lease, (tx) => (later = work(tx))));
    const statement = await later;
    const next = await ending(locks.request(lease.name, (each) => store.transaction(db, each, async () => {})));
    const { rowCount } = await pool.query("DELETE FROM notes WHERE name = 'cut'");
    console.log(`${client}, ${moment}: call ${call}, statement ${statement}, ${rowCount} written, next call ${next}`);
  }
  await end();
}
await Promise.all([close(), proxy.close()]);
