// Follows the Upstash page: the Worker of the Workers guide in workerd, the reads through `eval`, and local servers.
import { Redis } from "@upstash/redis";
import { describe, expect, inject, onTestFinished, test, vi } from "vitest";
import { upstash } from "../../../adapters/upstash.ts";
import { createLocks } from "../../../src/index.ts";
import { bundleWithDist } from "../../support/cloudflare/bundle.ts";
import { startWorkerd, workerOptionsFor } from "../../support/cloudflare/workerd.ts";
import {
  builtCli,
  MANUAL_DEV_URL,
  MANUAL_REDIS_URL,
  startDevServer,
  variablesIn,
} from "../../support/docs/dev-server.ts";
import { read, root } from "../../support/docs/markdown.ts";
import { createNodeProject } from "../../support/docs/node-project.ts";
import { AsyncFunction, findSample, sampleBody } from "../../support/docs/samples.ts";
import { EVICTED_HOLDER, startUpstash, startWorker } from "../../support/docs/upstash-worker.ts";
import {
  NODE_LOCKS,
  SYNC_PATH,
  WORK_TIMER,
  WORKER_VARS,
  WORKERS_PAGE,
  withStartLog,
  workerConfig,
  workerModule,
} from "../../support/docs/walkthroughs.ts";
import { withWaiting } from "../../support/docs/worker-samples.ts";
import { latch } from "../../support/network/fault-plan.ts";
import { NODE } from "../../support/processes/executables.ts";
import { type RunningProcess, startProcess } from "../../support/processes/start.ts";
import { freePort } from "../../support/servers/free-port.ts";
import { startRedis } from "../../support/servers/redis.ts";

const PAGE = "docs/backends/upstash.md";
const IN_TURNS = ["syncing 42", "synced 42", "syncing 42", "synced 42"];

/** The walkthrough's Worker, which waits for its turn. */
const WORKER = withStartLog(withWaiting(workerModule("upstash")));

/** The Worker after the changes that let it share locks with Node.js. */
function subscribingWorker(): string {
  const diff = findSample(PAGE, "+import");
  const [, before = "", after = ""] = /^-(.*)\n\+(.*)$/m.exec(diff) ?? [];
  expect(WORKER).toContain(before);
  return `${/^\+(import.*)/.exec(diff)?.[1]}\n${WORKER.replace(before, after)}`;
}

/** Starts isolates of the Worker, which add to one log. */
async function startIsolates(count: number, secrets: Record<string, string>, worker: string = WORKER) {
  const stdin = { contents: worker, loader: "ts", resolveDir: root } as const;
  const contents = await bundleWithDist({ stdin, external: ["cloudflare:workers"] });
  const date = String(workerConfig("upstash").compatibility_date);
  const names = Array.from({ length: count }, (_, index) => `isolate-${index}`);
  const bindings = { ...WORKER_VARS, ...secrets };
  const log: string[] = [];

  const miniflare = startWorkerd({
    workers: names.map((name) => ({ ...workerOptionsFor(contents, date), name, bindings, routes: [`${name}/*`] })),
    handleStructuredLogs: ({ message }) => log.push(message),
  });
  onTestFinished(() => miniflare.dispose());

  async function request(index: number, path: string = SYNC_PATH): Promise<string> {
    const response = await miniflare.dispatchFetch(`http://${names[index]}${path}`, { method: "POST" });
    return `${response.status} ${await response.text()}`;
  }
  return { log, request };
}

test("the manual's URL has the default port of holdfast dev", async () => {
  const help = await startProcess(root, builtCli("npx --no-install holdfast dev --help")).succeeds();
  expect(help).toMatch(new RegExp(`--port.*default: "?${new URL(MANUAL_DEV_URL).port}\\b`));
});

describe("two requests take turns", () => {
  test("in development, with the variables that holdfast dev prints", async () => {
    const { lines } = await startDevServer(findSample(WORKERS_PAGE, "holdfast dev"));
    const { log, request } = await startIsolates(2, variablesIn(lines));

    expect(await Promise.all([request(0), request(1)])).toEqual(["200 Synced\n", "200 Synced\n"]);
    await expect.poll(() => log).toEqual(IN_TURNS);
  });

  test("in production, although they reach different isolates", async () => {
    const { variables } = await startUpstash();
    const { log, request } = await startIsolates(2, variables);

    expect(await Promise.all([request(0), request(1)])).toEqual(["200 Synced\n", "200 Synced\n"]);
    await expect.poll(() => log).toEqual(IN_TURNS);
  });
});

