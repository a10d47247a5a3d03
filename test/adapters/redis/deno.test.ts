import { expect, test } from "vitest";
import { command } from "../../../adapters/command.ts";
import { createLocks } from "../../../src/index.ts";
import { expectBackendError } from "../../support/outcome.ts";
import { RespError, replyText, respClient } from "../../support/redis/resp.ts";
import { startRedis } from "../../support/servers/redis.ts";

test("recognizes errors from Deno's client, which keeps the protocol's leading dash", async () => {
  // Use a new server, so that no script is cached yet.
  const server = await startRedis();
  const redis = respClient(server.url);
  const texts = (reply: unknown): unknown =>
    Array.isArray(reply) ? reply.map(texts) : reply instanceof Uint8Array ? replyText(reply as never) : reply;
  const denoRedis = {
    async sendCommand(name: string, args: string[]): Promise<unknown> {
      const [reply] = await redis.sendAll([[name, ...args]]);
      if (reply instanceof RespError) throw new Error(`-${reply.message}`);
      return texts(reply);
    },
  };
  try {
    const locks = createLocks(command(([name = "", ...args]) => denoRedis.sendCommand(name, args)));
    expect(await locks.request("it", () => "ran")).toBe("ran");
    await redis.sendAll([["LPUSH", "lock:list", "x"]]);
    await expectBackendError(locks.acquire("list"), /WRONGTYPE/, /different lock name/);
  } finally {
    redis.close();
    await server.stop();
  }
});
