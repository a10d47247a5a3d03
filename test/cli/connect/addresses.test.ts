import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server as NetServer, type Socket } from "node:net";
import { pipeline } from "node:stream";
import { createServer as createTlsServer } from "node:tls";
import { Redis } from "ioredis";
import { beforeAll, expect, test } from "vitest";
import { readDatabaseServer } from "../../../cli/connect/database-address.ts";
import { readRedisServers } from "../../../cli/connect/redis-address.ts";
import { databaseKind, type Server } from "../../../cli/connect/servers.ts";
import { rejectIgnoredTls } from "../../../cli/connect/tls-parameters.ts";
import { selfSigned } from "../certificate.ts";
import {
  closedLater,
  freshFile,
  holdfast,
  ownRedis,
  runInSharedProcess,
  startProxyTo,
  startsProcesses,
} from "../support.ts";

startsProcesses();

const SECRET = "s3cret-p4ssword";
let plain: string;
let secure: string;
let socket: string;
let certificate: string;
let relay: (client: Socket) => void;

// TLS and the Unix socket go through proxies, because Redis may be built without TLS or run in a container.
beforeAll(async () => {
  const { host, port } = await ownRedis("--requirepass", SECRET);
  relay = (client) => pipeline(client, connect(port, host), client, () => {});
  const { file, ...credentials } = await selfSigned("IP:127.0.0.1");
  [certificate, socket] = [file, freshFile()];
  const tls = createTlsServer(credentials, relay);
  const servers: NetServer[] = [tls.listen(0, "127.0.0.1"), createServer(relay).listen(socket)];
  await Promise.all(servers.map((server) => once(closedLater(server), "listening")));
  plain = `:${SECRET}@${host}:${port}`;
  secure = `:${SECRET}@127.0.0.1:${(tls.address() as AddressInfo).port}`;
});

test.for([
  [{ REDIS_URL: `"redis://:${SECRET}@host"` }, "REDIS_URL starts with a quotation mark"],
  [{ KV_REST_API_URL: "'https://host'" }, "KV_REST_API_URL starts with a quotation mark"],
  [{ KV_REST_API_URL: "https://host", KV_REST_API_TOKEN: `"${SECRET}"` }, "token for https://host starts with a quot"],
  [{ REDIS_URL: `redis-cli --tls -u redis://:${SECRET}@host` }, "is a command line"],
  [{ REDIS_URL: `redis:///run/${SECRET}.sock` }, "names no host"],
  [{ REDIS_URL: "rediss:///10.0.0.1:6380" }, "names no host"],
  [{ REDIS_URL: "unix://run/redis.sock" }, "absolute path"],
  [{ REDIS_URL: "unix:///redis.sock?db=two" }, "invalid database number"],
  [{ REDIS_URL: `unix://:a/${SECRET}@/redis.sock` }, "%2F for /"],
  [{ REDIS_URL: `unix://:a@/${SECRET}@/redis.sock` }, "%2F for /"],
] as const)("the error for %j states the cause without leaking secrets", ([env, cause]) => {
  expect(() => readRedisServers([], env)).toThrow(cause);
  expect(() => readRedisServers([], env)).not.toThrow(SECRET);
});

test.for([
  ["valkey://me:pw@host:1/2", { host: "host", port: 1, password: "pw", db: 2 }],
  ["VALKEYS://host", { host: "host", tls: true }],
  ["redis:6380", { host: "redis", port: 6380 }],
  ["/run/my redis.sock", { path: "/run/my redis.sock" }],
  ["unix:/redis.sock", { path: "/redis.sock" }],
  ["redis+unix://me:p%40ss@/redis.sock?db=2", { path: "/redis.sock", username: "me", password: "p@ss", db: 2 }],
] as const)("the client parses %s as %j", ([address, options]) => {
  const [server] = readRedisServers([address], {});
  expect(new Redis(server?.url as string, { lazyConnect: true }).options).toMatchObject(options);
});

