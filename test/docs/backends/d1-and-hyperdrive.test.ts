// Runs the files for D1 and Hyperdrive in workerd, and builds the Hyperdrive Worker with Wrangler.
import { builtinModules } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";
import { build } from "esbuild";
import { type Miniflare, Response, type V4MiniflareOptions } from "miniflare";
import { expect, onTestFinished, test, vi } from "vitest";
import { DOCUMENTED_DATE, QUIET, startWorkerd, workerOptionsFor } from "../../support/cloudflare/workerd.ts";
import { root } from "../../support/docs/markdown.ts";
import { findSample } from "../../support/docs/samples.ts";
import { SYNC_PATH, WORK_TIMER, workerFiles, workerModule } from "../../support/docs/walkthroughs.ts";
import { createProject } from "../../support/docs/worker-project.ts";
import { startD1Sample, startSample, withWaiting } from "../../support/docs/worker-samples.ts";
import { latch } from "../../support/network/fault-plan.ts";
import { startPostgres } from "../../support/servers/postgres.ts";

const PAGE = "docs/backends/d1-and-hyperdrive.md";

/** Work that records whether two calls have overlapped. */
function exclusiveWork() {
  const state = { calls: 0, running: 0, overlapped: false };
  async function work(): Promise<number> {
    state.overlapped ||= state.running++ > 0;
    await sleep(100);
    state.running--;
    return ++state.calls;
  }
  return { state, work };
}

function startWorker(contents: string, options: Partial<V4MiniflareOptions>): Miniflare {
  const miniflare = startWorkerd({ ...workerOptionsFor(contents), ...options } as V4MiniflareOptions);
  onTestFinished(() => miniflare.dispose());
  return miniflare;
}

/** The Worker of the Workers guide, with the page's `locks.ts` that contains `part`. */
function workerWith(part: string): string {
  return workerModule("upstash", findSample("locks.ts", part)).replace(WORK_TIMER, 'fetch("https://work.example/")');
}

test("on D1, the guide's route refuses a second request during the first", async () => {
  const { opened, open: finishWork } = latch();
  const work = vi.fn(() => opened);
  const { fetchText } = await startSample(workerWith("database(env.DB)"), work);
  const post = () => fetchText(SYNC_PATH, { method: "POST" });

  const first = post();
  await expect.poll(() => work).toHaveBeenCalled();
  const second = await post();
  finishWork();

  expect([await first, second, await post()]).toEqual(["200 Synced\n", "409 Already syncing\n", "200 Synced\n"]);
});

test("the D1 example serves two concurrent requests one at a time", async () => {
  const { state, work } = exclusiveWork();
  const { fetchText, rows } = await startD1Sample(work);
  expect(await Promise.all([fetchText("/"), fetchText("/")])).toEqual(["200 Updated", "200 Updated"]);
  expect(state).toMatchObject({ calls: 2, overlapped: false });
  expect(await rows("SELECT json FROM rates")).toEqual([["2"]]);
});

test("the D1 example rejects the write of a stale holder", async () => {
  const { promise: stalled, resolve: resume } = Promise.withResolvers<string>();
  const work = vi.fn().mockReturnValueOnce(stalled).mockReturnValue("current");
  // Each request steals the lock, so that the first lease is stale without waiting for its TTL.
  const { fetchText, rows } = await startD1Sample(work, (code) => code.replace('wait: "20s"', "steal: true"));
  const stale = fetchText("/");
  await expect.poll(() => work.mock.calls.length).toBeGreaterThan(0);
  expect(await fetchText("/")).toBe("200 Updated");
  resume("stale");
  expect(await stale).toMatch(/^500 /);
  expect(await rows("SELECT json FROM rates")).toEqual([['"current"']]);
});

