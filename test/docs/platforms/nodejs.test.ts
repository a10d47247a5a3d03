// Follows the Node.js walkthrough, with the tools that it names.
import { expect, onTestFinished, test } from "vitest";
import { builtCli, MANUAL_REDIS_URL } from "../../support/docs/dev-server.ts";
import { root } from "../../support/docs/markdown.ts";
import { createNodeProject } from "../../support/docs/node-project.ts";
import { checkTypes, runVitest, sendTwoRequests, withWorkUntilRefusal } from "../../support/docs/project-commands.ts";
import { findSample } from "../../support/docs/samples.ts";
import { filesOf, NODE_PAGE, SYNC_PATH, withStartLog } from "../../support/docs/walkthroughs.ts";
import { NODE } from "../../support/processes/executables.ts";
import { startProcess, startService } from "../../support/processes/start.ts";
import { startRedis } from "../../support/servers/redis.ts";

const FILES = filesOf(NODE_PAGE);

/** Starts the page's server on a free port, and on a Redis of its own. */
async function startServer() {
  const redis = await startRedis();
  onTestFinished(() => redis.stop());

  const listen = 'app.listen(0, "127.0.0.1", () => console.log(server.address()))';
  const folder = createNodeProject({
    ...withWorkUntilRefusal({ ...FILES, "shop.ts": withStartLog(findSample(NODE_PAGE, "// shop.ts")) }),
    "server.ts": findSample(NODE_PAGE, "// server.ts").replace("app.listen(3000)", listen),
  });
  const command = findSample(NODE_PAGE, "node server.ts")
    .replace(/^docker .*\n/, "")
    .replace(MANUAL_REDIS_URL, redis.url);
  expect(command).toMatch(/^LOCK_PREFIX=\S+ REDIS_URL=/);

  return { redis, server: await startService(folder, ["/bin/sh", "-ec", command], {}) };
}

test("of two requests, one syncs and the other is refused", async () => {
  const { server } = await startServer();

  expect(await sendTwoRequests(NODE_PAGE, server.url)).toEqual(["Already syncing", "Synced"]);
});

test("the status command names the process that holds the lock", async () => {
  const { server, redis } = await startServer();
  fetch(server.url + SYNC_PATH, { method: "POST" }).catch(() => {});
  await server.prints(/syncing/);

  const status = startProcess(root, builtCli("npx --no-install holdfast status"), { REDIS_URL: redis.url });

  expect(await status.succeeds()).toMatch(/^shop:42 +held .*:\d+$/m);
});

test("while Redis is down, the route responds with 503 and the failure is logged", async () => {
  const { server, redis } = await startServer();
  await redis.kill("SIGKILL");

  const response = await fetch(server.url + SYNC_PATH, { method: "POST" });

  expect(`${response.status} ${await response.text()}`).toBe("503 Try again later\n");
  await server.prints(/Could not acquire lock "shop…"/);
});

test("a script that imports the locks exits", async () => {
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  const folder = createNodeProject({ ...FILES, "seed.ts": 'import "./locks.ts"; console.log("seeded");' });

  const script = startProcess(folder, [NODE, "seed.ts"], { REDIS_URL: redis.url, LOCK_PREFIX: "lock:" });

  expect(await script.succeeds()).toBe("seeded\n");
});

test("with --redis, the CLI locks on the other Redis, and its job keeps the cache's URL", async () => {
  const [cache, own] = await Promise.all([startRedis(), startRedis()]);
  onTestFinished(async () => void (await Promise.all([cache.stop(), own.stop()])));
  const job = `import { Redis } from "ioredis";
    for (const url of [process.env.REDIS_URL, process.env.LOCKS_URL]) {
      const redis = new Redis(url);
      console.log(url, await redis.exists("lock:report"));
      redis.disconnect();
    }`;
  const command = builtCli(findSample(NODE_PAGE, "--redis LOCKS_URL").replace(/"\${LOCK_PREFIX:\?}" \\\s+/, "lock: "));

  const cli = startProcess(createNodeProject({ "report.js": job }), command, {
    REDIS_URL: cache.url,
    LOCKS_URL: own.url,
  });

  expect(await cli.succeeds()).toContain(`${cache.url} 0\n${own.url} 1\n`);
});

test("the page's test passes without a Redis, and without the real work", async () => {
  const shop = 'export function syncShop() { throw new Error("The real work ran"); }';

  expect(await runVitest(createNodeProject({ ...FILES, "shop.ts": shop }))).toBe("1 passed");
});

test("the page's files type-check", async () => {
  expect(await checkTypes(createNodeProject(FILES))).toBe("");
});
