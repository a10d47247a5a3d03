// Runs the examples of docs/tasks/cron.md, in real processes, in workerd and in virtual time.
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { upstash } from "../../../adapters/upstash.ts";
import { runScheduled } from "../../../src/cron.ts";
import { createLocks } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing.ts";
import { createNodeProject } from "../../support/docs/node-project.ts";
import { findSample, sampleBody } from "../../support/docs/samples.ts";
import { HANGS, MINUTE, type Reply, service } from "../../support/docs/service.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";
import { withWorkerLocks } from "../../support/docs/walkthroughs.ts";
import { startSample } from "../../support/docs/worker-samples.ts";
import { failsWith } from "../../support/outcome.ts";
import { NODE } from "../../support/processes/executables.ts";
import { startProcess } from "../../support/processes/start.ts";
import { startRedis } from "../../support/servers/redis.ts";

const PAGE = "docs/tasks/cron.md";

const PRELUDE = `
import { createLocks } from "holdfast";
import { ioredis } from "holdfast/ioredis";
import { Redis } from "ioredis";

const redis = new Redis(process.env.REDIS_URL);
const locks = createLocks(ioredis(redis));
const listShops = () => [42];
const sendReport = ({ at }) => console.log("report", at.getTime());
process.on("SIGTERM", () => locks.close({ grace: "10s" }).then(() => redis.disconnect()));
console.log("started");
`;

test("one of three processes does each run, and they exit once their locks are closed", async () => {
  const everySecond = findSample(PAGE, "void schedule(").replace('"0 8 * * *"', '"* * * * * *"');
  const folder = createNodeProject({ "main.ts": PRELUDE + findSample("report.ts") + everySecond });
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  const instances = [1, 2, 3].map(() => startProcess(folder, [NODE, "main.ts"], { REDIS_URL: redis.url }));
  const listRuns = () => instances.flatMap((instance) => instance.printed().match(/^report \d+$/gm) ?? []);

  await expect.poll(() => instances.every((instance) => instance.printed().includes("started"))).toBe(true);
  const earlierRuns = listRuns().length;
  await expect.poll(() => listRuns().length).toBeGreaterThan(earlierRuns + 1);
  for (const instance of instances) instance.kill("SIGTERM");
  await Promise.all(instances.map((instance) => instance.succeeds()));

  expect(new Set(listRuns()).size).toBe(listRuns().length);
});

const WORKER_JOB = `${findSample("report.ts").replace("export ", "")} const listShops = () => [42];`;
const inWorker = (code: string): string => withWorkerLocks(WORKER_JOB + code);

const LAST_MINUTE = Math.floor(Date.now() / 60_000 - 1) * 60_000;
const atSecondOfLastMinute = (second: number): string => new Date(LAST_MINUTE + second * 1000).toISOString();

test("a Cloudflare trigger that is delivered twice runs once", async () => {
  const report = vi.fn();
  const { runScheduled } = await startSample(inWorker(findSample(PAGE, "ScheduledController")), report);

  const outcomes = await Promise.all([4, 59].map((second) => runScheduled(atSecondOfLastMinute(second))));

  expect(outcomes).toEqual(["ok", "ok"]);
  expect(report).toHaveBeenCalledOnce();
});

test("a Worker's repeatable job is retried until it succeeds", async () => {
  const report = vi.fn().mockRejectedValueOnce(new Error("down"));
  const trigger = findSample(PAGE, "ScheduledController").replace("at: controller", "$&, repeatable: true");
  const { runScheduled } = await startSample(inWorker(trigger), report);
  const attempt = () => runScheduled(atSecondOfLastMinute(4));

  expect(await attempt()).toBe("exception");
  expect(await Promise.all([attempt(), attempt()])).toEqual(["ok", "ok"]);
  expect(report).toHaveBeenCalledTimes(2);
});

// In virtual time, with late instances, long jobs, outages, crashes and deploys.

const HOUR = 60 * MINUTE;
const REPORT = sampleBody("report.ts");

const SERVER = sampleBody(PAGE, "void schedule(");

/** Every virtual clock starts at midnight UTC in winter, so the server's sample is due after seven hours. */
const DUE_AFTER = 7 * HOUR;

