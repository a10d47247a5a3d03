// Tests the example app and the code in docs/platforms/nextjs.md in one build with `cacheComponents`. A second build
// tests `fetchCache`, `revalidate` and the Edge runtime, which `cacheComponents` rejects.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, onTestFinished, test } from "vitest";
import { SYNC_PATH } from "../../support/docs/walkthroughs.ts";
import { latch } from "../../support/network/fault-plan.ts";
import { serveHttp } from "../../support/network/http.ts";
import { startMockService } from "../../support/network/mock-service.ts";
import { type Service, startProcess, startService } from "../../support/processes/start.ts";
import { deployed } from "../support/deployed.ts";
import { builtExample, LONG, next, QUIET } from "../support/next.ts";
import { addCachedRoutes } from "../support/next-fixtures.ts";
import { addSamples } from "../support/next-samples.ts";

const { app, instance, manifest } = builtExample();

const textOf = async (url: string, init?: RequestInit) => (await fetch(url, init)).text();
const page = ({ url }: Service) => textOf(`${url}/report`);
const route = ({ url }: Service) => textOf(url + SYNC_PATH, { method: "POST" });
function action({ url }: Service): Promise<string> {
  const [id = ""] = Object.keys(manifest("server-reference").node ?? {});
  return textOf(`${url}/form`, { method: "POST", headers: { "next-action": id }, body: "[]" });
}

test("respond streams one reply at a time, and finishes it even if the client disconnects", LONG, async () => {
  let finish = () => {};
  const model = await serveHttp(async (_request, _body, response) => {
    response.write("Hello");
    finish = () => response.end(" world");
  });
  onTestFinished(model.close);
  const { url } = await instance({ CHAT_URL: model.url });
  const say = (body: string) => fetch(`${url}/stream`, { method: "POST", body });

  const first = await say("first");
  expect((await say("too early")).status).toBe(409);
  finish();
  expect(await first.text()).toBe("Hello world");

  const second = await say("second");
  expect(second.status).toBe(200);
  await second.body?.cancel();
  // Gives Next.js time to notice the disconnect.
  await sleep(500);
  expect((await say("too early")).status).toBe(409);
  finish();
  await expect.poll(() => app.redis.send("EXISTS", "lock:stream"), { message: "the lock is not released" }).toBeFalsy();
  const saved = (await app.redis.send("LRANGE", "finished", "0", "-1")) as Buffer[];
  expect(saved.map(String)).toEqual(["first", "second"]);
});

test("request, singleFlight and respond work in a page, a route handler and middleware", LONG, async () => {
  let running = 0;
  const shop = await startMockService(async ({ path }) => {
    const body = `${path} with ${running++} others`;
    await sleep(200);
    running--;
    return { body };
  });
  const { url } = await instance({ SHOP_URL: shop.url });
  for (const call of ["request", "singleFlight", "respond"]) {
    const places = ["page", "route", "middleware"];
    for (const text of await Promise.all(places.map((place) => textOf(`${url}/${place}?call=${call}`))))
      expect(text).toContain(`/${call} with 0 others`);
    expect(shop.calls.splice(0)).toHaveLength(call === "singleFlight" ? 1 : 3);
  }
});

test("singleFlight accepts the locks on globalThis in both a page and a route handler", LONG, async () => {
  const shop = await startMockService(() => ({ body: "42 orders" }));
  const { url } = await instance({ SHOP_URL: shop.url, REDIS_URL: app.redisUrl });
  for (const place of ["page", "route"]) expect(await textOf(`${url}/global/${place}`)).toContain("42 orders");
  expect(shop.calls).toHaveLength(1);
});

test("when the holder is killed during 15 s of work, another instance serves its clients", LONG, async () => {
  const shop = await startMockService(() => sleep(15_000, { body: "42 orders" }));
  const [killed, other] = await Promise.all([instance({ SHOP_URL: shop.url }), instance({ SHOP_URL: shop.url })]);
  void Promise.allSettled([page(killed), route(killed)]);
  await shop.called(2);
  expect(await action(other)).toContain("Already syncing");
  killed.kill("SIGKILL");
  const pages = await Promise.all([page(other), page(other), page(other)]);
  // The route does not wait for its lock to expire.
  await expect.poll(() => route(other), { timeout: 60_000, interval: 1000 }).toBe("Synced\n");
  for (const html of pages) expect(html).toMatch(/Loading.*42 orders/s);
  expect(shop.calls.map(({ path }) => path).sort()).toEqual(["/report", "/report", "/sync", "/sync"]);
});

test("a stale page is refreshed after its response, and every caller of a missing one gets a 404", LONG, async () => {
  let version = 0;
  const shop = await startMockService(({ path }) =>
    sleep(100, path === "/missing" ? { status: 404, body: "" } : { body: `version ${++version}` }),
  );
  const { url } = await instance({ SHOP_URL: shop.url });

  expect(await textOf(`${url}/product/1`)).toBe("version 1");
  expect(await textOf(`${url}/product/1`)).toBe("version 1");
  await expect.poll(() => textOf(`${url}/product/1`)).not.toBe("version 1");

  const responses = await Promise.all(Array.from({ length: 20 }, () => fetch(`${url}/product/missing`)));
  expect(responses.map(({ status }) => status)).toEqual(Array(20).fill(404));
});

