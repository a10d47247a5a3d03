import { expect, test } from "vitest";
import { readDatabaseServer } from "../../cli/connect/database-address.ts";
import { readRedisServers } from "../../cli/connect/redis-address.ts";
import { databaseKind, type Server } from "../../cli/connect/servers.ts";
import { rejectIgnoredTls } from "../../cli/connect/tls-parameters.ts";
import { runInSharedProcess, startProxyTo, startsProcesses } from "./support.ts";

startsProcesses();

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
