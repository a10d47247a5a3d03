// Runs the examples of docs/tasks/cron.md, with the real schedulers and in virtual time.
import { pathToFileURL } from "node:url";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { upstash } from "../../../adapters/upstash.ts";
import { runScheduled } from "../../../src/cron.ts";
import { createLocks } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing.ts";
import { createNodeProject } from "../../support/docs/node-project.ts";
import { findSample, sampleBody } from "../../support/docs/samples.ts";
import { HANGS, MINUTE, type Reply, service } from "../../support/docs/service.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";
import { CRONER, NODE_CRON } from "../../support/docs/type-check.ts";
import { withWorkerLocks } from "../../support/docs/walkthroughs.ts";
import { startSample } from "../../support/docs/worker-samples.ts";
import { failsWith } from "../../support/outcome.ts";
import { NODE } from "../../support/processes/executables.ts";
import { startProcess } from "../../support/processes/start.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { transpile } from "../../support/typescript.ts";

const PAGE = "docs/tasks/cron.md";

const PRELUDE = `
import { createLocks } from "holdfast";
import { ioredis } from "holdfast/ioredis";
import { Redis } from "ioredis";

const locks = createLocks(ioredis(new Redis(process.env.REDIS_URL)));
const listShops = () => [42];
const sendReport = () => {};
process.on("SIGTERM", () => process.exit());
`;

const PRINT_OUTCOME = `
async function runReport(options) {
  const period = Math.floor((options.at ?? Date.now() + 250) / 2000);
  console.log("cron:" + period, (await runQuietly(options)) ? "ran" : "skipped");
}
`;

const NEST_APPLICATION = `
import { Module } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { ScheduleModule } from "@nestjs/schedule";

@Module({ imports: [ScheduleModule.forRoot()], providers: [Reports] })
class AppModule {}
await NestFactory.createApplicationContext(AppModule);`;

test.for([
  { name: "node-cron", scheduler: findSample(PAGE, "cron.schedule(") },
  { name: "croner", scheduler: findSample(PAGE, "new Cron(") },
  { name: "NestJS", scheduler: findSample(PAGE, "@Cron(") + NEST_APPLICATION },
])("with $name, one of three instances does each run", async ({ scheduler }) => {
  const report = findSample("report.ts").replace("runReport", "runQuietly") + PRINT_OUTCOME;
  const everyTwoSeconds = scheduler.replace('"0 * * * *"', '"*/2 * * * * *"').replace('"1h"', '"2s"');
  const outputText = transpile(PRELUDE + report + everyTwoSeconds, {
    experimentalDecorators: true,
    emitDecoratorMetadata: true,
  });
  const folder = createNodeProject({ "main.mjs": outputText });
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  const instances = [1, 2, 3].map(() => startProcess(folder, [NODE, "main.mjs"], { REDIS_URL: redis.url }));

  /** The outcomes of each run that all three instances have tried. */
  function readOutcomes(): string[] {
    const lines = instances.flatMap((instance) => [...instance.printed().matchAll(/^(cron:\S+) (\w+)\n/gm)]);
    const runs = new Set(lines.map(([, run]) => run));
    const outcomes = [...runs].map((run) => lines.filter((line) => line[1] === run).map((line) => line[2]));
    return outcomes.filter(({ length }) => length >= 3).map((each) => each.sort().join());
  }
  await expect.poll(() => readOutcomes().length).toBeGreaterThan(1);

  expect(new Set(readOutcomes())).toEqual(new Set(["ran,skipped,skipped"]));
  for (const instance of instances) instance.kill("SIGTERM");
  await Promise.all(instances.map(({ ended }) => ended));
});