describe("the Worker", () => {
  const SYNC = [SYNC_PATH, { method: "POST" }] as const;

  test("refuses a second request during the first", async () => {
    const { opened, open: finishWork } = latch();
    const work = vi.fn(() => opened);
    const { fetchText } = await startWorker(work);

    const first = fetchText(...SYNC);
    await expect.poll(() => work).toHaveBeenCalled();
    expect(await fetchText(...SYNC)).toMatch(/^409 /);

    finishWork();
    expect(await first).toBe("200 Synced\n");
  });

  test("responds with 503 and does no work while Upstash is down", async () => {
    const work = vi.fn();
    const { fetchText } = await startWorker(work, () => true);

    expect(await fetchText(...SYNC)).toMatch(/^503 /);
    expect(work).not.toHaveBeenCalled();
  });
});

test("the status command shows the Worker's lock", async () => {
  const { lines, variables } = await startDevServer();
  const { request } = await startIsolates(1, variables, WORKER.replace(WORK_TIMER, "scheduler.wait(600_000)"));
  request(0).catch(() => {});

  const folder = createNodeProject({ ".env.holdfast.local": lines });
  const status = () => startProcess(folder, builtCli(findSample(PAGE, "holdfast status"))).succeeds();

  await expect.poll(status).toMatch(/^shop:42 +held /m);
});

test("staging's prefix keeps its Worker out of production's lock", async () => {
  const { variables } = await startUpstash();
  const { request } = await startIsolates(1, { ...variables, LOCK_PREFIX: "lock-staging:" }, workerModule("upstash"));
  await using production = createLocks(upstash.fromEnv(variables));

  expect(await production.request("shop:42", () => request(0))).toBe("200 Synced\n");
});

/** Starts a process with this `locks.ts`, which holds the shop's lock until it receives SIGUSR2. */
async function startHolder(locksFile: string, env: Record<string, string>): Promise<RunningProcess> {
  const main = `import { once } from "node:events";
    import { closeLocks, locks } from "./locks.ts";
    const keepAlive = setInterval(() => {}, 1000);
    await locks.request("shop:42", async () => {
      const resumed = once(process, "SIGUSR2");
      console.log("Working");
      await resumed;
    });
    clearInterval(keepAlive);
    await closeLocks();`;
  const holder = startProcess(createNodeProject({ "locks.ts": locksFile, "main.ts": main }), [NODE, "main.ts"], env);

  await holder.prints(/Working/);
  return holder;
}

test.each([
  ["polls", () => WORKER],
  ["subscribes", subscribingWorker],
])("with dev --redis, a Worker that %s waits for a Node.js service on TCP", async (_, sourceOf) => {
  const command = findSample(PAGE, "dev --redis");
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  expect(command).toContain(MANUAL_REDIS_URL);
  const { variables } = await startDevServer(command.replace(MANUAL_REDIS_URL, redis.url));
  const { log, request } = await startIsolates(1, variables, sourceOf());

  const script = await startHolder(NODE_LOCKS, { REDIS_URL: redis.url, LOCK_PREFIX: "lock:" });

  const response = request(0);
  await using observer = createLocks(upstash.fromEnv(variables));
  await expect.poll(async () => (await observer.query("shop:42")).waiting).toBe(1);
  expect(log).toEqual([]);

  script.kill("SIGUSR2");
  expect(await script.succeeds()).toBe("Working\n");
  expect(await response).toBe("200 Synced\n");
});

test("the page's locks.ts for Node.js excludes the Worker, and lets its process exit", async () => {
  const { variables } = await startDevServer();
  const { request } = await startIsolates(1, variables, workerModule("upstash"));
  const service = await startHolder(findSample("docs/backends/upstash.md", "// locks.ts"), {
    ...variables,
    ...WORKER_VARS,
  });
  expect(await request(0)).toBe("409 Already syncing\n");

  service.kill("SIGUSR2");
  await service.succeeds();

  expect(await request(0)).toBe("200 Synced\n");
});

