/** Runs the Workflow and the queue consumer of Job queues in workerd, while their work fails. */
import { setTimeout as sleep } from "node:timers/promises";
import { type Miniflare, type Request, Response } from "miniflare";
import { expect, onTestFinished, test } from "vitest";
import { bundleWorker } from "../../support/cloudflare/bundle.ts";
import { QUIET, startWorkerd, workerOptionsFor } from "../../support/cloudflare/workerd.ts";
import { root } from "../../support/docs/markdown.ts";
import { findSample } from "../../support/docs/samples.ts";
import { withWorkerLocks } from "../../support/docs/walkthroughs.ts";
import { startSample } from "../../support/docs/worker-samples.ts";
import { latch } from "../../support/network/fault-plan.ts";
import { storageFolder } from "../../support/servers/storage-folder.ts";

const SAMPLE = withWorkerLocks(findSample("publish.js").replace(/^import { getLocks }.*/m, ""));

/** Each step ends with a request to the test, which can fail it. Retries take milliseconds instead of minutes. */
const HARNESS = `
const buildSite = () => {};
const publishSite = () => {};

export class Observed extends Publish {
  run(event, step) {
    const retries = { limit: 2, delay: 10, backoff: "constant" };
    const observe = (name, callback, ...options) =>
      step.do(name, { retries }, async () => {
        const result = await callback();
        const response = await fetch("https://steps.example/" + name, { method: "POST", body: event.instanceId });
        if (!response.ok) throw new Error(name + " failed");
        return result;
      }, ...options);
    return super.run(event, { do: observe });
  }
}

export default {
  async fetch(request, env) {
    const [, action, binding, id] = new URL(request.url).pathname.split("/");
    const locks = getLocks();
    if (action === "start") await env[binding].create({ id, params: { site: 7 } });

    const run = await env[binding].get(id);
    if (action === "pause") await run.pause();
    if (action === "resume") await run.resume();

    const { status, output } = await run.status();
    const { holders, waiting } = await locks.query("site:7");
    return Response.json({ status, output, waiting, owners: holders.map(({ owner }) => owner) });
  },
};`;

interface State {
  status: string;
  output?: unknown;
  /** The runs that hold the lock. */
  owners: string[];
  waiting?: number;
}

/** `succeeds` decides the outcome of each attempt at a step. */
async function startWorkflow(succeeds: (step: string, run: string) => boolean | Promise<boolean>, sample = SAMPLE) {
  const attempts: string[] = [];
  const storage = storageFolder();

  async function startWorker(): Promise<Miniflare> {
    const contents = await bundleWorker({
      stdin: { contents: sample + HARNESS, loader: "ts", resolveDir: root },
      tsconfig: `${root}/tsconfig.json`,
      external: ["cloudflare:workers"],
    });

    return startWorkerd({
      ...workerOptionsFor(contents),
      ...QUIET,
      name: "shop",
      resourcePersistencePath: storage.path,
      durableObjects: { LOCKS: { className: "LocksObject", useSQLite: true } },
      workflows: {
        PUBLISH: { name: "publish", className: "Observed" },
        RESTORE: { name: "restore", className: "Observed" },
      },
      async outboundService(request: Request) {
        const step = new URL(request.url).pathname.slice(1);
        const run = await request.text();
        attempts.push(`${run}:${step}`);
        return new Response(null, { status: (await succeeds(step, run)) ? 200 : 503 });
      },
    });
  }

  const miniflare = await startWorker();
  onTestFinished(async () => {
    await miniflare.dispose();
    storage.remove();
  });

  async function send(action: string, run: string, binding = "PUBLISH"): Promise<State> {
    const response = await miniflare.dispatchFetch(`http://worker/${action}/${binding}/${run}`);
    return (await response.json()) as State;
  }
  return {
    attempts,
    start: (run: string, binding?: string) => send("start", run, binding),
    pause: (run: string) => send("pause", run),
    resume: (run: string) => send("resume", run),
    stateOf: (run: string, binding?: string) => send("state", run, binding),
  };
}

test.each(["lock", "build", "publish", "unlock"])("a run completes after its %s step fails once", async (failing) => {
  const outcomes = [false];
  const { attempts, start, stateOf } = await startWorkflow((step) => step !== failing || (outcomes.pop() ?? true));

  await start("a");

  await expect.poll(() => stateOf("a")).toMatchObject({ status: "complete", owners: [] });
  expect(attempts.filter((attempt) => attempt === `a:${failing}`)).toHaveLength(2);
});

