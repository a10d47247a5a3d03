/** Runs the schedulers of Cron jobs: node-cron, croner and NestJS as three processes on Redis, and a trigger in workerd. */
import { pathToFileURL } from "node:url";
import ts from "typescript";
import { expect, onTestFinished, test, vi } from "vitest";
import { createNodeProject } from "../../support/docs/node-project.ts";
import { findSample, sampleBody } from "../../support/docs/samples.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";
import { CRONER, NODE_CRON } from "../../support/docs/type-check.ts";
import { withWorkerLocks } from "../../support/docs/walkthroughs.ts";
import { startSample } from "../../support/docs/worker-samples.ts";
import { NODE } from "../../support/processes/executables.ts";
import { startProcess } from "../../support/processes/start.ts";
import { startRedis } from "../../support/servers/redis.ts";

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
  const { outputText } = ts.transpileModule(PRELUDE + report + everyTwoSeconds, {
    compilerOptions: { target: ts.ScriptTarget.ES2023, experimentalDecorators: true, emitDecoratorMetadata: true },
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