test.each([2500, 600_000])("node-cron starts a run %i ms late, unless another instance has", async (lateBy) => {
  const { default: cron } = await import(pathToFileURL(NODE_CRON).href);
  const app = new SimulatedApp();
  const scheduledAt = app.clock.now();
  const sendReport = vi.fn();
  vi.useFakeTimers({ toFake: ["Date", "setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());

  for (const delay of [lateBy, 2 * lateBy]) {
    vi.setSystemTime(scheduledAt - 1000);
    await app.run(sampleBody("report.ts") + sampleBody(PAGE, "cron.schedule("), {
      cron,
      sendReport,
      listShops: () => [42],
    });

    vi.setSystemTime(Date.now() + delay);
    await vi.advanceTimersByTimeAsync(1000);
    await app.clock.advance(1000);
    for (const task of cron.getTasks().values()) await task.destroy();

    expect(sendReport).toHaveBeenCalledOnce();
  }
});

test.each([
  { change: "begins", day: "2027-03-13T12:00:00Z" },
  { change: "ends", day: "2027-11-06T12:00:00Z" },
])("croner's daily job runs once a day on two instances when summer time $change", async ({ day }) => {
  const { Cron } = await import(pathToFileURL(CRONER).href);
  const app = new SimulatedApp();
  const sendReport = vi.fn();
  const times: Date[] = new Cron("30 2 * * *", { timezone: "America/New_York" }).nextRuns(3, day);

  for (const time of times) {
    await app.clock.advance(time.getTime() - app.clock.now());
    app.start(2, `${sampleBody("report.ts")} await runReport({ every: "1d" });`, () => ({
      sendReport,
      listShops: () => [42],
    }));
    await app.clock.advance(1000);
  }

  expect([sendReport.mock.calls.length, new Set(app.states)]).toEqual([3, new Set(["ended"])]);
});

const WORKER_JOB = `${findSample("report.ts")} const listShops = () => [42];`;
const inWorker = (code: string): string =>
  withWorkerLocks((WORKER_JOB + code).replace(/^export (?=function)/gm, "").replace(/\blocks(?=[.,])/g, "getLocks()"));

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

/** Every virtual clock starts at this time. */
const START = virtualClock().now();

const scheduledRun = (hour: number, code = REPORT): string =>
  `${code} await runReport({ at: new Date(${START + (hour - 1) * HOUR}) });`;

function setUp(...replies: Reply[]) {
  const app = new SimulatedApp();
  const report = service(app, ...replies);
  const scope = { sendReport: report.call, syncShop: report.call, listShops: () => [42] };
  const run = (code: string, ms?: number, own = {}) => app.run(code, { ...scope, ...own }, ms);
  return { app, report, run };
}

describe("a scheduled run", () => {
  test("reports on each shop once with twenty instances, and again at the next time", async () => {
    const { app, report, run } = setUp();
    for (const hour of [0, 1]) {
      for (let instances = 0; instances < 20; instances++)
        await run(scheduledRun(hour), 50, { listShops: () => [1, 2] });
    }

    expect(app.states).toEqual(Array(40).fill("ended"));
    expect(report.calls).toMatchObject([{ shop: 1 }, { shop: 2 }, { shop: 1 }, { shop: 2 }]);
  });

  test("fails loudly behind a long job, even one that ignores its signal", async () => {
    const { report, run } = setUp({ ms: 30 * MINUTE, ignoresSignal: true });
    await run(scheduledRun(0), 20 * MINUTE);

    expect((await run(scheduledRun(1), 2 * MINUTE)).state).toMatchObject({ code: "TIMEOUT" });
    expect(report.calls).toHaveLength(1);
  });

  test("takes turns with a manual run", async () => {
    const { app, report, run } = setUp({ ms: 8000 });
    const byHand = 'await locks.request("report", (lease) => sendReport(lease));';
    for (const code of [byHand, scheduledRun(0)]) await run(code, 15_000);
    await run(byHand);
    await app.clock.advance(MINUTE);

    expect([report.calls.length, report.mostAtOnce]).toEqual([3, 1]);
  });

  test("takes turns with a route, once its loop has the route's lock", async () => {
    const { report, run } = setUp({ ms: 20_000 });
    const withShopLock = REPORT.replace(/await sendReport.*/, sampleBody(PAGE, "syncShop("));
    await run('await locks.request("shop:42", { wait: 0 }, (lease) => syncShop(42, lease));');

    await run(scheduledRun(0, withShopLock), MINUTE);

    expect([report.calls.length, report.mostAtOnce]).toEqual([2, 1]);
  });

  test.each(["kill", "close"] as const)("is only finished after a %s if it is repeatable", async (mishap) => {
    const { app, report, run } = setUp(HANGS, {});
    const [call, check] = [REPORT + sampleBody(PAGE, "repeatable: true"), sampleBody(PAGE, "lastRun(")];
    const warn = vi.fn();
    const first = await run(call);
    await run(call);

    first[mishap]();
    await run(check, 0, { console: { warn } });
    await app.clock.advance(2 * MINUTE);
    await run(check, 0, { console: { warn } });

    expect([report.calls.length, report.mostAtOnce, warn.mock.calls.length]).toEqual([2, 1, 1]);
  });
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

    await clock.runUntilSettled(failsWith("BACKEND", runScheduled(locks, "report", { every: "1h" }, vi.fn())));
    await clock.advance(30_000);

    expect(fetch.mock.calls.length).toBeGreaterThan(5);
    expect(fetch.mock.calls.length).toBeLessThanOrEqual(50);
  }
});

describe("with setInterval", () => {
  const sample = REPORT + sampleBody(PAGE, "setInterval(");

  function setUpTimers() {
    const app = new SimulatedApp();
    /** The hour of each run, on the clock of the instance that ran it. */
    const hours: number[] = [];

    /** Starts an instance whose timer is `drift` ms late each time, and returns a function that crashes it. */
    function start({ skew = 0, drift = 0 } = {}): () => void {
      const now = () => app.clock.now() + skew;
      let isAlive = true;
      function setInterval(callback: () => void, ms: number): void {
        app.clock.timer(ms + drift, () => {
          if (!isAlive) return;
          setInterval(callback, ms);
          callback();
        });
      }

      app.start(1, sample, () => ({
        setInterval,
        listShops: () => [1],
        Date: Object.assign(class extends Date {}, { now }),
        sendReport: () => hours.push(Math.floor((now() - START) / HOUR)),
      }));
      return () => {
        isAlive = false;
      };
    }
    return { app, hours, start };
  }

  test.each([
    ["start at different times", {}],
    ["have drifting timers", { drift: 7000 }],
    ["have skewed clocks", { skew: -30_000 }],
  ])("runs once in each hour if the instances %s", async (_, fault) => {
    const { app, hours, start } = setUpTimers();
    for (const options of [fault, {}, fault]) {
      start(options);
      await app.clock.advance(10 * MINUTE + 20_000);
    }
    await app.clock.advance(4 * HOUR);
    expect(hours).toEqual([0, 1, 2, 3, 4]);
  });

  test("runs once in each hour if the only instance restarts every 25 minutes", async () => {
    const { app, hours, start } = setUpTimers();
    for (let restarts = 0; restarts < 11; restarts++) {
      const crash = start();
      await app.clock.advance(25 * MINUTE);
      crash();
    }
    expect(hours).toEqual([0, 1, 2, 3, 4]);
  });

  test.each(["hang", "fail"] as const)("runs late if requests %s at the start of the hour", async (fault) => {
    const { app, hours, start } = setUpTimers();
    start();
    await app.clock.advance(55 * MINUTE);
    app.outage(10 * MINUTE, fault);
    await app.clock.advance(15 * MINUTE);
    expect(hours).toEqual([0, 1]);
  });
});
