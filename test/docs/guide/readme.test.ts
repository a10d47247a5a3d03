import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Redis } from "ioredis";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { memory } from "../../../adapters/memory.ts";
import { upstash } from "../../../adapters/upstash.ts";
import { createLocks } from "../../../src/index.ts";
import { root } from "../../support/docs/markdown.ts";
import { AsyncFunction, sampleBody, samplesOf } from "../../support/docs/samples.ts";
import { start } from "../../support/processes/start.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { startRestServer } from "../../support/upstash/server.ts";

const PAGE = "docs/getting-started.md";
const folder = mkdtempSync(join(tmpdir(), "holdfast-getting-started-"));
afterAll(() => rmSync(folder, { recursive: true }));

beforeAll(() => {
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(root, join(folder, "node_modules/holdfast"));
  symlinkSync(join(root, "node_modules/ioredis"), join(folder, "node_modules/ioredis"));
});

const walkthrough = samplesOf(PAGE).filter((sample) => !sample.includes("npm install"));
const [bug = "", runBug = "", chargedTwice, fix = "", runFix = "", chargedOnce] = walkthrough;

/** Runs the script, with a payment that lasts until `condition` holds, so that the processes always overlap. */
async function outputOf(script: string, command: string, condition: string): Promise<string[]> {
  const payment = `await redis.incr("paying"); while (!(${condition})) await sleep(10);`;
  expect(script).toMatch(/await sleep\(\d+\);/);
  writeFileSync(join(folder, "charge.mjs"), script.replace(/await sleep\(\d+\);/, payment));
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  return linesOf(await start(folder, ["/bin/sh", "-ec", command], { REDIS_URL: redis.url }).succeeds());
}

const linesOf = (text = "") => text.trimEnd().split("\n").sort();

test("the invoice example charges twice without a lock", { timeout: 60_000 }, async () => {
  expect(await outputOf(bug, runBug, '(await redis.get("paying")) === "2"')).toEqual(linesOf(chargedTwice));
});

test("the invoice example charges once when its last two lines are replaced", { timeout: 60_000 }, async () => {
  const fixed = bug.replace(/(.*\n){2}$/, fix);
  expect(await outputOf(fixed, runFix, "(await locks.query(invoice)).waiting")).toEqual(linesOf(chargedOnce));
});

describe("the README", () => {
  test("runs the same job over each adapter, and skips it while it is running elsewhere", async () => {
    const server = await startRedis();
    const rest = await startRestServer({ redisUrl: server.url });
    const redis = new Redis(server.url);
    onTestFinished(async () => {
      redis.disconnect();
      await rest.close();
      await server.stop();
    });

    const env = { UPSTASH_REDIS_REST_URL: rest.url, UPSTASH_REDIS_REST_TOKEN: rest.token };
    const syncInventory = vi.fn();
    const scope = { createLocks, ioredis, memory, upstash, env, ctx: { waitUntil() {} }, redis, syncInventory };
    const sample = new AsyncFunction(...Object.keys(scope), sampleBody("README.md", "function sync("));
    await sample(...Object.values(scope));
    expect(syncInventory.mock.calls).toEqual(Array(3).fill([{ signal: expect.any(AbortSignal) }]));

    // Only the test's own store is free.
    await createLocks(ioredis(redis)).request("inventory", () => sample(...Object.values(scope)));
    expect(syncInventory).toHaveBeenCalledTimes(4);
  });
});
