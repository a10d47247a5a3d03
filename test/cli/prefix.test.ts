import { writeFileSync } from "node:fs";
import { expect, inject, test } from "vitest";
import { startRestServer } from "../support/upstash/server.ts";
import {
  closedLater,
  fresh,
  freshFile,
  holderOf,
  holdfast,
  ownRedis,
  PREFIX,
  runInSharedProcess,
  start,
  startsProcesses,
} from "./support.ts";

startsProcesses();

const STAGING = { LOCK_PREFIX: "lock-staging:" };
const TOKEN = `t${"A".repeat(22)}`;
const REFUSAL = { code: 2, stdout: "", stderr: expect.stringMatching(/"lock-staging:".*"lock:".*--prefix/) };

test("every command on an application's locks refuses to choose between two prefixes", async () => {
  const { url, client } = await ownRedis();
  await client.send("SET", "lock:x", "production's", "PX", "600000");
  const commands = [
    ["run", "y", "--", "echo", "ran"],
    ["lock", "y"],
    ["extend", "x", TOKEN],
    ["unlock", "x", TOKEN],
    ["status"],
    ["job", "x", "--cron", "0 3 * * *"],
    ["reset", "x", "--yes"],
  ];

  for (const args of commands) expect(await holdfast(["--redis", url, ...args], STAGING)).toMatchObject(REFUSAL);

  expect(String(await client.send("KEYS", "*"))).toBe("lock:x");
});

test("the variable also counts in an --env-file, and on Upstash", async () => {
  const { url, token } = closedLater(await startRestServer({ redisUrl: inject("redisUrl") }));
  const file = freshFile();
  writeFileSync(file, `UPSTASH_REDIS_REST_URL=${url}\nUPSTASH_REDIS_REST_TOKEN=${token}\nLOCK_PREFIX=lock-staging:`);

  expect(await holdfast(["status", "--env-file", file])).toMatchObject(REFUSAL);
});

test.for(["lock:", ""])("an --env-file's prefix counts although the shell's is %j", async (LOCK_PREFIX) => {
  const file = freshFile();
  writeFileSync(file, `REDIS_URL=${inject("redisUrl")}\nLOCK_PREFIX=lock-staging:`);

  expect(await holdfast(["status", fresh(), "--env-file", file], { LOCK_PREFIX })).toMatchObject(REFUSAL);
});

test.for([
  { variable: "", flags: [] },
  { variable: "lock:", flags: [] },
  { variable: "lock-staging:", flags: ["--prefix", "lock:"] },
])("the default prefix applies with LOCK_PREFIX=$variable and $flags", async ({ variable, flags }) => {
  const { url, client } = await ownRedis();

  await runInSharedProcess(["--redis", url, "lock", "x", ...flags], { LOCK_PREFIX: variable });

  expect(await client.send("EXISTS", "lock:x")).toBe(1);
});

test("--prefix may differ from both", async () => {
  const name = fresh();

  const { stdout } = await runInSharedProcess(
    ["--redis", inject("redisUrl"), "--prefix", PREFIX, "lock", name],
    STAGING,
  );

  expect(await holderOf(name)).toContain(stdout.trim());
});

test("doctor and dev need no choice", async () => {
  const { url } = await ownRedis();
  const dev = start(["dev", "--port", "0", "--redis", url], STAGING);

  expect(await holdfast(["doctor", "--redis", url], STAGING)).toMatchObject({ code: 0 });
  await dev.says("UPSTASH_REDIS_REST_URL");
});