test("a Unix socket reaches the same locks as TCP and supports pub/sub", async () => {
  const env = { REDIS_URL: `unix://:${SECRET}@${socket}?db=2` };
  expect((await runInSharedProcess(["lock", "it", "60000"], env)).code).toBe(0);
  expect((await runInSharedProcess(["status", "it"], { REDIS_URL: `redis://${plain}/2` })).code).toBe(0);
  const { stdout } = await runInSharedProcess(["doctor"], env);
  expect(stdout).toContain(`unix://${socket}?db=2 (from REDIS_URL)`);
  expect(stdout).toMatch(/ok +pub\/sub/);
});

test.for(["status", "doctor"])("%s suggests rediss:// if the port responds with a TLS alert", async (command) => {
  const decodeErrorAlert = Buffer.from("15030300020232", "hex");
  const server = createServer((client) =>
    client.on("error", () => {}).once("data", () => client.end(decodeErrorAlert)),
  );
  await once(closedLater(server).listen(0, "127.0.0.1"), "listening");
  const REDIS_URL = `redis://127.0.0.1:${(server.address() as AddressInfo).port}`;

  const { code, stdout, stderr } = await runInSharedProcess([command], { REDIS_URL });

  expect(code).toBe(3);
  expect(stdout + stderr).toContain("use rediss:// instead of redis://");
});

test("a connection error states the cause without leaking secrets", async () => {
  for (const [REDIS_URL, timeout, advice] of [
    [`redis://${secure}`, "5s", "use rediss:// instead of redis://"],
    [`rediss://${plain}`, "200ms", "use redis:// instead of rediss://"],
    [`rediss://${secure}`, "5s", "NODE_EXTRA_CA_CERTS"],
    [`https://${secure}`, "5s", "NODE_EXTRA_CA_CERTS"],
    [`${socket}.missing?password=${SECRET}`, "5s", "no socket at this path"],
  ] as const) {
    for (const command of ["status", "doctor"]) {
      const { code, stdout, stderr } = await runInSharedProcess([command, "--timeout", timeout], { REDIS_URL });
      expect({ code, text: stdout + stderr }).toEqual({ code: 3, text: expect.stringContaining(advice) });
      expect(stdout + stderr).not.toContain(SECRET);
    }
  }
});

test("both suggested fixes for a self-signed certificate work", async () => {
  const remedies = { NODE_EXTRA_CA_CERTS: certificate, NODE_TLS_REJECT_UNAUTHORIZED: "0" };
  for (const [name, value] of Object.entries(remedies)) {
    expect(await holdfast(["status"], { REDIS_URL: `rediss://${secure}`, [name]: value })).toMatchObject({ code: 0 });
  }
});

test("a server that has reached maxclients is not blamed on TLS", async () => {
  const { url, client } = await ownRedis();
  await client.send("CONFIG", "SET", "maxclients", "1");

  for (const command of [["run", "job", "--", "true"], ["status"], ["doctor"]]) {
    const { code, stdout, stderr } = await holdfast(command, { REDIS_URL: url });
    expect(code).toBe(3);
    expect(stdout + stderr).toMatch(/max number of clients reached.*raise maxclients/s);
    expect(stdout + stderr).not.toContain("rediss://");
  }
});

test("the reason of a full server survives the reset that follows it", async () => {
  // Redis closes the socket without reading HELLO, which resets the connection if HELLO has already arrived.
  const full = createServer((client) => {
    client.once("data", () => client.write("-ERR max number of clients reached\r\n", () => client.resetAndDestroy()));
  });
  await once(closedLater(full).listen(0, "127.0.0.1"), "listening");

  const status = await holdfast(["status"], { REDIS_URL: `redis://127.0.0.1:${(full.address() as AddressInfo).port}` });

  expect(status.code).toBe(3);
  expect(status.stderr).toMatch(/max number of clients reached.*raise maxclients/);
});

test.for([
  ["redis.test:PORT", "redis.test"],
  ["redis.test.:PORT", "redis.test"],
  ["127.0.0.1:PORT", false],
  ["localhost?path=SOCKET", false],
] as const)("the TLS server name of rediss://%s is %s", async ([address, expected]) => {
  const { file, ...credentials } = await selfSigned("DNS:redis.test,DNS:localhost,IP:127.0.0.1");
  const names = new Set<unknown>();
  const proxy = createTlsServer(credentials, (client) => {
    names.add(client.servername);
    relay(client);
  });
  const path = freshFile();
  const listenOn = address.includes("SOCKET") ? { path } : { port: 0, host: "127.0.0.1" };
  await once(closedLater(proxy).listen(listenOn), "listening");
  const target = address.replace("PORT", `${(proxy.address() as AddressInfo).port}`).replace("SOCKET", path);

  const status = await holdfast(["status"], {
    REDIS_URL: `rediss://:${SECRET}@${target}`,
    NODE_EXTRA_CA_CERTS: file,
    NODE_OPTIONS: `--import ${new URL("../loopback-dns.ts", import.meta.url)}`,
  });

  expect(status).toMatchObject({ code: 0, stderr: "" });
  expect([...names]).toEqual([expected]);
});