test("a paused run keeps its lock, and releases it after it has resumed and published", async () => {
  let whilePublishing: State | undefined;
  const { start, pause, resume, stateOf } = await startWorkflow(async (step, run): Promise<boolean> => {
    if (step === "build") await pause(run);
    if (step === "publish") whilePublishing = await stateOf(run);
    return true;
  });

  await start("a");
  await expect.poll(() => stateOf("a")).toMatchObject({ status: "paused" });
  expect(await stateOf("a")).toMatchObject({ owners: ["publish:a"] });

  await resume("a");
  await expect.poll(() => stateOf("a")).toMatchObject({ status: "complete", owners: [] });
  expect(whilePublishing).toMatchObject({ owners: ["publish:a"] });
});

test("a run releases its lock if its work returns early", async () => {
  const returnsEarly = SAMPLE.replace('await step.do("publish"', 'return "unchanged";\n$&');
  const { start, stateOf } = await startWorkflow(() => true, returnsEarly);

  await start("a");

  await expect.poll(() => stateOf("a")).toMatchObject({ status: "complete" });
  expect(await stateOf("a")).toMatchObject({ output: "unchanged", owners: [] });
});

test.each(["lock", "build"])("a run releases its lock if its %s step fails for good", async (failing) => {
  const { attempts, start, stateOf } = await startWorkflow((step) => step !== failing);

  await start("a");

  await expect.poll(() => stateOf("a")).toMatchObject({ status: "errored", owners: [] });
  expect(attempts).not.toContain("a:publish");
});

test("a second run waits until the first has published", async () => {
  const { promise: published, resolve: finishPublishing } = Promise.withResolvers<boolean>();
  const { attempts, start, stateOf } = await startWorkflow((step) => step !== "publish" || published);
  await start("a");
  await expect.poll(() => attempts).toContain("a:publish");

  await start("b");
  await expect.poll(() => stateOf("b")).toMatchObject({ status: "running", owners: ["publish:a"], waiting: 1 });
  finishPublishing(true);

  await expect.poll(() => stateOf("b")).toMatchObject({ status: "complete", owners: [] });
  expect(attempts.filter((attempt) => /build|publish/.test(attempt))).toEqual([
    "a:build",
    "a:publish",
    "b:build",
    "b:publish",
  ]);
});

test("another Workflow's run with the same ID waits for the lock", async () => {
  const { opened: built, open: finishBuilding } = latch();
  const { attempts, start, stateOf } = await startWorkflow((step) => step !== "build" || built.then(() => true));
  await start("a", "PUBLISH");
  await expect.poll(() => attempts).toContain("a:build");

  await start("a", "RESTORE");

  await expect.poll(() => stateOf("a", "RESTORE")).toMatchObject({ waiting: 1 });
  finishBuilding();
  await expect.poll(() => stateOf("a", "RESTORE")).toMatchObject({ status: "complete", owners: [] });
});

test("consumers handle one message per customer at a time, and retry only the one that failed", async () => {
  const busy: string[] = [];
  const seen = new Set<string>();
  const { deliver } = await startSample(withWorkerLocks(findSample("consumer.ts")), async (request) => {
    const { id, customer } = (await request.json()) as { id: string; customer: string };
    busy.push(customer);
    seen.add(busy.sort().join(""));
    await expect.poll(() => seen.has("ab")).toBeTruthy();
    await sleep(20);
    busy.splice(busy.indexOf(customer), 1);
    if (id === "a3") throw new Error("down");
  });
  expect(await Promise.all([deliver("a1", "a2", "b1"), deliver("a3", "b2", "a4")])).toEqual([
    { acked: ["a1", "a2", "b1"], retried: [] },
    { acked: ["a4", "b2"], retried: ["a3"] },
  ]);
  for (const customers of seen) expect(customers).toMatch(/^a?b?$/);
});

test.each([
  ["after the callback", "", { acked: [], retried: ["a1"] }],
  ["in the callback", "; message.ack()", { acked: ["a1"], retried: [] }],
])("a queue consumer that loses its lock and acknowledges %s", async (_, ack, expected) => {
  const code = findSample("consumer.ts").replace(/handleMessage\(.*\)/, `locks.forceRelease("customer:a")${ack}`);
  const { deliver } = await startSample(withWorkerLocks(code));

  expect(await deliver("a1")).toEqual(expected);
});
