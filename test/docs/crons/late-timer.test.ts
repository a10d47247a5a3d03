/** Runs the node-cron recipes of docs/tasks/cron.md with the real node-cron, whose timer fires late. */
import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test, vi } from "vitest";
import { sampleBody } from "../../support/docs/samples.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";
import { NODE_CRON } from "../samples/type-check.ts";

const PAGE = "docs/tasks/cron.md";
const DUE = Date.parse("2030-01-01T03:00:00Z");

const { default: cron } = await import(pathToFileURL(NODE_CRON).href);

/** The locks run in virtual time, and node-cron on fake timers. */
function setUp(sample: string) {
  const app = new SimulatedApp();
  const sendReport = vi.fn();
  vi.useFakeTimers({ toFake: ["Date", "setTimeout", "clearTimeout"] });
  // node-cron logs each run that it drops.
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  onTestFinished(() => {
    cron.setRunCoordinator(undefined);
    warn.mockRestore();
    vi.useRealTimers();
  });

  /** Starts an instance just before the run is due, and stops it after its timer has fired `lateBy` ms late. */
  async function runInstance(lateBy: number): Promise<void> {
    vi.setSystemTime(DUE - 1000);
    await app.run(sample, { cron, sendReport });

    vi.setSystemTime(Date.now() + lateBy);
    await app.clock.advance(lateBy);
    await vi.advanceTimersByTimeAsync(1000);
    await app.clock.advance(1000);

    for (const task of cron.getTasks().values()) await task.destroy();
  }

  return { sendReport, runInstance };
}

test.each([0, 2500, 600_000])("at least once: a run starts if its timer is %i ms late", async (lateBy) => {
  const { sendReport, runInstance } = setUp(sampleBody(PAGE, "missedExecutionTolerance"));

  await runInstance(lateBy);

  // The call at startup catches up on the previous run.
  expect(sendReport).toHaveBeenCalledTimes(2);
});

test.each([
  { tolerance: "the default tolerance", option: "", runs: 1 },
  { tolerance: "an infinite tolerance", option: ", missedExecutionTolerance: Infinity", runs: 2 },
])("with the coordinator and $tolerance, a late instance leads to $runs runs", async ({ option, runs }) => {
  const sample = sampleBody(PAGE, "setRunCoordinator").replace("distributed: true", `$&${option}`);
  const { sendReport, runInstance } = setUp(sample);

  await runInstance(0);
  await runInstance(40_000);

  expect(sendReport).toHaveBeenCalledTimes(runs);
});
