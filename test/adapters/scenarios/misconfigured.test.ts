// Real clients and servers with a mistake in their configuration. A call that retried would outlast the test's timeout.
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { DatabaseSync } from "node:sqlite";
import { createServer as createTlsServer } from "node:tls";
import { Redis } from "ioredis";
import { createClient } from "redis";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { database } from "../../../adapters/database.ts";
import { ioredis } from "../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { upstash } from "../../../adapters/upstash.ts";
import { createLocks, type Transport } from "../../../src/index.ts";
import { Clients, POSTGRES } from "../../support/drivers/sql-clients.ts";
import { findOnPath, installWithApt } from "../../support/install/apt.ts";
import { rejection } from "../../support/outcome.ts";
import { type PostgresServer, startPostgres } from "../../support/servers/postgres.ts";
import { storageFolder } from "../../support/servers/storage-folder.ts";

const clients = new Clients();
let postgres: PostgresServer;
let selfSigned: Server;
let plain: Server;
const hostOf = (server: Server) => `127.0.0.1:${Object(server.address()).port}`;

beforeAll(async () => {
  if (!findOnPath("openssl")) await installWithApt("openssl");
  const folder = storageFolder();
  const [key, cert] = [`${folder.path}/key`, `${folder.path}/cert`];
  const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=test";
  execFileSync("openssl", [...request.split(" "), "-keyout", key, "-out", cert], { stdio: "pipe" });
  selfSigned = createTlsServer({ key: readFileSync(key), cert: readFileSync(cert) });
  folder.remove();
  plain = createServer((socket) =>
    socket
      .on("error", () => {})
      .resume()
      .end("HTTP/1.1 400 Bad Request\r\n\r\n"),
  );
  await Promise.all([selfSigned, plain].map((server) => once(server.listen(0, "127.0.0.1"), "listening")));
  postgres = await startPostgres();
});
afterAll(async () => {
  await clients.close();
  selfSigned.close();
  plain.close();
  await postgres.stop();
});

async function expectAdvice(transport: Transport, advice: string): Promise<void> {
  const locks = createLocks(transport, { wait: "1h" });
  const error = await rejection(locks.acquire("x"));
  expect(error).toMatchObject({ code: "BACKEND", message: expect.stringContaining(advice) });
  await locks.close();
}

test.each(POSTGRES)("%s reports a server without TLS and invalid parameters immediately", async (kind) => {
  const open = (query: string) => database(clients.open(kind, `${postgres.url}?${query}`));
  await expectAdvice(open("sslmode=verify-full"), "Enable TLS on the server");
  await expectAdvice(open("options=-c%20unknown%3D1"), "connection parameters");
  await expectAdvice(open("options=-c%20statement_timeout%3Dsoon"), "connection parameters");
});

test("node:sqlite reports a full database immediately", async () => {
  const db = new DatabaseSync(":memory:");
  onTestFinished(() => db.close());
  db.exec("PRAGMA max_page_count = 1");
  await expectAdvice(database(db), "storage limit");
});

test("fetch reports a self-signed certificate immediately", async () => {
  await expectAdvice(upstash({ url: `https://${hostOf(selfSigned)}`, token: "t" }), "TLS certificate");
});

test("fetch and ioredis report a server that responds without TLS when the wait ends", async () => {
  const client = new Redis(`rediss://${hostOf(plain)}`).on("error", () => {});
  onTestFinished(() => client.disconnect());
  for (const transport of [ioredis(client), upstash({ url: `https://${hostOf(plain)}`, token: "t" })]) {
    const locks = createLocks(transport, { wait: 0, ttl: "3s" });
    expect(await rejection(locks.acquire("x"))).toMatchObject({ message: expect.stringContaining("Enable TLS") });
    await locks.close();
  }
});

test("ioredis reports a self-signed certificate immediately, and keeps no listener", async () => {
  const client = new Redis(`rediss://${hostOf(selfSigned)}`).on("error", () => {});
  onTestFinished(() => client.disconnect());
  // Each connection attempt adds a listener with `once`, which wraps it.
  const listeners = () => client.rawListeners("close").filter((raw) => !("listener" in raw));
  const before = listeners();
  await expectAdvice(ioredis(client), "TLS certificate");
  expect(listeners()).toEqual(before);
});

test("node-redis reports a self-signed certificate immediately", async () => {
  const client = createClient({ url: `rediss://${hostOf(selfSigned)}` }).on("error", () => {});
  const connecting = client.connect().catch(() => {});
  onTestFinished(async () => {
    client.destroy();
    await connecting;
  });
  await expectAdvice(nodeRedis(client), "TLS certificate");
});