test("while Redis is unavailable the page still renders, and the locks report it until it recovers", LONG, async () => {
  await app.redis.send("FLUSHALL");
  let away = true;
  const gateway = await startMockService(async ({ body, headers }) => {
    if (away) return { status: 502, body: "Bad gateway" };
    const reply = await fetch(app.rest.url, {
      method: "POST",
      body,
      headers: { authorization: `${headers.authorization}` },
    });
    return { status: reply.status, body: await reply.text() };
  });
  const shop = await startMockService(() => ({ body: "42 orders" }));
  const service = await instance({ SHOP_URL: shop.url, UPSTASH_REDIS_REST_URL: gateway.url });
  for (const text of await Promise.all([route(service), action(service)])) expect(text).toContain("Try again later");
  expect(shop.calls).toEqual([]);
  expect(await page(service)).toContain("42 orders");
  away = false;
  expect(await action(service)).toContain("Synced");
});

test("while Upstash is down, the example generates its summary without the cache", LONG, async () => {
  const gateway = await startMockService(() => ({ status: 502, body: "Bad gateway" }));
  const summarizer = await startMockService(() => ({ body: "A summary" }));
  const { url } = await instance({ UPSTASH_REDIS_REST_URL: gateway.url, SUMMARIZER_URL: summarizer.url });

  const response = await fetch(`${url}/api/articles/3/summary`, {
    method: "POST",
    signal: AbortSignal.timeout(45_000),
  });

  expect(await response.json()).toEqual({ summary: "A summary", made: true });
});

test("without connection() the build fails with the message that the docs quote", LONG, async () => {
  const file = join(app.folder, "app/report/page.tsx");
  writeFileSync(file, readFileSync(file, "utf8").replace("await connection();", ""));
  await expect(startProcess(app.folder, next("build"), { ...QUIET, ...app.upstash }).succeeds()).rejects.toThrow(
    "unstable value `Date.now()`",
  );
});

describe("without cacheComponents", () => {
  const cached = deployed("vercel-next", { whole: true });
  const built = (path: string) => readFileSync(join(cached.folder, ".next", path), "utf8");

  test("a page with revalidate stays static if it locks inside unstable_cache", LONG, async () => {
    addSamples(cached.folder, { cacheComponents: false });
    addCachedRoutes(cached.folder);
    const shop = await startMockService(() => ({ body: "42 orders" }));
    await startProcess(cached.folder, next("build"), {
      ...QUIET,
      ...cached.upstash,
      SHOP_URL: shop.url,
    }).succeeds();
    const { routes } = JSON.parse(built("prerender-manifest.json"));
    expect(routes["/cached-report"]).toMatchObject({ initialRevalidateSeconds: 60 });
    expect(built("server/app/cached-report.html")).toContain("42 orders");
    expect(cached.rest.requests.splice(0)).not.toEqual([]);
  });

  test("with an empty generateStaticParams, such a page only renders with unstable_cache", LONG, async () => {
    const shop = await startMockService(() => ({ body: "42 orders" }));
    const env = { ...QUIET, ...cached.upstash, SHOP_URL: shop.url };
    const { url } = await startService(cached.folder, next("start", "--hostname", "127.0.0.1"), env);

    expect(await textOf(`${url}/wrapped/1`)).toContain("42 orders");
    expect((await fetch(`${url}/bare/1`)).status).toBe(500);
    cached.rest.requests.length = 0;
  });

  test('with fetchCache = "force-cache", every renewal and poll reaches the server', LONG, async () => {
    const shop = await startMockService(() => ({ body: "42 orders" }));
    const env = { ...QUIET, ...cached.upstash, SHOP_URL: shop.url };
    const { url } = await startService(cached.folder, next("start", "--hostname", "127.0.0.1"), env);
    const hold = async () => JSON.parse(await textOf(`${url}/cached`));

    const [first, second] = (await Promise.all([hold(), hold()])).sort((a, b) => a.began - b.began);
    expect(second.began).toBeGreaterThanOrEqual(first.ended);
    expect(first.sent).toBeGreaterThan(4);
    expect(second.sent).toBeGreaterThan(first.sent);
    expect(cached.rest.requests).toHaveLength(first.sent + second.sent);
    // Both callers fetched this, so the cache does answer the application's own requests.
    expect(shop.calls).toHaveLength(1);
  });

  test("the Edge route refuses a second request during the first", LONG, async () => {
    const { functions } = JSON.parse(built("server/middleware-manifest.json"));
    expect(Object.keys(functions)).toEqual(["/api/edge-sync/route"]);

    const { opened, open: finishSync } = latch();
    const shop = await startMockService(() => opened.then(() => ({ body: "" })));
    const env = { ...QUIET, ...cached.upstash, SHOP_URL: shop.url };
    const { url } = await startService(cached.folder, next("start", "--hostname", "127.0.0.1"), env);
    const sync = () => textOf(`${url}/api/edge-sync?shop=42`, { method: "POST" });

    const first = sync();
    await shop.called(1);
    expect(await sync()).toBe("Already syncing\n");

    finishSync();
    expect(await first).toBe("Synced\n");
  });
});
