import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, inject, onTestFinished, test } from "vitest";
import { judge } from "../../demo/history.ts";
import { startService } from "../support/processes/start.ts";
import { replyText, respClient } from "../support/redis/resp.ts";
import { startRedis } from "../support/servers/redis.ts";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const { scripts } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
const [, MAIN = ""] = scripts.demo.split(" ");

/** Returns a copy of the repository without any packages. */
function createClone(): string {
  const clone = mkdtempSync(join(tmpdir(), "holdfast-demo-"));
  onTestFinished(() => rmSync(clone, { recursive: true }));
  for (const part of ["src", "adapters", "demo", "scripts", "package.json", "package-lock.json"]) {
    cpSync(join(ROOT, part), join(clone, part), { recursive: true });
  }
  return clone;
}

/** Starts the demo as `npm run demo` does, without the environment variables that would change its behavior. */
function start(args: string[], env: Record<string, string> = {}, cwd = ROOT) {
  const clean = Object.entries(process.env).filter(([key]) => !/REDIS|NODE_OPTIONS|VITEST|COLOR/.test(key));
  const child = spawn(process.execPath, [MAIN, ...args], { cwd, env: { ...Object.fromEntries(clean), ...env } });
  const ended = Promise.all([once(child, "close"), child.stdout.toArray(), child.stderr.toArray()]);
  const run = ended.then(([[code], out, err]) => ({ code, out: out.join(""), err: err.join("") }));
  return { child, run };
}

/**
 * Checks what every run must show on any backend: one worker crashes, one stalls, and no two hold the lock together.
 */
function expectTheStory({ code, out, err }: Awaited<ReturnType<typeof start>["run"]>): void {
  expect({ code, err }).toEqual({ code: 0, err: "" });
  const lines = out.trimEnd().split("\n");
  const [, grants, refused] =
    /^(\d+) acquisitions, no overlaps; (\d+) stale writes? rejected\.$/.exec(lines.at(-1) ?? "") ?? [];
  // Four finish, one crashes, one loses its first lease.
  expect(Number(grants)).toBeGreaterThanOrEqual(6);
  expect(Number(refused)).toBeGreaterThanOrEqual(1);
  const row = (pattern: RegExp) => lines.filter((line) => pattern.test(line));
  expect(row(/^\w+ .*#\d█*✗▒*$/)).toHaveLength(1);
  expect(row(/^\w+ .*⏸▒+.*⊘/)).toHaveLength(1);
  const fences = [...out.matchAll(/^#\d+ {2}(\d{16}) {2}\w+$/gm)].map(([, fence]) => Number(fence));
  expect(fences).toHaveLength(Number(grants));
  expect(fences).toEqual([...new Set(fences)].sort((a, b) => a - b));
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
}

test.each(["memory", "TCP", "REST"])(
  "in a fresh clone over %s, one worker crashes, one stalls, and no acquisitions overlap",
  async (wire) => {
    const clone = createClone();
    async function expectDemo(args: string[], env?: Record<string, string>): Promise<void> {
      expectTheStory(await start(args, env, clone).run);
      // Only TCP needs a package.
      expect(existsSync(join(clone, "node_modules"))).toBe(wire === "TCP");
      expect(existsSync(join(clone, "node_modules/esbuild"))).toBe(false);
    }

    if (wire === "memory") return expectDemo([]);
    const name = `--name=${inject("redisPrefix")}demo-${wire}`;
    if (wire === "TCP") return expectDemo(["--redis", inject("redisUrl"), name]);
    const token = crypto.randomUUID();
    const rest = await startService(ROOT, [process.execPath, "test/support/upstash/main.ts", "--token", token], {
      REDIS_URL: inject("redisUrl"),
    });
    const env = { UPSTASH_REDIS_REST_URL: rest.url, UPSTASH_REDIS_REST_TOKEN: token };
    await expectDemo(["--upstash", name], env);
    const refused = await start(["--upstash"], { ...env, UPSTASH_REDIS_REST_TOKEN: "secret" }).run;
    expect(refused).toMatchObject({
      code: 1,
      out: "",
      err: expect.stringMatching(/^Could not connect to Upstash at \S+ .*HTTP 401/),
    });
    expect(refused.err).not.toContain("secret");
  },
);

test("an acquisition before the previous holder's deadline counts as an overlap", () => {
  const granted = (at: number, who: string, fence: number) =>
    ({ type: "granted", at, who, fence, until: at + 300 }) as const;
  const after = (at: number) =>
    judge([granted(0, "ada", 10), { type: "killed", at: 100, who: "ada" }, granted(at, "ben", 11)]);
  expect([after(290).overlaps, after(310).overlaps]).toEqual([1, 0]);
  expect(judge([granted(0, "ada", 11), granted(400, "ben", 10)]).ordered).toBe(false);
});

test("an interrupted demo kills its child processes", async () => {
  const redis = await startRedis();
  const client = respClient(redis.url);
  const connections = async () => replyText(await client.send("CLIENT", "LIST")).match(/^id=/gm)?.length;
  try {
    const { child, run } = start(["--redis", redis.url]);
    await expect.poll(connections, { timeout: 90_000 }).toBeGreaterThan(5);
    child.kill("SIGTERM");
    expect(await run).toMatchObject({ code: 143, err: "" });
    await expect.poll(connections, { timeout: 90_000 }).toBe(1);
  } finally {
    client.close();
    await redis.stop();
  }
});

test("an unreachable server and an unknown option are reported clearly", async () => {
  const [unreachable, unknown] = await Promise.all([
    start(["--redis"], { REDIS_URL: "redis://:secret@127.0.0.1:1" }).run,
    start(["--bogus"]).run,
  ]);
  const refused = "Could not connect to Redis at 127.0.0.1:1: connect ECONNREFUSED 127.0.0.1:1\n";
  expect(unreachable).toEqual({ code: 1, out: "", err: refused });
  expect(unknown).toMatchObject({
    code: 2,
    out: "",
    err: expect.stringMatching(/^Unknown option --bogus\.\n[\s\S]*\nusage: /),
  });
});
