/** Runs the schedulers of Cron jobs: node-cron and NestJS as three processes on Redis, and a trigger in workerd. */
import { pathToFileURL } from "node:url";
import ts from "typescript";
import { expect, onTestFinished, test, vi } from "vitest";
import { createNodeProject } from "../../support/docs/node-project.ts";
import { findSample, sampleBody } from "../../support/docs/samples.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";
import { withWorkerLocks } from "../../support/docs/walkthroughs.ts";
import { startSample } from "../../support/docs/worker-samples.ts";
import { NODE } from "../../support/processes/executables.ts";
import { startProcess } from "../../support/processes/start.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { NODE_CRON } from "../samples/type-check.ts";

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

const NEST_APPLICATION = `
import { Module } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { ScheduleModule } from "@nestjs/schedule";

@Module({ imports: [ScheduleModule.forRoot()], providers: [Reports] })
class AppModule {}
await NestFactory.createApplicationContext(AppModule);`;

test.for([
  { name: "node-cron", scheduler: findSample(PAGE, "cron.schedule(") },
  { name: "NestJS", scheduler: findSample(PAGE, "@Cron(") + NEST_APPLICATION },
])("with $name, one of three instances does each run", async ({ scheduler }) => {
  const report = findSample("report.ts").replace("if (isOurs)", 'console.log(claim, isOurs ? "ran" : "skipped"); $&');
  const { outputText } = ts.transpileModule(PRELUDE + report + scheduler.replace('"0 * * * *"', '"* * * * * *"'), {
    compilerOptions: { target: ts.ScriptTarget.ES2023, experimentalDecorators: true, emitDecoratorMetadata: true },
  });
  const folder = createNodeProject({ "main.mjs": outputText });
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  const instances = [1, 2, 3].map(() => startProcess(folder, [NODE, "main.mjs"], { REDIS_URL: redis.url }));

  /** The outcomes of each claim that all three instances have tried. */
  function readOutcomes(): string[] {
    const lines = instances.flatMap((instance) => [...instance.printed().matchAll(/^(cron:\S+) (\w+)\n/gm)]);
    const claims = new Set(lines.map(([, claim]) => claim));
    const outcomes = [...claims].map((claim) => lines.filter((line) => line[1] === claim).map((line) => line[2]));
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
  const sendReport = vi.fn();
  vi.useFakeTimers({ toFake: ["Date", "setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());

  for (const delay of [lateBy, 2 * lateBy]) {
    vi.setSystemTime("2030-01-01T02:59:59Z");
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

const WORKER_JOB = `${findSample("report.ts")} const listShops = () => [42]; const isInputReady = () => true;`;
const inWorker = (code: string): string =>
  withWorkerLocks((WORKER_JOB + code).replace(/^export (?=async)/gm, "").replace(/\blocks(?=[.,])/g, "getLocks()"));

test("a Cloudflare trigger that is delivered twice runs once", async () => {
  const report = vi.fn();
  const { runScheduled } = await startSample(inWorker(findSample(PAGE, "scheduledTime")), report);

  const outcomes = await Promise.all([runScheduled("2026-12-01T03:00:04Z"), runScheduled("2026-12-01T03:00:59Z")]);

  expect(outcomes).toEqual(["ok", "ok"]);
  expect(report).toHaveBeenCalledOnce();
});

test("a Worker's nightly job is retried until it succeeds", async () => {
  const report = vi.fn().mockRejectedValueOnce(new Error("down"));
  // The test must not depend on the day on which each attempt runs.
  const nightly = findSample(PAGE, "runNightlyReport").replace("new Date()", "new Date(0)");
  const { runScheduled } = await startSample(
    inWorker(`${nightly} export default { scheduled: runNightlyReport };`),
    report,
  );
  const attempt = () => runScheduled("2026-12-01T03:00Z");

  expect(await attempt()).toBe("exception");
  expect(await Promise.all([attempt(), attempt()])).toEqual(["ok", "ok"]);
  expect(report).toHaveBeenCalledTimes(2);
});
