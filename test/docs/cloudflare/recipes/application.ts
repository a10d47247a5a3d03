/** The services that a recipe calls: its work, and the application's own store. */
import type { TestContext } from "vitest";
import { latch } from "../../../support/network/fault-plan.ts";
import { serveHttp } from "../../../support/network/http.ts";

/** The work returns "result 1", "result 2" and so on. It is not a mock, because concurrent tests would clear that. */
export interface Application {
  url: string;
  store: { rates: unknown };
  /** How many times the work has started. */
  countWork(): number;
  /** Makes all work wait until the test calls the returned function. */
  holdWork(): () => void;
  failFirstWork(): void;
  /** Resolves once the work has started this many times. */
  waitForWork(count?: number): Promise<void>;
}

export async function startApplication({ onTestFinished, expect }: TestContext): Promise<Application> {
  const store: Application["store"] = { rates: null };
  let workCount = 0;
  let mayFinish: Promise<void> | undefined;
  let failingRun: number | undefined;

  async function runWork(): Promise<string> {
    const run = ++workCount;
    if (run === failingRun) throw new Error("The work failed");

    await mayFinish;
    return `result ${run}`;
  }

  const server = await serveHttp(async ({ url }, body, response) => {
    if (url === "/save") store.rates = JSON.parse(body);
    if (url === "/work") return response.end(JSON.stringify(await runWork()));
    return response.end(JSON.stringify(store.rates));
  });
  onTestFinished(() => server.close());

  return {
    url: server.url,
    store,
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
