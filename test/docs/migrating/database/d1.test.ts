/** Runs the two deploys of docs/migrating/index.md in workerd, alongside the original code, which locks with a D1 row. */
import { expect, test } from "vitest";
import { type Sample, startSample } from "../../../support/docs/worker-samples.ts";
import { COMPATIBLE_DEPLOYS, codeOf, type Deploy } from "./deploys.ts";

const DEPLOYS: Deploy[] = ["the old lock", "both locks", "the new lock"];

/** Each request acts as an instance of the deploy in its path. */
const WORKER = `
import { createLocks } from "holdfast";
import { database } from "holdfast/database";

const INSERT = "INSERT INTO app_locks VALUES (?1, ?2, ?3 + 60000) " +
  "ON CONFLICT (name) DO UPDATE SET token = ?2, expires_at = ?3 + 60000 WHERE expires_at < ?3";

export default {
  async fetch(request, env, ctx) {
    const locks = createLocks(database(env.DB), { waitUntil: ctx });

    async function withOldLock(name, work) {
      const token = crypto.randomUUID();
      const { meta } = await env.DB.prepare(INSERT).bind(name, token, Date.now()).run();
      if (meta.changes === 0) return;

      try {
        await work();
      } finally {
        await env.DB.prepare("DELETE FROM app_locks WHERE token = ?").bind(token).run();
      }
    }

    const deploy = decodeURIComponent(new URL(request.url).pathname.slice(1));
    ${DEPLOYS.map((deploy) => `if (deploy === "${deploy}") { ${codeOf(deploy, "skipIfHeld: true")} }`).join("\n")}
    return new Response("Done");
  },
};`;

interface App extends Sample {
  /** Resolves the work of each caller that has started it. */
  workers: (() => void)[];
  call(deploy: Deploy): Promise<string>;
}

async function startApp(): Promise<App> {
  const workers: (() => void)[] = [];
  const sample = await startSample(WORKER, () => new Promise<void>((resolve) => void workers.push(resolve)));
  await sample.sql("CREATE TABLE app_locks (name TEXT PRIMARY KEY, token TEXT, expires_at INTEGER)");

  return { ...sample, workers, call: (deploy) => sample.fetchText(`/${deploy}`) };
}

/** Calls the deploys at once. Resolves when each caller has either skipped the work or started it. */
async function callTogether(app: App, deploys: Deploy[]): Promise<Promise<string>[]> {
  const expected = app.workers.length + deploys.length;
  let finished = 0;

  const responses = deploys.map((deploy) => app.call(deploy).finally(() => finished++));
  await expect.poll(() => finished + app.workers.length).toBe(expected);
  return responses;
}

/** Lets the work finish, and resolves to how many callers did it. */
async function finishWork(app: App, responses: Promise<string>[]): Promise<number> {
  const workers = app.workers.splice(0);
  for (const finish of workers) finish();

  expect(await Promise.all(responses)).toEqual(responses.map(() => "200 Done"));
  return workers.length;
}

/** Resolves to how many callers work if `second` arrives during the work of `first`. */
async function countWorkers(app: App, first: Deploy, second: Deploy): Promise<number> {
  const holder = await callTogether(app, [first]);
  const latecomer = await callTogether(app, [second]);
  return finishWork(app, [...holder, ...latecomer]);
}

test.each(COMPATIBLE_DEPLOYS)("instances with %s and with %s exclude each other", async (first, second) => {
  const app = await startApp();
  const burst = Array.from({ length: 5 }, () => [first, second]).flat();

  const workers = {
    behindFirst: await countWorkers(app, first, second),
    behindSecond: await countWorkers(app, second, first),
    inBurst: await finishWork(app, await callTogether(app, burst)),
  };

  expect(workers).toEqual({ behindFirst: 1, behindSecond: 1, inBurst: 1 });
});

test("an instance with only the new lock runs while the original code holds the old one", async () => {
  const app = await startApp();

  expect(await countWorkers(app, "the old lock", "the new lock")).toBe(2);
});
