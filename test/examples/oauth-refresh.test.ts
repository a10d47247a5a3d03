// The three forms of examples/oauth-refresh, against real servers. oauth-refresh.unit.test.ts has the faults.
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { startDevServer } from "../support/docs/dev-server.ts";
import { latch } from "../support/network/fault-plan.ts";
import { startMockService } from "../support/network/mock-service.ts";
import { outcome } from "../support/outcome.ts";
import { NODE } from "../support/processes/executables.ts";
import { type Service, startProcess, startService } from "../support/processes/start.ts";
import { replyText } from "../support/redis/resp.ts";
import { countCommands } from "../support/upstash/server.ts";
import { deployed } from "./support/deployed.ts";
import { documentedCost } from "./support/readme-costs.ts";
import { documentedVariables, sendDocumentedRequests } from "./support/readme-steps.ts";
import { startWorker } from "./support/worker.ts";

const app = deployed("oauth-refresh");
const CACHE_KEY = randomBytes(32).toString("base64");

const settingsFor = (provider: string) => ({
  ...documentedVariables("oauth-refresh", { 4000: provider, 6379: app.redisUrl, 8079: app.rest.url }),
  // The README generates its key with a command.
  CACHE_KEY,
});
const hello = (refreshes: number) => `200 Hello. Refreshes so far: ${refreshes}`;

async function fetchText({ url }: { url: string | URL }): Promise<string> {
  const response = await fetch(url);
  return `${response.status} ${(await response.text()).trim()}`;
}

/** Sends no request, because one that arrives before the signal would wait for the refresh. */
async function acceptsConnections({ url }: { url: string | URL }): Promise<boolean> {
  const { hostname, port } = new URL(url);
  const socket = connect(Number(port), hostname);
  const { error } = await outcome(once(socket, "connect"));
  socket.destroy();
  return !error;
}

/** Resolves to the distinct responses to five concurrent requests to each instance. */
async function crowd(instances: { url: string | URL }[]): Promise<string[]> {
  return [...new Set(await Promise.all([1, 2, 3, 4, 5].flatMap(() => instances.map(fetchText))))];
}

async function resetRedis(): Promise<void> {
  await app.redis.send("FLUSHALL");
  await app.redis.send("SET", "grant:demo", "refresh-0");
}

const startServer = (provider: string, more = {}) =>
  startService(app.folder, [NODE, "server.ts"], { ...settingsFor(provider), ...more });

async function stop(...services: Service[]): Promise<void> {
  for (const service of services) service.kill("SIGTERM");
  await Promise.all(services.map(({ ended }) => ended));
}

test.for([
  { page: "tokens", status: 200, body: '{ "access_token": "access" }', expected: { access_token: "access" } },
  { page: "a maintenance page", status: 200, body: "<h1>Maintenance</h1>", expected: { error: "http_200" } },
  { page: "a refusal", status: 400, body: '{ "error": "invalid_grant" }', expected: { error: "invalid_grant" } },
])("a provider that responds with $page gives $expected", async ({ status, body, expected }) => {
  const provider = await startMockService(() => ({ status, body }));
  const { providerAt } = await import(join(app.folder, "provider.ts"));

  const response = await providerAt({ TOKEN_URL: provider.url })("refresh-0", new AbortController().signal);

  expect(response).toEqual(expected);
});

test("its unit test passes", async () => {
  expect(
    await startProcess(app.folder, [NODE, "--test", "--test-reporter=tap", "test-tokens.ts"]).succeeds(),
  ).toContain("# pass 3");
});