function setUp(...replies: Reply[]) {
  const app = new SimulatedApp();
  const report = service(app, ...replies);
  const scope = { sendReport: report.call, syncShop: report.call, listShops: () => [42] };
  const run = (code: string, ms?: number, own = {}) => app.run(code, { ...scope, ...own }, ms);
  return { app, report, run };
}

describe("a scheduled run", () => {
  test("reports on each shop once with twenty instances, and again on the next day", async () => {
    const { app, report, run } = setUp();
    for (let instances = 0; instances < 20; instances++) await run(REPORT + SERVER, 50, { listShops: () => [1, 2] });

    await app.clock.advance(DUE_AFTER + 24 * HOUR);
    await app.clock.advance(MINUTE);

    expect(report.calls).toMatchObject([{ shop: 1 }, { shop: 2 }, { shop: 1 }, { shop: 2 }]);
  });

  test("takes turns with a route, once its loop has the route's lock", async () => {
    const { report, run } = setUp({ ms: 20_000 });
    const withShopLock = REPORT.replace(/await sendReport.*/, sampleBody(PAGE, "syncShop("));
    await run(withShopLock + SERVER, DUE_AFTER - 1000);

    await run('await locks.request("shop:42", { wait: 0 }, (lease) => syncShop(42, lease));', MINUTE);

    expect([report.calls.length, report.mostAtOnce]).toEqual([2, 1]);
  });

  test("stops the work under a shop's lock when it loses its own", async () => {
    const { report, run } = setUp(HANGS);
    const withShopLock = REPORT.replace(/await sendReport.*/, sampleBody(PAGE, "syncShop("));
    await run(withShopLock + SERVER, DUE_AFTER + 1000);

    await run('await locks.forceRelease("report");', MINUTE);

    expect(report.calls).toMatchObject([{ signal: { aborted: true } }]);
  });

  test.each(["kill", "close"] as const)(
    "is overdue after a %s, until a new instance has repeated it",
    async (mishap) => {
      const { report, run } = setUp(HANGS, {});
      const [server, check] = [REPORT + sampleBody(PAGE, "repeatable: true"), sampleBody(PAGE, "isOverdue(")];
      const error = vi.fn();
      const first = await run(server, 3 * HOUR + 1000);

      first[mishap]();
      await run("", HOUR);
      await run(check, 0, { console: { error } });
      await run(server);
      await run(check, 0, { console: { error } });

      expect([report.calls.length, report.mostAtOnce, error.mock.calls.length]).toEqual([2, 1, 1]);
    },
  );
});

test("the Vercel function runs the job once for two calls, and not without the secret", async () => {
  const { report, run } = setUp();
  const call = async (secret: string) => {
    const request = new Request("https://example.test", { headers: { authorization: `Bearer ${secret}` } });
    const code = `${REPORT}${sampleBody(PAGE, "CRON_SECRET")} return (await GET(request)).status;`;
    return (await run(code, 1000, { request, process: { env: { CRON_SECRET: "secret" } } })).value;
  };

  expect([await call("guess"), report.calls.length]).toEqual([401, 0]);
  expect([await call("secret"), await call("secret"), report.calls.length]).toEqual([200, 200, 1]);
});

test.each<[string, () => Promise<Response>]>([
  ["drops every connection", () => Promise.reject(new Error("Network connection lost."))],
  ["responds with HTTP 502", async () => new Response("Bad Gateway", { status: 502 })],
  ["responds with HTTP 429", async () => new Response("Too Many Requests", { status: 429 })],
])("a Worker stays within 50 subrequests, including 30 s of cleanup, while Upstash %s", async (_, respond) => {
  for (let seed = 1; seed <= 20; seed++) {
    const clock = virtualClock(seed);
    const fetch = vi.fn(respond);
    const locks = createLocks(upstash({ url: "https://example.test", token: "local", fetch }), { clock, onEvent() {} });

    await clock.runUntilSettled(failsWith("BACKEND", runScheduled(locks, "report", { cron: "0 * * * *" }, vi.fn())));
    await clock.advance(30_000);

    expect(fetch.mock.calls.length).toBeGreaterThan(5);
    expect(fetch.mock.calls.length).toBeLessThanOrEqual(50);
  }
});
