import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, onTestFinished, test } from "vitest";
import { adaptClient } from "../../../../adapters/database/clients.ts";
import { createMysqlDialect } from "../../../../adapters/database/mysql/dialect.ts";
import { createConnection } from "../../../support/drivers/mysql.ts";
import { outcome } from "../../../support/outcome.ts";
import { NODE } from "../../../support/processes/executables.ts";
import { startProcess } from "../../../support/processes/start.ts";
import { until } from "../../../support/until.ts";
import { createUser, WITHOUT_TLS } from "./logins.ts";
import { serverOf, setUp } from "./setup.ts";

const POOL_SIZE = 2;
const NAMES = [..."abcdefgh"];

/** Unlike `startTcpProxy`, this does not respond when a silenced client closes its half of the connection. */
async function startHalfOpenProxy(target: number): Promise<{ port: number; silence(): void }> {
  const sockets: Socket[] = [];
  const proxy = createServer({ allowHalfOpen: true }, (client) => {
    const upstream = connect(target, "127.0.0.1");
    for (const socket of [client, upstream]) sockets.push(socket.on("error", () => {}));
    client.pipe(upstream).pipe(client);
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    proxy.close();
    for (const socket of sockets) socket.destroy();
  });
  function silence(): void {
    for (const socket of sockets) socket.unpipe();
  }
  return { port: (proxy.address() as AddressInfo).port, silence };
}

describe.each(["MariaDB", "MySQL"] as const)("%s", (flavor) => {
  const { server } = serverOf(flavor, "--log-bin=binlog");

  /** Fills a pool, and returns a function that requests more locks than it has connections. */
  async function busyPool() {
    const options = { wait: "2m", commandTimeout: "2s" };
    const { locks, table } = setUp(server(), { pool: { connectionLimit: POOL_SIZE }, locks: options });
    const requestAll = () => outcome(Promise.all(NAMES.map((name) => locks.request(name, () => name))));
    await requestAll();
    return { locks, requestAll, table };
  }

  test("statements do not pile up behind a transaction that locks the rows for 15 s", async () => {
    const { requestAll, table } = await busyPool();
    const blocker = await createConnection(server().url);
    onTestFinished(() => blocker.end());
    await blocker.beginTransaction();
    await blocker.query(`SELECT 1 FROM ${table} FOR UPDATE`);
    const requests = requestAll();
    await sleep(15_000);
    const sessions = await server().admin("SHOW FULL PROCESSLIST");
    await blocker.commit();
    expect(sessions.filter(({ Info }) => `${Info}`.includes(table)).length).toBeLessThanOrEqual(POOL_SIZE);
    expect(await requests).toEqual({ value: NAMES });
  });

  test("the server ends a shared read that waits for a locked table", async () => {
    const { locks, pool, table } = setUp(server());
    await locks.request("creates the table", () => {});
    const blocker = await createConnection(server().url);
    onTestFinished(() => blocker.end());
    await blocker.query(`LOCK TABLES ${table} WRITE`);
    const [text = "", values = []] = createMysqlDialect(table).readTogether?.(NAMES) ?? [];

    const { error } = await outcome(adaptClient(pool).query(text, values));

    expect(error).toMatchObject({ sqlState: expect.any(String) });
  });

  test("a transaction that locks one row can stop the other locks of a small pool", async () => {
    const { locks, table } = await busyPool();
    const blocker = await createConnection(server().url);
    onTestFinished(() => blocker.end());
    await blocker.beginTransaction();
    await blocker.query(`SELECT 1 FROM ${table} WHERE id = UNHEX(SHA2('lock:a', 256)) FOR UPDATE`);
    const blocked: Promise<unknown>[] = [];
    await until(async () => {
      blocked.push(outcome(locks.request("a", () => {})));
      await sleep(250);
      return "error" in (await outcome(locks.request("b", { wait: 0 }, () => {})));
    }, "the other lock did not fail");
    await blocker.commit();
    await Promise.all(blocked);
    expect(await locks.request("b", () => "ran")).toBe("ran");
  });

  test("each connection is replaced once while the server is paused for 15 s", async () => {
    const { requestAll } = await busyPool();
    const accepted = async () => Number((await server().admin("SHOW STATUS LIKE 'Connections'"))[0]?.Value);
    const before = await accepted();
    await server().pause();
    const requests = requestAll();
    await sleep(15_000);
    await server().resume();
    expect(await requests).toEqual({ value: NAMES });
    // Counting takes a connection too.
    expect((await accepted()) - before - 1).toBe(POOL_SIZE);
  });

  test("a process exits after it has replaced a silent connection", async () => {
    const proxy = await startHalfOpenProxy(server().port);
    const DATABASE_URL = server().url.replace(`${server().port}`, `${proxy.port}`);
    const child = startProcess(import.meta.dirname, [NODE, "exiting-child.ts"], { DATABASE_URL });
    await child.prints(/connected/);
    proxy.silence();
    child.kill("SIGUSR2");
    expect(await child.ended).toMatchObject({ code: 0 });
  });

  test("while commits hang, replaced connections keep their sessions, up to MAX_USER_CONNECTIONS", async () => {
    const limit = POOL_SIZE + 1;
    const url = await createUser(server(), "bounded", `WITH MAX_USER_CONNECTIONS ${limit}`);
    const { locks } = setUp({ url }, { pool: { ...WITHOUT_TLS, connectionLimit: POOL_SIZE }, locks: { wait: "2m" } });
    await locks.acquire("creates the table");
    // There is no replica, so every commit waits.
    const semiSync = `GLOBAL rpl_semi_sync_${flavor === "MySQL" ? "source" : "master"}`;
    if (flavor === "MySQL") await server().admin("INSTALL PLUGIN rpl_semi_sync_source SONAME 'semisync_source.so'");
    await server().admin(`SET ${semiSync}_timeout = 600000, ${semiSync}_enabled = ON`);
    const requests = outcome(Promise.all(NAMES.map((name) => locks.request(name, () => name))));
    await sleep(25_000);
    const sessions = await server().admin("SHOW PROCESSLIST");
    await server().admin(`SET ${semiSync}_enabled = OFF`);
    expect(sessions.filter(({ User }) => User === "bounded")).toHaveLength(limit);
    expect(await requests).toEqual({ value: NAMES });
  });
});
