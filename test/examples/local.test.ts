// Runs the examples on Upstash against `holdfast dev`, as their READMEs say.
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { builtCli, startDevServer } from "../support/docs/dev-server.ts";
import { root } from "../support/docs/markdown.ts";
import { findSample } from "../support/docs/samples.ts";
import { startMockService } from "../support/network/mock-service.ts";
import { NODE } from "../support/processes/executables.ts";
import { type Service, startProcess, startService } from "../support/processes/start.ts";
import { deployed } from "./support/deployed.ts";
import { documentedVariables, sendDocumentedRequests } from "./support/readme-steps.ts";
import { startWorker } from "./support/worker.ts";

/** Starts the stand-in service from this repository, which has the same layout as the installed package. */
function startStandIn(): Promise<Service> {
  const file = findSample("examples/README.md", "stand-in").trim().replace("node node_modules/holdfast/", "");
  return startService(root, [NODE, file], {});
}

/** Stops the stand-in service, and resolves to the requests that it has printed. */
async function stopAndListRequests(standIn: Service): Promise<string[]> {
  standIn.kill("SIGTERM");
  return (await standIn.ended).printed.match(/^POST .*/gm) ?? [];
}

describe("cloudflare-worker", () => {
  const app = deployed("cloudflare-worker");

  test("holds the order's lock in the local server during a charge", async () => {
    const { variables } = await startDevServer();
    const provider = await startMockService(async () => {
      const status = await startProcess(app.folder, builtCli("npx --no-install holdfast status"), variables).succeeds();
      return { body: JSON.stringify({ receipt: status }) };
    });
    const bindings = { ...variables, PAYMENTS_URL: provider.url };
    const { url } = await startWorker(join(app.folder, "src/index.ts"), bindings, { d1Databases: ["LEDGER"] });

    const response = await fetch(new URL("/orders/7/charge", url), { method: "POST" });
    expect(await response.json()).toEqual({ receipt: expect.stringMatching(/^order:7 +held/m) });
  });
});

describe("cloudflare-cron", () => {
  const app = deployed("cloudflare-cron");

  test("sends one digest for two deliveries", async () => {
    const [upstash, chat] = await Promise.all([startDevServer(), startStandIn()]);
    const bindings = documentedVariables("cloudflare-cron", { 8079: upstash.url, 4000: chat.url });
    const { url } = await startWorker(join(app.folder, "src/index.ts"), bindings, { unsafeTriggerHandlers: true });

    expect(await sendDocumentedRequests("cloudflare-cron", { 8787: url })).toEqual(["ok", "ok"]);
    expect(await stopAndListRequests(chat)).toEqual(["POST /chat"]);
  });
});

describe("vercel-cron", () => {
  const app = deployed("vercel-cron");

  test("sends one digest for two calls, under a separate prefix in each environment", async () => {
    const [upstash, chat] = await Promise.all([startDevServer(), startStandIn()]);
    const variables = documentedVariables("vercel-cron", { 8079: upstash.url, 4000: chat.url });
    async function callWith(environment: Record<string, string>): Promise<string[]> {
      const { url } = await startService(app.folder, [NODE, "dev.ts"], { ...variables, ...environment });
      return sendDocumentedRequests("vercel-cron", { 3000: url });
    }

    expect(await callWith({})).toEqual(["Sent", "Skipped"]);
    expect(await callWith({ VERCEL_TARGET_ENV: "production" })).toEqual(["Skipped", "Skipped"]);

    expect(await callWith({ VERCEL_TARGET_ENV: "staging" })).toEqual(["Sent", "Skipped"]);
    expect(await stopAndListRequests(chat)).toEqual(["POST /chat", "POST /chat"]);
  });

  test("can be imported without credentials", async () => {
    await startProcess(app.folder, [NODE, "api/digest.ts"]).succeeds();
  });
});

describe("oauth-refresh", () => {
  const app = deployed("oauth-refresh");

  test("refreshes once for concurrent requests to the Worker", async () => {
    const upstash = await startDevServer();
    const provider = await startService(app.folder, [NODE, "fake-provider.ts"], {});
    const bindings = {
      ...documentedVariables("oauth-refresh", { 4000: provider.url, 6379: app.redisUrl, 8079: upstash.url }),
      // The README generates its key with a command.
      CACHE_KEY: randomBytes(32).toString("base64"),
    };
    const worker = await startWorker(join(app.folder, "worker.ts"), bindings, { d1Databases: ["DB"] });
    const db = await worker.miniflare.getD1Database("DB");
    await db.prepare(readFileSync(join(app.folder, "schema.sql"), "utf8")).run();
    await db.exec("INSERT INTO grants VALUES ('demo', 'refresh-0')");

    const responses = await sendDocumentedRequests("oauth-refresh", { 8787: worker.url });
    expect(responses).toEqual(Array(10).fill("Hello. Refreshes so far: 1"));
  });
});