const COUNTS_QUERIES = `
import { createLocks } from "holdfast";
import { database } from "holdfast/database";

export default {
  async fetch(_request, env) {
    let queries = 0;
    const cleanups = [];
    const prepare = env.DB.prepare.bind(env.DB);
    env.DB.prepare = (sql) => (queries++, prepare(sql));
    async function count(call) {
      const before = queries;
      await call();
      await Promise.allSettled(cleanups);
      return queries - before;
    }
    const waitUntil = (cleanup) => cleanups.push(cleanup);
    const locks = createLocks(database(env.DB), { wait: "10m", retry: { min: 5, max: 5 }, waitUntil });
    const lease = await locks.acquire("held", { ttl: "10m" });
    const waitFor = (maxAttempts, fair) => count(() => locks.acquire("held", { maxAttempts, fair }).catch(() => {}));
    const countList = (names) => count(() => locks.request(names, () => {}));
    await locks.request(["free", "a", "b"], () => {});
    return Response.json({
      uncontended: await count(() => locks.request("free", () => {})),
      nameOfList: (await countList(["free", "a", "b"])) / 3,
      renewal: await count(() => lease.extend("20m")),
      poll: (await waitFor(6)) - (await waitFor(5)),
      queuedPoll: (await waitFor(6, true)) - (await waitFor(5, true)),
    });
  },
};`;

test("a lock on D1 takes the documented number of queries", async () => {
  const { fetchText } = await startSample(COUNTS_QUERIES);
  expect(await fetchText("/")).toBe('200 {"uncontended":3,"nameOfList":5,"renewal":2,"poll":1,"queuedPoll":2}');
});

// With the earlier date, timers lack the `unref` that pg calls for `allowExitOnIdle`.
const DATES = [DOCUMENTED_DATE, "2025-10-01"];

test.for(DATES)("the Hyperdrive example serves concurrent and later requests one at a time: %s", async (date) => {
  const server = await startPostgres();
  onTestFinished(() => server.stop());
  const { outputFiles } = await build({
    stdin: {
      contents: withWaiting(workerWith("env.HYPERDRIVE")),
      loader: "ts",
      resolveDir: root,
    },
    tsconfig: `${root}/tsconfig.json`,
    bundle: true,
    write: false,
    format: "esm",
    // Resolves pg and the Node.js modules as Wrangler does.
    conditions: ["workerd"],
    external: ["cloudflare:*", "node:*", ...builtinModules],
    banner: { js: 'import { createRequire } from "node:module"; const require = createRequire("/");' },
  });
  const url = new URL(server.url);
  // Miniflare requires a password.
  url.password ||= "unused";
  const { state, work } = exclusiveWork();
  const miniflare = startWorker(outputFiles[0]?.text ?? "", {
    compatibilityDate: date,
    compatibilityFlags: ["nodejs_compat"],
    hyperdrives: { HYPERDRIVE: url.href },
    ...QUIET,
    outboundService: async () => Response.json(await work()),
  });
  const fetchText = async () => (await miniflare.dispatchFetch(`http://worker${SYNC_PATH}`, { method: "POST" })).text();
  expect([...(await Promise.all([fetchText(), fetchText()])), await fetchText()]).toEqual(Array(3).fill("Synced\n"));
  expect(state).toMatchObject({ calls: 3, overlapped: false });
});

/** Starts from the project of a new Worker, as the steps do. */
function buildWith(settings: object): Promise<string> {
  const config = {
    ...JSON.parse(findSample("docs/start/install.md", "compatibility_date")),
    ...JSON.parse(`{${findSample(PAGE, "localConnectionString")}}`),
    ...settings,
  };
  const { run } = createProject({
    ...workerFiles("upstash"),
    "wrangler.jsonc": JSON.stringify(config),
    "locks.ts": findSample("locks.ts", "env.HYPERDRIVE"),
  });

  return run(`ln -s "${root}/node_modules/pg" node_modules/pg && wrangler deploy --dry-run`);
}

test("the Hyperdrive Worker builds from the compatibility date that the steps name", async () => {
  expect(await buildWith({ compatibility_date: "2026-08-04" })).toContain("Total Upload");
});

test("the Hyperdrive Worker does not build with an earlier date", async () => {
  await expect(buildWith({ compatibility_date: "2026-08-03" })).rejects.toThrow("Could not resolve");
});
