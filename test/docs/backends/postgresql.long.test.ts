import { setTimeout as sleep } from "node:timers/promises";
import postgres from "postgres";
import { expect, onTestFinished, test } from "vitest";
import { database } from "../../../adapters/database.ts";
import { createLocks } from "../../../src/index.ts";
import { findSample } from "../../support/docs/samples.ts";
import { startTcpProxy } from "../../support/network/tcp-proxy.ts";
import { startPostgres } from "../../support/servers/postgres.ts";

const SETUP = findSample("docs/backends/postgresql.md", "postgres(url");
const connect = new Function("postgres", "url", `${SETUP} return sql;`);

test("with the documented options, postgres.js holders survive a 12-second outage", { timeout: 120_000 }, async () => {
  const server = await startPostgres();
  onTestFinished(() => server.stop());
  const url = new URL(server.url);
  const proxy = await startTcpProxy(Number(url.port));
  onTestFinished(() => proxy.close());
  url.port = `${proxy.port}`;

  // The default reconnect delay is random, so one holder could survive by luck.
  const processes = Array.from({ length: 10 }, (_, index) => {
    const sql: postgres.Sql = connect(postgres, url.href);
    onTestFinished(() => sql.end({ timeout: 0 }));
    const locks = createLocks(database(sql), { prefix: `${index}:` });
    onTestFinished(() => locks.close());
    return locks;
  });
  const leases = await Promise.all(processes.map((locks) => locks.acquire("job", { renew: true })));

  // The outage begins just before a renewal, and each retry of a waiting call is another failed connection.
  await sleep(9000);
  await proxy.refuse();
  const waiting = processes.map((locks) => locks.request("other", { wait: "1m" }, () => {}));
  await sleep(12_000);
  await proxy.listen();
  await Promise.all([...waiting, sleep(11_000)]);

  expect(leases.map(({ held }) => held)).not.toContain(false);
});
