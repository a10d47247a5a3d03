// Deno 2.1 has neither Buffer nor setImmediate outside npm packages.
import { expect, inject, test } from "vitest";
import { runCommand } from "../../support/processes/command.ts";
import { OLDEST_DENO } from "../../support/processes/executables.ts";

const ROOT = new URL("../../..", import.meta.url);

async function runInOldestDeno(program: string): Promise<string> {
  const flags = ["--no-config", "--no-remote", "--node-modules-dir=manual", "--ext=ts"];
  const env = { ...process.env, DENO_NO_UPDATE_CHECK: "1", NO_COLOR: "1" };
  const { stdout } = await runCommand(OLDEST_DENO, ["eval", ...flags, program], { cwd: ROOT, env });
  return stdout.trim();
}

test("Deno 2.1 stores a single-flight result over TCP", async () => {
  const output = await runInOldestDeno(`
    import { Redis } from "ioredis";
    import { ioredis } from "./adapters/ioredis.ts";
    import { createLocks } from "./src/index.ts";
    import { deleteResult, singleFlight } from "./src/single-flight.ts";

    const redis = new Redis("${inject("redisUrl")}");
    const locks = createLocks(ioredis(redis), { prefix: "${inject("redisPrefix")}oldest-deno:" });
    await singleFlight(locks, "a", { keep: "1m" }, () => "first");
    console.log(await singleFlight(locks, "a", { keep: "1m" }, () => "second"));
    await deleteResult(locks, "a");
    await redis.quit();`);

  expect(output).toBe("first");
});

test("Deno 2.1 reports a failed handshake of node-redis", async () => {
  const output = await runInOldestDeno(`
    import { createCheckedSender } from "./adapters/redis/node-redis/handshake.ts";

    const send = createCheckedSender({ isOpen: true, isReady: false, sendCommand: async () => "OK" });
    await send({ words: ["PING"] }).catch((error) => console.log(error.message));`);

  expect(output).toContain("handshake failed");
});
