// Every shutdown handler in the manual and the examples gets its signals twice while its process holds a lock.
import { once } from "node:events";
import { globSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { transformSync } from "esbuild";
import { Pool } from "pg";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { database } from "../../adapters/database.ts";
import { createLocks } from "../../src/index.ts";
import { blocksOf, docstringExamples, pages, read, root } from "../support/docs/markdown.ts";
import { createNodeProject } from "../support/docs/node-project.ts";
import { findSample } from "../support/docs/samples.ts";
import { shutdownOf } from "../support/docs/shutdown.ts";
import { latch } from "../support/network/fault-plan.ts";
import { startMockService } from "../support/network/mock-service.ts";
import { BUN, DENO, NODE } from "../support/processes/executables.ts";
import { type ProcessExit, type RunningProcess, startProcess, startService } from "../support/processes/start.ts";
import { type RespClient, respClient } from "../support/redis/resp.ts";
import { type PostgresServer, startPostgres } from "../support/servers/postgres.ts";
import { type RedisServer, startRedis } from "../support/servers/redis.ts";
import { install } from "./support/deployed.ts";

interface Handler {
  /** The page or file that has the handler. */
  path: string;
  /** A whole program around the handler. A project has none, because it runs its own file. */
  program?: string;
  /** The function that a project imports and calls under the lock, if the test has to replace it. */
  job?: string;
  /** The path of the HTTP request that makes a server acquire its lock. */
  route?: string;
  runtime?: string[];
  end?: Partial<ProcessExit>;
}

/** Lasts until the test lets the mock service respond. */
const WORK = "async () => (await fetch(process.env.WORK_URL)).text()";

/** `locks.ts` with a pg pool, which throws if it is closed twice. */
const POSTGRES_LOCKS = findSample("locks.ts", "pgOptions", "closeLocks");

/** For a program in which a package registers the handler. */
const LOG_SIGNALS = `
  const emit = process.emit.bind(process);
  process.emit = (event, ...args) => {
    const hasListeners = emit(event, ...args);
    if (event === "SIGTERM" || event === "SIGINT") console.log("got a signal");
    return hasListeners;
  };`;

const NEST_APPLICATION = `${LOG_SIGNALS}${POSTGRES_LOCKS}${findSample("locks.module.ts")}
  import { NestFactory } from "@nestjs/core";
  const app = await NestFactory.createApplicationContext(LocksModule);
  app.enableShutdownHooks();
  await locks.request("nest", ${WORK});`;

const HANDLERS: Handler[] = [
  {
    path: "docs/tasks/leader.md",
    program: `${POSTGRES_LOCKS}const sendPending = ${WORK};
      ${findSample("outbox.ts")}${findSample("relay.ts").replace(/^import .*\n/m, "")}`,
  },
  {
    path: "docs/platforms/nodejs.md",
    program: `${LOG_SIGNALS}${POSTGRES_LOCKS}${shutdownOf("createServer()")}
      await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
      await locks.request("job", ${WORK});`,
  },
  // Nest raises the signal again once its hooks have finished.
  { path: "docs/platforms/frameworks.md", program: NEST_APPLICATION, end: { signal: "SIGTERM" } },
  { path: "examples/bun-cron/cron.ts", job: "sendDigest", runtime: [BUN, "run"] },
  { path: "examples/deno-server/main.ts", route: "/", runtime: [DENO, "run", "--cached-only", "--allow-all"] },
  { path: "examples/node-service/main.ts", job: "exportCustomer", route: "/exports/7" },
  { path: "examples/oauth-refresh/server.ts", route: "/" },
];

let redisServer: RedisServer;
let postgresServer: PostgresServer;
let redis: RespClient;
let pool: Pool;

beforeAll(async () => {
  redisServer = await startRedis();
  redis = respClient(redisServer.url);
  postgresServer = await startPostgres();
  pool = new Pool({ connectionString: postgresServer.url });
});

afterAll(async () => {
  redis?.close();
  await pool?.end();
  await Promise.all([redisServer?.stop(), postgresServer?.stop()]);
});

/** Logs each signal and each `close`. It wraps the handler, because a second listener would keep the process alive. */
function withLogging(code: string): string {
  const loggedCode = code
    .replace(/(process|Deno)\.(on|once|addSignalListener)\(/g, 'listenAndLog($1, "$2", ')
    .replaceAll("await locks.close(", 'console.log("closing the locks"); $&');

  return `${loggedCode}
    function listenAndLog(target, method, signal, handler) {
      target[method](signal, () => {
        console.log("got a signal");
        return handler();
      });
    }`;
}

function installExample(path: string): string {
  const folder = mkdtempSync(join(tmpdir(), "holdfast-second-signal-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));

  const [, project = ""] = path.split("/");
  install(project, folder);
  return folder;
}

/** Installs the handler's program as `program.mjs` in a new folder, and returns that folder. */
function installProgram({ path, program, job }: Handler, connectionGrace = "60_000"): string {
  const folder = program ? createNodeProject({}) : installExample(path);

  // A busy machine must not run into these limits.
  let source = (program ?? read(path)).replace(/\b(commandTimeout|grace): "\w+"/g, '$1: "60s"');
  source = source.replace(/(?<=closeAllConnections\(\), )\w+/, connectionGrace);
  if (job) source = source.replace(new RegExp(`^import { ${job} }.*`, "m"), `const ${job} = ${WORK};`);

  const tsconfigRaw = { compilerOptions: { experimentalDecorators: true } };
  writeFileSync(join(folder, "program.mjs"), transformSync(withLogging(source), { loader: "ts", tsconfigRaw }).code);
  return folder;
}

function environment(workUrl: string): Record<string, string> {
  return {
    REDIS_URL: redisServer.url,
    LOCK_PREFIX: "lock:",
    DATABASE_URL: postgresServer.url,
    WORK_URL: workUrl,
    WAREHOUSE_URL: workUrl,
    TOKEN_URL: workUrl,
    API_URL: workUrl,
    CACHE_KEY: Buffer.alloc(32).toString("base64"),
    DENO_NO_UPDATE_CHECK: "1",
  };
}

/** Starts the program and its work. For a server, `status` is that of the request that started the work. */
async function startWork(
  handler: Handler,
  workUrl: string,
): Promise<{ child: RunningProcess; status?: Promise<unknown> }> {
  const folder = installProgram(handler);
  const command = [...(handler.runtime ?? [NODE]), "program.mjs"];
  const env = environment(workUrl);
  if (!handler.route) return { child: startProcess(folder, command, env) };

  const child = await startService(folder, command, env);
  const body = JSON.stringify({ shopId: "7", orderId: "81", paid: true });
  const request = { method: "POST", headers: { connection: "close" }, body };
  return { child, status: fetch(child.url + handler.route, request).then(({ status }) => status, String) };
}

/** The value of a released lock starts with a dot until its `minHold` is over. */
const COUNT_HELD = `
  local count = 0
  for _, key in ipairs(redis.call('KEYS', 'lock:*')) do
    if (redis.call('GET', key) or '.'):sub(1, 1) ~= '.' then count = count + 1 end
  end
  return count`;

async function countHeldLocks(): Promise<number> {
  let count = Number(await redis.send("EVAL", COUNT_HELD, "0"));
  for await (const _lock of createLocks(database(pool)).list()) count++;
  return count;
}

/** Nest is expected to end by the signal that it raises again, so it only gets one kind. */
function signalsFor({ path }: Handler): NodeJS.Signals[] {
  const handlesSigint = path !== "docs/platforms/frameworks.md";
  return handlesSigint ? ["SIGINT", "SIGINT", "SIGTERM", "SIGTERM"] : ["SIGTERM", "SIGTERM"];
}

test.for(HANDLERS)("$path survives a second signal, releases its lock and closes once", async (handler) => {
  await pool.query("DROP SCHEMA IF EXISTS holdfast CASCADE");
  await redis.send("FLUSHALL");
  await redis.send("SET", "grant:demo", "refresh-0");

  const { opened: mayFinish, open: finishWork } = latch();
  const body = JSON.stringify({ access_token: "access", refresh_token: "refresh-1" });
  const work = await startMockService(() => mayFinish.then(() => ({ body })));
  const { child, status } = await startWork(handler, work.url);
  await Promise.race([work.called(1), child.succeeds()]);

  for (const [index, signal] of signalsFor(handler).entries()) {
    child.kill(signal);
    // The kernel would merge two pending signals into one.
    await child.prints(new RegExp(`(got a signal.*){${index + 1}}`, "s"));
  }
  expect(await countHeldLocks()).toBeGreaterThan(0);

  finishWork();
  expect(await child.ended, child.printed()).toMatchObject(handler.end ?? { code: 0 });
  expect(child.printed().match(/closing the locks/g)).toHaveLength(1);
  expect(await countHeldLocks()).toBe(0);
  if (status) expect(await status).toBe(200);
});

const SERVERS: Handler[] = HANDLERS.filter(({ route }) => route);

test.for(SERVERS)("$path exits although a connection never sends a request", async (handler) => {
  const work = await startMockService(() => ({ body: "{}" }));
  const command = [...(handler.runtime ?? [NODE]), "program.mjs"];
  const child = await startService(installProgram(handler, "1"), command, environment(work.url));

  const socket = connect(Number(new URL(child.url).port), "127.0.0.1").on("error", () => {});
  onTestFinished(() => void socket.destroy());
  await once(socket, "connect");
  // Connections are accepted in order, so the server has the silent one once it responds.
  await (await fetch(child.url)).text();

  child.kill("SIGINT");
  await child.succeeds();
});

test("every shutdown handler of a sample or an example is tested", () => {
  const files = globSync("examples/**/*.ts", { cwd: root, exclude: ["**/node_modules", "**/.next"] });
  const sources = [
    ...pages().flatMap(blocksOf),
    ...docstringExamples(),
    ...files.map((page) => ({ page, code: read(page) })),
  ];
  const handler = /"SIG[A-Z]+"|gracefulShutdown\(|onApplicationShutdown/;
  const paths = sources.filter(({ code }) => handler.test(code)).map(({ page }) => page);

  expect(paths.sort()).toEqual(HANDLERS.map(({ path }) => path).sort());
});
