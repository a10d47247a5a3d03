// Follows the Workers walkthrough as a new user would, changing only the ports. test/docs/backends has short forms.
import { expect, test } from "vitest";
import { DEV_VARIABLES } from "../../../support/docs/dev-server.ts";
import { findSample } from "../../../support/docs/samples.ts";
import {
  SYNC_PATH,
  syncsIn,
  testCommandsOf,
  WORKER_ADAPTERS,
  WORKERS_PAGE,
  type WorkerAdapter,
  withStartLog,
  workerFiles,
} from "../../../support/docs/walkthroughs.ts";
import { withWaiting } from "../../../support/docs/worker-samples.ts";
import type { RunningProcess } from "../../../support/processes/start.ts";
import { freePort } from "../../../support/servers/free-port.ts";
import { createPackedProject, type PackedProject } from "../packed-project.ts";

const LONG = { timeout: 900_000 };
const TURN = ["syncing", "synced"];

const syncsOf = (worker: RunningProcess): string[] => syncsIn(worker.printed());

/** Presses Ctrl-C in the command's terminal. */
async function interrupt(command: RunningProcess): Promise<void> {
  process.kill(-command.pid, "SIGINT");
  await command.ended;
}

/** Installs holdfast and Wrangler, and saves the Worker's files. */
async function setUp(adapter: WorkerAdapter): Promise<PackedProject> {
  const project = await createPackedProject();
  for (const [file, code] of Object.entries(workerFiles(adapter))) project.save(file, code);
  project.save("shop.ts", withStartLog(project.read("shop.ts")));
  return project;
}

/** Starts the local server for Upstash, and saves its variables. */
async function startDev(project: PackedProject): Promise<void> {
  const command = findSample(WORKERS_PAGE, "holdfast dev");
  const port = await freePort();
  const [lines] = await project.start(`${command.trim()} --port ${port}`).prints(DEV_VARIABLES);

  project.save(".dev.vars", lines);
}

/** Runs the walkthrough's commands that start the Worker. */
async function startWrangler(project: PackedProject): Promise<{ wrangler: RunningProcess; port: number }> {
  const commands = findSample(WORKERS_PAGE, "wrangler dev").trim();

  const port = await freePort();
  const wrangler = project.start(`${commands} --port ${port} --inspector-port ${await freePort()}`);
  await wrangler.prints(new RegExp(`Ready on .*:${port}`));
  return { wrangler, port };
}

test.for(WORKER_ADAPTERS)("with %s, a second request is refused, and the checks pass", LONG, async (adapter) => {
  const project = await setUp(adapter);
  if (adapter === "upstash") await startDev(project);
  const { wrangler, port } = await startWrangler(project);

  const requests = findSample(WORKERS_PAGE, "curl").replace("8787", `${port}`);
  expect((await project.run(requests)).match(/Synced|Already syncing/g)?.sort()).toEqual(["Already syncing", "Synced"]);
  await expect.poll(() => syncsOf(wrangler)).toEqual(TURN);
  await interrupt(wrangler);

  const { install, run } = testCommandsOf(WORKERS_PAGE);
  await project.install(install.join("\n"));
  expect(await project.run(run)).toMatch(/Tests +1 passed \(1\)/);

  await project.install("npm install --save-dev typescript");
  await project.run("npx tsc --init");
  expect(await project.run("npx tsc --noEmit")).toBe("");
  const deploy = findSample(WORKERS_PAGE, "wrangler deploy").trim();
  expect(await project.run(`${deploy} --dry-run`)).toContain("Total Upload");
});

/** Adds a queue consumer and a cron trigger that call the route's handler, and a producer to fill the queue. */
const OTHER_HANDLERS = `
  queue: () => handleSync(new Request("http://localhost${SYNC_PATH}"), getLocks()),
  scheduled: () => handleSync(new Request("http://localhost${SYNC_PATH}"), getLocks()),
  async fetch(request, env) {
    if (request.url.endsWith("/send")) return env.EVENTS.send({}).then(() => new Response("Sent"));`;

test("in Cloudflare's Vite plugin, requests, a batch and a scheduled run share the module's locks", LONG, async () => {
  const project = await setUp("upstash");
  await startDev(project);
  // Version 2 does not read wrangler.jsonc, and is covered by cf.long.test.ts.
  await project.install("npm install --save-dev vite @cloudflare/vite-plugin@1");
  project.save("sync.ts", withWaiting(project.read("sync.ts")));
  project.save("worker.ts", project.read("worker.ts").replace(/async fetch\(.*/, OTHER_HANDLERS));
  const config = {
    ...JSON.parse(project.read("wrangler.jsonc")),
    triggers: { crons: ["0 * * * *"] },
    queues: {
      producers: [{ binding: "EVENTS", queue: "events" }],
      consumers: [{ queue: "events", max_batch_size: 1 }],
    },
  };
  project.save("wrangler.jsonc", JSON.stringify(config));

  project.save(
    "vite.config.js",
    `import { cloudflare } from "@cloudflare/vite-plugin";
export default { plugins: [cloudflare({ inspectorPort: false })] };`,
  );
  const port = await freePort();
  const vite = project.start(`npx vite dev --host 127.0.0.1 --port ${port} --strictPort`);
  await vite.prints(/Local:/);

  const post = async (path: string): Promise<string> => {
    const response = await fetch(`http://127.0.0.1:${port}${path}`, { method: "POST" });
    return response.text();
  };
  const responses = await Promise.all([SYNC_PATH, SYNC_PATH, "/send", "/cdn-cgi/handler/scheduled"].map(post));
  expect(responses).toEqual(["Synced\n", "Synced\n", "Sent", "ok"]);
  await expect.poll(() => syncsOf(vite)).toEqual(Array(4).fill(TURN).flat());
});
