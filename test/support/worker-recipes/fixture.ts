/** Runs a recipe in workerd, with real sockets to its clients, its work and Upstash's emulator. */
import type { TestContext } from "vitest";
import { bundleWorker } from "../cloudflare/bundle.ts";
import { DIRECT_SOCKET, QUIET, startWorkerd, workerOptionsFor } from "../cloudflare/workerd.ts";
import { root } from "../docs/markdown.ts";
import { type Application, startApplication } from "./application.ts";
import type { Backend, Outage } from "./backends.ts";
import { type ClientRequest, sendRequest } from "./client.ts";
import { HARNESS, type RequestRecord } from "./harness.ts";

/** What Cloudflare's free plan allows for each request. */
const SUBREQUEST_LIMIT = 50;

export const CROWD_SIZE = 20;

export interface Recipe extends Application {
  /** Every request has the same `Idempotency-Key`, unless `headers` has another. */
  send(path?: string, headers?: Record<string, string>, body?: string): ClientRequest;
  /** Resolves to the status and the body. */
  fetchText(path?: string, headers?: Record<string, string>, body?: string): Promise<string>;
  /** Sends concurrent requests, and resolves to their sorted statuses and bodies. */
  fetchAsCrowd(): Promise<string[]>;
  /** Resolves once this many requests in total have sent a subrequest. */
  waitForRequests(count: number): Promise<void>;
  /** Resolves once the Worker has noticed. */
  disconnect(request: ClientRequest): Promise<void>;
  startOutage(outage: Outage): Promise<void>;
  endOutage(): Promise<void>;
  /** Resolves once every request has ended, along with its `waitUntil` work. */
  waitUntilIdle(): Promise<void>;
  /** Waits until the Worker is idle, and checks every request. `--reporter=verbose` shows the highest count. */
  expectWithinLimit(): Promise<void>;
}

function isRunning({ client, pendingTasks }: RequestRecord): boolean {
  return client === "waiting" || pendingTasks > 0;
}

function bundleRecipe(sample: string, backend: Backend): Promise<string> {
  return bundleWorker({
    stdin: { contents: [HARNESS, backend.adapterModule, sample].join("\n"), loader: "ts", resolveDir: root },
    tsconfig: `${root}/tsconfig.json`,
    external: ["cloudflare:workers", "node:async_hooks"],
    nodePaths: [`${root}/test/docs/node_modules`],
  });
}

/** Runs the sample until the test ends. */
export async function startRecipe(sample: string, backend: Backend, context: TestContext): Promise<Recipe> {
  const { expect, annotate, onTestFinished } = context;
  const application = await startApplication(context);
  const running = await backend.start(context);

  const miniflare = startWorkerd({
    ...workerOptionsFor(await bundleRecipe(sample, backend)),
    compatibilityFlags: ["nodejs_als", "enable_request_signal"],
    bindings: { ...running.bindings, WORK_URL: application.url },
    durableObjects: { LOCKS: { className: "LocksObject", useSQLite: true } },
    ...DIRECT_SOCKET,
    ...QUIET,
  });
  onTestFinished(() => miniflare.dispose());
  const url = await miniflare.unsafeGetDirectURL();

  async function readRecords(): Promise<RequestRecord[]> {
    const response = await miniflare.dispatchFetch("http://worker/harness");
    return (await response.json()) as RequestRecord[];
  }

  const countRecords = (matches: (record: RequestRecord) => boolean) =>
    expect.poll(async () => (await readRecords()).filter(matches).length, { interval: 100 });

  const recipe: Recipe = {
    ...application,
    send: (path = "/", headers = {}, body = "") =>
      sendRequest(new URL(path, url), { "idempotency-key": "a", ...headers }, body),
    fetchText: async (path, headers, body) => (await recipe.send(path, headers, body).response).summary,
    async fetchAsCrowd() {
      const summaries = await Promise.all(Array.from({ length: CROWD_SIZE }, () => recipe.fetchText()));
      return summaries.sort();
    },
    waitForRequests: (count) => countRecords(({ subrequests }) => subrequests > 0).toBeGreaterThanOrEqual(count),
    async disconnect(request) {
      request.disconnect();
      await countRecords(({ client }) => client === "disconnected").toBe(1);
    },
    startOutage: (outage) => running.startOutage(outage, url),
    endOutage: () => running.endOutage(url),
    waitUntilIdle: () => countRecords(isRunning).toBe(0),
    async expectWithinLimit() {
      await recipe.waitUntilIdle();
      const highestCount = Math.max(...(await readRecords()).map(({ subrequests }) => subrequests));

      await annotate(`at most ${highestCount} subrequests`);
      expect(highestCount).toBeLessThanOrEqual(SUBREQUEST_LIMIT);
    },
  };
  return recipe;
}
