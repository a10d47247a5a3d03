import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { builtCli, startDevServer } from "../../support/docs/dev-server.ts";
import { findSample } from "../../support/docs/samples.ts";
import { SYNC_PATH } from "../../support/docs/walkthroughs.ts";
import { latch } from "../../support/network/fault-plan.ts";
import { startMockService } from "../../support/network/mock-service.ts";
import { startProcess, startService } from "../../support/processes/start.ts";
import { builtExample, LONG, next, QUIET } from "../support/next.ts";
import { documentedVariables, sendDocumentedRequests } from "../support/readme-steps.ts";

const { app, instance } = builtExample();

/** Adds a file to the project until the test ends. */
function save(file: string, text: string): void {
  writeFileSync(join(app.folder, file), text);
  onTestFinished(() => rmSync(join(app.folder, file)));
}

test("the example generates its summary once", LONG, async () => {
  const summarizer = await startMockService(({ path }) => ({ body: `summary of ${path}` }));
  const service = await instance({ SUMMARIZER_URL: summarizer.url });
  const requestSummary = () =>
    fetch(`${service.url}/api/articles/1/summary`, { method: "POST" }).then((answer) => answer.json());
  const answers = (await Promise.all([requestSummary(), requestSummary(), requestSummary()])) as { made: boolean }[];
  expect(answers.map(({ made }) => made).sort()).toEqual([false, false, true]);
  service.kill("SIGTERM");
  // Next.js exits with 143 (128 + SIGTERM) after it has finished the requests in flight.
  expect(await service.ended).toMatchObject({ code: 143, signal: null });
});

test("fifty waiting readers get the summary without taking turns", LONG, async () => {
  const READERS = 50;
  const { opened, open: finishSummary } = latch();
  const summarizer = await startMockService(() => opened.then(() => ({ body: "A summary" })));
  const { url } = await instance({ SUMMARIZER_URL: summarizer.url });
  app.rest.faults.always("delay", { ms: 20 });
  onTestFinished(() => app.rest.faults.clear());
  app.rest.requests.length = 0;

  const readSummary = async () => (await fetch(`${url}/api/articles/2/summary`, { method: "POST" })).json();
  const responses = Promise.all(Array.from({ length: READERS }, readSummary));
  await expect.poll(() => app.rest.requests.length).toBeGreaterThan(3 * READERS);
  app.rest.requests.length = 0;
  finishSummary();

  expect(await responses).toMatchObject(Array(READERS).fill({ summary: "A summary" }));
  expect(summarizer.calls).toHaveLength(1);
  // A turn would take three requests: to acquire the lock, to read and to release.
  expect(app.rest.requests.length).toBeLessThan(3 * READERS);
});

test("the example runs on holdfast dev as its README says", LONG, async () => {
  const command = findSample("examples/vercel-next/README.md", "holdfast dev");
  const devServer = await startDevServer(command);
  const summarizer = await startMockService(({ path }) => ({ body: `summary of ${path}` }));
  const variables = documentedVariables("vercel-next", { 8079: devServer.url, 4000: summarizer.url });
  const { url } = await startService(app.folder, next("start", "--hostname", "127.0.0.1"), { ...QUIET, ...variables });

  const responses = await sendDocumentedRequests("vercel-next", { 3000: url });

  expect(responses).toEqual(Array(2).fill(expect.stringMatching(/summary of \S*\/42/)));
  expect(summarizer.calls).toHaveLength(1);
});

test("next start runs the guide's route on holdfast dev, with LOCK_PREFIX in .env.local", LONG, async () => {
  const { lines } = await startDevServer();
  save(".env.local", `${lines}LOCK_PREFIX=lock:`);
  const shop = await startMockService(() => ({ body: "" }));
  const { url } = await startService(app.folder, next("start", "--hostname", "127.0.0.1"), {
    ...QUIET,
    SHOP_URL: shop.url,
  });

  const response = await fetch(url + SYNC_PATH, { method: "POST" });
  expect(await response.text()).toBe("Synced\n");
});

test("the status command of docs/backends/upstash.md finds production's lock under its name", LONG, async () => {
  const { lines, variables } = await startDevServer();
  // If Next.js loaded this file, it would change the prefix.
  save(".env.holdfast.local", `${lines}LOCK_PREFIX=loaded-by-mistake:\n`);
  save(".env", "LOCK_PREFIX=lock:\n");
  const shop = await startMockService(() => new Promise(() => {}));
  const env = { ...QUIET, ...variables, SHOP_URL: shop.url };
  const { url } = await startService(app.folder, next("start", "--hostname", "127.0.0.1"), env);
  fetch(url + SYNC_PATH, { method: "POST" }).catch(() => {});
  await shop.called(1);

  const status = startProcess(app.folder, builtCli(findSample("docs/backends/upstash.md", "holdfast status")));
  expect(await status.succeeds()).toMatch(/^shop:42 +held/m);
});
