/** Serves the route of docs/platforms/nextjs.md with the page's `locks.ts` for a self-hosted Redis. */
import { request } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { findSample } from "../../support/docs/samples.ts";
import { NEXT_PAGE, SYNC_PATH } from "../../support/docs/walkthroughs.ts";
import { latch } from "../../support/network/fault-plan.ts";
import { startMockService } from "../../support/network/mock-service.ts";
import { type Service, startProcess, startService } from "../../support/processes/start.ts";
import { deployed } from "../support/deployed.ts";
import { LONG, next, QUIET } from "../support/next.ts";
import { addFiles, addSamples } from "../support/next-samples.ts";

const app = deployed("vercel-next", { whole: true });

/** Starts a shop whose syncs last until `finishSync` is called. */
async function startShop() {
  const { opened, open: finishSync } = latch();
  const shop = await startMockService(() => opened.then(() => ({ body: "" })));

  function startInstance(): Promise<Service> {
    const env = { ...QUIET, LOCK_PREFIX: "lock:", REDIS_URL: app.redisUrl, SHOP_URL: shop.url };
    return startService(app.folder, next("start", "--hostname", "127.0.0.1"), env);
  }
  return { shop, finishSync, startInstance };
}

test("Next.js builds the file without a Redis", LONG, async () => {
  addSamples(app.folder);
  addFiles(app.folder, [findSample(NEXT_PAGE, "ioredis(redis)")]);

  expect(await startProcess(app.folder, next("build"), QUIET).succeeds()).toContain("/api/sync");
});

test("a second instance refuses a sync during the first", LONG, async () => {
  const { shop, finishSync, startInstance } = await startShop();
  const [first, second] = await Promise.all([startInstance(), startInstance()]);
  const running = fetch(first.url + SYNC_PATH, { method: "POST" });
  await shop.called(1);

  const refused = await fetch(second.url + SYNC_PATH, { method: "POST" });
  finishSync();

  expect([refused.status, (await running).status]).toEqual([409, 200]);
});

test("a shutdown waits for the release, although the client has left", LONG, async () => {
  const { shop, finishSync, startInstance } = await startShop();
  const service = await startInstance();
  const client = request(service.url + SYNC_PATH, { method: "POST", agent: false }).on("error", () => {});
  client.end();
  await shop.called(1);
  client.destroy();

  service.kill("SIGTERM");
  await sleep(1000); // Long enough for an exit that does not wait.
  expect(await app.redis.send("EXISTS", "lock:shop:42")).toBe(1);
  finishSync();

  await service.ended;
  expect(await app.redis.send("EXISTS", "lock:shop:42")).toBe(0);
});
