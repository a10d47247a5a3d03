// A runtime's `fetch` may resend a request whose pooled connection closes, which would hide a copy of a release.
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { runCommand } from "../../support/processes/command.ts";
import { BUN, DENO } from "../../support/processes/executables.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { startRestServer } from "../../support/upstash/server.ts";

const CHILD = fileURLToPath(new URL("rest-copies-child.ts", import.meta.url));

test.each([
  ["Deno", DENO, ["run", "--allow-net=127.0.0.1", "--no-config"]],
  ["Bun", BUN, []],
])("%s sends no copy that the adapter does not report", async (_, executable, flags) => {
  const redis = await startRedis();
  onTestFinished(redis.stop);
  const { url, token, faults, close } = await startRestServer({ redisUrl: redis.url });
  onTestFinished(close);
  for (const key of ["dropped", "dropped too"]) faults.next("dropReply", { when: (command) => command.includes(key) });

  const env = { ...process.env, DENO_NO_UPDATE_CHECK: "1", NO_PROXY: "127.0.0.1" };
  const { stdout } = await runCommand(executable, [...flags, CHILD, url, token], { env });

  expect(JSON.parse(stdout)).toEqual([1, 1, 2, 2, 2].map((count) => ({ copies: count, executions: count })));
});
