import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { expect, inject, test, vi } from "vitest";
import { startRedis } from "../support/servers/redis.ts";
import { startSentinel } from "../support/servers/redis-sentinel.ts";

vi.setConfig({ testTimeout: 60_000 });

const script = fileURLToPath(new URL("exit-child.ts", import.meta.url));

/**
 * Returns the child's output and exit status. Kills a child that does not exit, before its idle subscription would end
 * after 30 s.
 */
async function run(client: string, ...sentinel: string[]): Promise<unknown> {
  const name = `${inject("redisPrefix")}exit:${client}`;
  const child = spawn(process.execPath, [script, client, inject("redisUrl"), name, ...sentinel], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  let printed = "";
  let limit: NodeJS.Timeout | undefined;
  child.stdout.on("data", (chunk) => {
    printed += chunk;
    limit ??= setTimeout(() => child.kill("SIGKILL"), 20_000);
  });
  const [code, signal] = await once(child, "close");
  clearTimeout(limit);
  return { printed, ended: signal ?? code };
}

test.each(["ioredis5", "ioredis", "redis"])(
  "an idle subscription does not keep the process alive with %s",
  async (client) => {
    expect(await run(client)).toEqual({ printed: "done", ended: 0 });
  },
);

test.each(["ioredis5", "ioredis"])(
  "an idle subscription does not keep the process alive with %s and Sentinel failover detection",
  async (client) => {
    const primary = await startRedis();
    const sentinel = await startSentinel(primary);
    expect(await run(client, `${sentinel.port}`)).toEqual({ printed: "done", ended: 0 });
    await Promise.all([sentinel.stop(), primary.stop()]);
  },
);
