/** The service that does a recipe's work. */
import type { TestContext } from "vitest";
import { latch } from "../network/fault-plan.ts";
import { serveHttp } from "../network/http.ts";

/** The work returns "result 1", "result 2" and so on. It is not a mock, because concurrent tests would clear that. */
export interface Application {
  url: string;
  /** How many times the work has started. */
  countWork(): number;
  /** Makes all work wait until the test calls the returned function. */
  holdWork(): () => void;
  failFirstWork(): void;
  /** Resolves once the work has started this many times. */
  waitForWork(count?: number): Promise<void>;
}

export async function startApplication({ onTestFinished, expect }: TestContext): Promise<Application> {
  let workCount = 0;
  let mayFinish: Promise<void> | undefined;
  let failingRun: number | undefined;

  async function runWork(): Promise<string> {
    const run = ++workCount;
    if (run === failingRun) throw new Error("The work failed");

    await mayFinish;
    return `result ${run}`;
  }

  const server = await serveHttp(async (_request, _body, response) => response.end(JSON.stringify(await runWork())));
  onTestFinished(() => server.close());

  return {
    url: server.url,
    countWork: () => workCount,
    holdWork() {
      const { opened, open } = latch();
      mayFinish = opened;
      return open;
    },
    failFirstWork() {
      failingRun = 1;
    },
    waitForWork: (count = 1) => expect.poll(() => workCount).toBeGreaterThanOrEqual(count),
  };
}
