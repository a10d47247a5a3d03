import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { startRedis } from "../support/redis-server.ts";
import { run } from "./examples/support/run.ts";
import { blocksOf, read, root } from "./markdown.ts";

const PAGE = "docs/getting-started.md";
const folder = mkdtempSync(join(tmpdir(), "holdfast-getting-started-"));
afterAll(() => rmSync(folder, { recursive: true }));

test("the invoice example charges once when started twice concurrently, under a lock with an owner label", {
  timeout: 60_000,
}, async () => {
  const blocks = blocksOf({ path: PAGE, text: read(PAGE) });
  const [sample, twice, output] = blocks.slice(blocks.findIndex(({ code }) => code.includes("function charge(")));
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(root, join(folder, "node_modules/holdfast"));
  symlinkSync(join(root, "node_modules/ioredis"), join(folder, "node_modules/ioredis"));
  const owner = '(await locks.query("invoice:42")).holders[0].owner';
  writeFileSync(join(folder, "charge.mjs"), sample?.code.replace(/`charging .*`/, `$&, ${owner}`) ?? "");
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  const printed = await run(folder, ["/bin/sh", "-ec", twice?.code ?? ""], { REDIS_URL: redis.url });
  const lines = printed.trimEnd().split("\n").sort();
  expect(lines).toEqual([expect.stringMatching(/^charging invoice:42 \S+:\d+$/), "receipt 1001", "receipt 1001"]);
  expect(printed.replace(/(?<=invoice:42) \S+/, "")).toBe(output?.code);
});