test("two Node.js instances refresh once, at the README's cost, and once more with a new key", async () => {
  await resetRedis();
  const provider = await startService(app.folder, [NODE, "fake-provider.ts"], {});
  const newKey = { CACHE_KEY: randomBytes(32).toString("base64") };
  const [first, second, rotated] = await Promise.all([
    startServer(provider.url),
    startServer(provider.url),
    startServer(provider.url, newKey),
  ]);
  const requests = [first, second].map(({ url }) => sendDocumentedRequests("oauth-refresh", { 3000: url }));
  expect((await Promise.all(requests)).flat()).toEqual(Array(20).fill("Hello. Refreshes so far: 1"));

  await app.redis.send("DEL", "result.qdb:lock:oauth:example:demo");
  for (const row of ["Request that refreshes the token", "Request with a valid token"]) {
    const counted = await countCommands(app.redis, () => fetchText(first));
    expect(counted).toEqual({ result: hello(2), commands: documentedCost("oauth-refresh", row) });
  }

  expect(await crowd([rotated])).toEqual([hello(3)]);
  await stop(provider, first, second, rotated);
});

test("on SIGTERM, a refresh in progress is saved before the lock is released", async () => {
  await resetRedis();
  const { opened, open } = latch();
  const body = JSON.stringify({ access_token: "access", refresh_token: "refresh-1" });
  const provider = await startMockService(() => opened.then(() => ({ body })));
  const server = await startServer(provider.url);
  const request = fetchText(server);
  await provider.called(1);

  server.kill("SIGTERM");
  await expect.poll(() => acceptsConnections(server)).toBe(false);
  expect(await app.redis.send("EXISTS", "lock:oauth:example:demo")).toBe(1);
  open();

  expect(await request).toMatch(/^200 /);
  expect(await server.ended).toMatchObject({ code: 0, signal: null });
  expect(replyText(await app.redis.send("GET", "grant:demo"))).toBe("refresh-1");
});

test.each([
  [400, '{"error":"invalid_grant"}', "403 invalid_grant"],
  [502, "<h1>Bad Gateway</h1>", "503 http_502"],
])("after HTTP %i, every request gets the cause from one refresh", async (status, body, response) => {
  await resetRedis();
  const provider = await startMockService(() => ({ status, body }));
  const servers = await Promise.all([startServer(provider.url), startServer(provider.url)]);

  expect(await crowd(servers)).toEqual([response]);
  expect(provider.calls).toHaveLength(1);
  await stop(...servers);
});

test("the Worker refreshes once over Upstash, and once more after the API rejects the access token", async () => {
  await resetRedis();
  const provider = await startService(app.folder, [NODE, "fake-provider.ts"], {});
  const bindings = { ...settingsFor(provider.url), ...app.upstash };
  const worker = await startWorker(join(app.folder, "worker.ts"), bindings, { d1Databases: ["DB"] });
  const db = await worker.miniflare.getD1Database("DB");
  await db.prepare(readFileSync(join(app.folder, "schema.sql"), "utf8")).run();
  await db.exec("INSERT INTO grants VALUES ('demo', 'refresh-0')");
  expect(await crowd([worker])).toEqual([hello(1)]);

  // The user signs in again, which ends the earlier access token.
  await fetch(`${provider.url}/token`, { method: "POST", body: "refresh_token=refresh-1" });
  await db.exec("UPDATE grants SET refresh_token = 'refresh-2'");
  expect(await crowd([worker])).toEqual([hello(3)]);
  expect(await db.prepare("SELECT refresh_token FROM grants").first("refresh_token")).toBe("refresh-3");
  await stop(provider);
});

describe("oauth-refresh", () => {
  test("refreshes once for concurrent requests to the Worker", async () => {
    const upstash = await startDevServer();
    const provider = await startService(app.folder, [NODE, "fake-provider.ts"], {});
    const bindings = {
      ...documentedVariables("oauth-refresh", { 4000: provider.url, 6379: app.redisUrl, 8079: upstash.url }),
      CACHE_KEY,
    };
    const worker = await startWorker(join(app.folder, "worker.ts"), bindings, { d1Databases: ["DB"] });
    const db = await worker.miniflare.getD1Database("DB");
    await db.prepare(readFileSync(join(app.folder, "schema.sql"), "utf8")).run();
    await db.exec("INSERT INTO grants VALUES ('demo', 'refresh-0')");

    const responses = await sendDocumentedRequests("oauth-refresh", { 8787: worker.url });
    expect(responses).toEqual(Array(10).fill("Hello. Refreshes so far: 1"));
  });
});