test("the page's locks.ts for Node.js does not load without a prefix", async () => {
  const { variables } = await startUpstash();
  const folder = createNodeProject({ "locks.ts": findSample("docs/backends/upstash.md", "// locks.ts") });

  await expect(startProcess(folder, [NODE, "locks.ts"], variables).succeeds()).rejects.toThrow("Set LOCK_PREFIX");
});

test("the page's locks.ts for Node.js reports a lock that was evicted during the work", async () => {
  const { variables } = await startUpstash();
  const folder = createNodeProject({
    "locks.ts": findSample("docs/backends/upstash.md", "// locks.ts"),
    "main.ts": EVICTED_HOLDER,
  });

  const holder = startProcess(folder, [NODE, "main.ts"], { ...variables, ...WORKER_VARS });

  expect(await holder.succeeds()).toMatch(/^LOST$/m);
});

test.each<[string, Record<string, string>]>([
  ["UPSTASH_REDIS_REST_URL", {}],
  ["UPSTASH_REDIS_REST_TOKEN", { UPSTASH_REDIS_REST_URL: "https://upstash.invalid" }],
])("only the locked route fails, and it names %s, given %j", async (missing, bindings) => {
  const { request } = await startIsolates(1, bindings);

  expect(await request(0, "/")).toBe("404 Not found\n");
  expect(await request(0)).toMatch(new RegExp(`^500 .*${missing}`, "s"));
});

describe("with a second database", () => {
  test("the Worker keeps its locks there", async () => {
    const [cache, own] = await Promise.all([startUpstash(), startUpstash()]);
    const worker = workerModule("upstash")
      .replace("locks ??=", `${findSample(PAGE, "LOCKS_REST_URL")}$&`)
      .replace("upstash.fromEnv(env)", "backend");
    const secrets = { ...cache.variables, LOCKS_REST_URL: own.url, LOCKS_REST_TOKEN: own.token };
    const { request } = await startIsolates(1, secrets, worker);
    await using locks = createLocks(upstash.fromEnv(own.variables));

    expect(await locks.request("shop:42", () => request(0))).toBe("409 Already syncing\n");
  });

  test("the CLI locks there, and its job keeps the cache's variables", async () => {
    const [cache, own] = await Promise.all([startUpstash(), startUpstash()]);
    const job = `import { createLocks } from "holdfast";
      import { upstash } from "holdfast/upstash";
      for (const backend of [upstash.fromEnv(process.env), upstash({ url: "${own.url}", token: "${own.token}" })]) {
        console.log((await createLocks(backend).query("report")).held);
      }`;
    const env = { ...cache.variables, LOCKS_URL: own.url.replace("//", `//:${own.token}@`) };

    const command = builtCli(findSample(PAGE, "LOCKS_URL").replace(/"\${LOCK_PREFIX:\?}" \\\s+/, "lock: "));

    const cli = startProcess(createNodeProject({ "report.js": job }), command, env);

    expect(await cli.succeeds()).toContain("false\ntrue\n");
  });
});

function readBoth(redis: Redis): Promise<unknown[]> {
  const body = `${sampleBody(PAGE, "redis.eval(")} return [value, status];`;
  return new AsyncFunction("redis", "key", "hashKey", body)(redis, "coupon", "order");
}

test("the reads return what the client has written", async () => {
  const redis = new Redis(await startUpstash());

  for (const value of ["done", 42, true, { used: true }, ["a", "b"]]) {
    await redis.set("coupon", value);
    await redis.hset("order", { status: value });

    expect(await readBoth(redis)).toEqual([value, value]);
  }
});

test("the reads return null for a missing key", async () => {
  const redis = new Redis(await startUpstash());

  expect(await readBoth(redis)).toEqual([null, null]);
});

test("the emulator's command in CONTRIBUTING.md serves locks on the chosen port", async () => {
  const port = await freePort();
  const { emulator } = JSON.parse(read("package.json")).scripts;
  const command = findSample("CONTRIBUTING.md", "emulator").replace("npm run emulator --", emulator);
  const words = command.replace(/\d+/, `${port}`).trim().split(" ");
  await startProcess(root, words, { REDIS_URL: inject("redisUrl") }).prints(/http:/);

  const backend = upstash({ url: `http://127.0.0.1:${port}`, token: "local" });
  const locks = createLocks(backend, { prefix: inject("redisPrefix"), fence: false });
  expect(await locks.request("emulator", () => locks.query("emulator"))).toMatchObject({ held: true });
});
