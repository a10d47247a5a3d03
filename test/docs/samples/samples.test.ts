import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Block, blocksOf, docstringExamples, pages, root } from "../../support/docs/markdown.ts";
import { findSample } from "../../support/docs/samples.ts";
import { typeCheck } from "../../support/docs/type-check.ts";
import { DENO_PAGE, WORKERS_PAGE } from "../../support/docs/walkthroughs.ts";
import { respClient } from "../../support/redis/resp.ts";
import { type RedisServer, startRedis } from "../../support/servers/redis.ts";
import { programOf, runPrograms } from "./programs.ts";

const all = [...pages().flatMap(blocksOf), ...docstringExamples()];
/** The application's own modules that a page's samples import. */
const APP_MODULES: [page: string, code: string][] = [
  [
    "docs/migrating/libraries.md",
    '// redis.ts\nimport { Redis } from "@upstash/redis";\nexport const redis = Redis.fromEnv();\n',
  ],
  ["src/conformance/index.ts", findSample("docs/internals/writing-an-adapter.md", "// my-adapter.ts")],
];
const samples: Block[] = [
  ...all.filter(({ language }) => language === "ts"),
  ...APP_MODULES.map(([page, code]) => ({ page, line: 1, language: "ts", runnable: false, code })),
];
const folder = mkdtempSync(join(tmpdir(), "holdfast-docs-"));
let server: RedisServer;
beforeAll(async () => {
  server = await startRedis();
});
afterAll(async () => {
  await server?.stop();
  rmSync(folder, { recursive: true });
});

test("every example type-checks", { timeout: 120_000 }, () => {
  const nest = ({ code }: Block) => code.includes("@nestjs/");
  // test/docs/{platforms,start,wrangler} check these in their own projects.
  const hasProject = ({ page, runnable }: Block) =>
    [WORKERS_PAGE, DENO_PAGE, "docs/start/testing.md"].includes(page) && !runnable;
  const needsCf = ({ page, code }: Block) => page === "docs/platforms/cf.md" && code.includes("defineConfig");
  expect(typeCheck(samples.filter((sample) => !nest(sample) && !hasProject(sample) && !needsCf(sample)))).toBe("");
  // The compiler options of a Nest project.
  const options = { experimentalDecorators: true, emitDecoratorMetadata: true, erasableSyntaxOnly: false };
  expect(typeCheck(samples.filter(nest), options)).toBe("");
});

test("every example runs in memory, and none keeps the process alive", { timeout: 300_000 }, async () => {
  // A sample that is not marked `run` needs a real database, framework or runtime, and has a test of its own.
  const run = samples.filter(({ runnable, code }) => runnable && !code.includes('from "holdfast/conformance"'));
  const programs = await Promise.all(run.map((sample) => programOf(sample, folder)));
  const { ended, said, code } = await runPrograms(programs, 1);
  const failed = programs.filter(([name]) => ended[name]?.how !== "ran");
  expect(failed.map(([name]) => `${name}: ${ended[name]?.how}`).join("\n")).toBe("");
  // Some examples stage a failure or a loss, which holdfast logs.
  expect(said.replace(/^holdfast: .*\n/gm, "")).toBe("");
  expect(code).toBe(0);
});

const typed = all
  .filter(({ language, code }) => language === "sh" && /^(.*\()?(npx --no-install )?holdfast /m.test(code))
  // The server runs until it is interrupted, on a fixed port. test/docs/backends starts it on a free one.
  .filter(({ code }) => !/holdfast dev\b/.test(code));

test.each(typed)("$page:$line runs in a shell", { timeout: 300_000 }, async ({ code }) => {
  const main = join(root, "dist/cli/main.js");
  const programs = {
    holdfast: `exec "${process.execPath}" "${main}" "$@"`,
    npx: 'shift; "$@"',
    charge: "",
    "deploy.sh": "",
  };
  for (const [name, script] of Object.entries(programs)) {
    writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`);
    chmodSync(join(folder, name), 0o755);
  }
  for (const file of ["report.js", "job.sh", ".env.holdfast.local"]) writeFileSync(join(folder, file), "");
  const redis = respClient(server.url);
  await redis.send("FLUSHALL");
  await redis.send("SET", "lock:import:crm", "somebody's", "PX", "600000");
  // Remove --watch, because it runs until it is interrupted.
  const child = spawn("/bin/sh", ["-ec", code.replace(" --watch", "")], {
    cwd: folder,
    env: { PATH: `${folder}:${process.env.PATH}`, REDIS_URL: server.url, LOCKS_URL: server.url, LOCK_PREFIX: "lock:" },
    stdio: ["pipe", "ignore", "pipe"],
  });
  child.stdin.end("y\n");
  const [said, [status]] = await Promise.all([text(child.stderr), once(child, "exit")]);
  // A job that has never run is overdue.
  expect(status, said).toBe(code.includes("holdfast job ") ? 1 : 0);
  redis.close();
});
