import { expect, inject, onTestFinished, test } from "vitest";
import { startRestServer } from "./server.ts";

test("commands cannot be counted on the shared Redis", async () => {
  const server = await startRestServer({ redisUrl: inject("redisUrl") });
  onTestFinished(() => server.close());

  await expect(server.countBilled(async () => {})).rejects.toThrow("startRedis()");
});
