// After a switchover, the database's address can still lead to the former primary, which has become a standby.
import { afterAll, test } from "vitest";
import { database } from "../../../../adapters/database.ts";
import { createLocks } from "../../../../src/index.ts";
import { poolAt } from "../../../support/drivers/postgres.ts";
import { startTcpProxy } from "../../../support/network/tcp-proxy.ts";
import { type PostgresServer, startPostgres } from "../../../support/servers/postgres.ts";
import { SQL_CLIENTS } from "../clients/sql.ts";
import { ignore } from "../entries.ts";
import { REAL } from "../scales.ts";

async function restartAsStandby(server: PostgresServer): Promise<void> {
  const admin = poolAt(server.url);
  await admin.query("COPY (SELECT WHERE false) TO PROGRAM 'touch standby.signal'").finally(() => admin.end());
  await server.crash();
  await server.start();
}

const promoted = await startPostgres();
const pool = poolAt(promoted.url);
afterAll(() => pool.end().finally(promoted.stop));
// A promoted standby already has the table.
await createLocks(database(pool, { wakeups: false })).request("table", { wait: "1m" }, ignore);

test.concurrent.for(SQL_CLIENTS.filter(({ server }) => server === "postgres"))(
  "$name leaves a former primary once the address has changed",
  { timeout: 180_000 },
  async ({ name, open }, { expect, onTestFinished }) => {
    const former = await startPostgres();
    onTestFinished(former.stop);
    const address = await startTcpProxy(former.port);
    onTestFinished(address.close);

    const url = `postgres://postgres@127.0.0.1:${address.port}/postgres`;
    const { transport, close } = await open({ ...REAL, url, poolSize: 2, isScaled: false });
    const locks = createLocks(transport);
    onTestFinished(() => locks.close({ grace: 0 }).finally(close));
    await locks.request(name, { wait: "1m" }, ignore);

    await restartAsStandby(former);
    // Two calls at a time, so that both connections of the pool reach the standby.
    const errors = () => Promise.all(["a", "b"].map((other) => locks.tryAcquire(other).catch(String)));
    const readOnly = expect.stringContaining("read-only");
    await expect.poll(errors).toEqual([readOnly, readOnly]);

    address.point(promoted.port);
    expect(await locks.request(name, { wait: "80s" }, () => "ran")).toBe("ran");
  },
);