test("keyPrefix is a usage error that suggests --prefix", async () => {
  for (const url of [`redis://${plain}`, socket]) {
    const refused = await runInSharedProcess(["status"], { REDIS_URL: `${url}?keyPrefix=app:` });
    expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining("--prefix") });
  }
});

test("--redis reads a variable that it names, with the token that belongs to it", () => {
  const env = {
    LOCKS: "redis://a redis://b",
    KV_REST_API_URL: "https://kv",
    KV_REST_API_TOKEN: "kv",
    UPSTASH_REDIS_REST_TOKEN: "other",
  };
  expect(readRedisServers(["LOCKS"], env)).toMatchObject([{ url: "redis://a", from: "LOCKS" }, { url: "redis://b" }]);
  expect(readRedisServers(["KV_REST_API_URL"], env)).toMatchObject([{ url: "https://kv", token: "kv" }]);
  expect(() => readRedisServers(["MISSING"], env)).toThrow("MISSING is empty or not set");
});

function checkUrl(url: string, env: NodeJS.ProcessEnv = {}): void {
  const server = databaseKind(url)
    ? readDatabaseServer({ redis: [], database: [url] }, env)
    : readRedisServers([url], env)[0];
  rejectIgnoredTls(server as Server, env);
}

test.for([
  "ssl-mode=REQUIRED",
  "sslMode=VERIFY_IDENTITY",
  "ssl_mode=verify_ca",
  "sslmode=require",
  "sslaccept=strict",
  "sslcert=ca.pem",
  "ssl_ca=ca.pem",
  "useSSL=true",
  "requireSSL=true",
  "tls=skip-verify",
  "ssl=true",
  "ssl=false&ssl-mode=REQUIRED",
])("a MySQL URL with %s is refused", (query) => {
  expect(() => checkUrl(`mysql://host/app?${query}`)).toThrow("replace it with ssl={}");
});

test.for([
  "mysql://host/app?ssl={}",
  'mysql://host/app?sslaccept=strict&ssl={"verifyIdentity":true}',
  "mysql://host/app?ssl=Amazon%20RDS",
  "mysql://host/app?ssl-mode=DISABLED",
  "mysql://host/app?ssl-mode=PREFERRED",
  "mysql://host/app?useSSL=false",
  "postgres://host/app?sslmode=require&sslaccept=strict",
  "postgres://host/app?ssl=true",
  "postgres://host/app?sslrootcert=system",
  "mongodb://host/app?tls=true",
  "rediss://host?ssl_cert_reqs=required",
  "redis://host?tls=true",
  "redis://host?ssl=False",
])("%s is accepted", (url) => {
  expect(() => checkUrl(url)).not.toThrow();
});

test("PGSSLMODE counts as PostgreSQL's own setting", () => {
  expect(() => checkUrl("postgres://host/app?sslaccept=strict", { PGSSLMODE: "require" })).not.toThrow();
});

test.for([
  ["--database", "mysql://HOST/app?ssl-mode=REQUIRED", 'ssl={"verifyIdentity":true}'],
  ["--database", "postgres://HOST/app?ssl-mode=REQUIRED", "sslmode=verify-full"],
  ["--redis", "redis://HOST?ssl=true", "rediss://"],
] as const)("%s %s suggests %s without connecting", async ([flag, url, remedy]) => {
  const proxy = await startProxyTo();
  const address = url.replace("HOST", new URL(proxy.url).host);

  const finished = await runInSharedProcess(["status", flag, address]);

  expect(finished).toMatchObject({ code: 2, stderr: expect.stringContaining(remedy) });
  expect(proxy.accepted).toBe(0);
});
