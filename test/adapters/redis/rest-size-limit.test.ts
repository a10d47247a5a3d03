// Upstash's size limit applies to a whole batch of `@upstash/redis`, and to its response.
import { Redis } from "@upstash/redis";
import { Redis as Redis34 } from "upstash34";
import { describe, expect, inject, onTestFinished, test } from "vitest";
import { upstash } from "../../../adapters/upstash.ts";
import { createLocks, type Transport } from "../../../src/index.ts";
import { outcome } from "../../support/outcome.ts";
import { startRestServer } from "../../support/upstash/server.ts";

const TOO_LARGE = "ERR max request size exceeded. Limit: 10485760 bytes";

async function openServer() {
  const { url, token, faults, close } = await startRestServer({ redisUrl: inject("redisUrl") });
  onTestFinished(close);
  return { credentials: { url, token }, faults };
}

type Connect = (credentials: { url: string; token: string }) => Transport;

const retry = { backoff: () => 0 };
const SDK_CLIENTS: Record<string, Connect> = {
  "@upstash/redis": (credentials) => upstash(new Redis({ ...credentials, retry })),
  "@upstash/redis without retries": (credentials) => upstash(new Redis({ ...credentials, retry: false })),
  "@upstash/redis without pipelining": (credentials) =>
    upstash(new Redis({ ...credentials, retry, enableAutoPipelining: false })),
  "@upstash/redis 1.34": (credentials) => upstash(new Redis34({ ...credentials, retry })),
};

describe.each(Object.entries(SDK_CLIENTS))("%s", (_, connect) => {
  test("a batch whose response is too large leaves no lock", async () => {
    const { credentials, faults } = await openServer();
    const prefix = `${inject("redisPrefix")}${crypto.randomUUID()}:`;
    await using locks = createLocks(connect(credentials), { prefix, ttl: "10m" });
    faults.next("errorAfter", { text: TOO_LARGE });

    const { error } = await outcome(locks.tryAcquire("job"));

    expect(error).toMatchObject({ code: "BACKEND", message: expect.stringContaining("size limit") });
    await expect.poll(() => locks.query("job")).toMatchObject({ held: false });
  });
});

test("a large command of @upstash/redis is still refused for its own size", async () => {
  const { credentials, faults } = await openServer();
  faults.next("error", { text: TOO_LARGE });

  const sent = upstash(new Redis(credentials)).eval("return 1", [], ["x".repeat(100_000)]);

  await expect(sent).rejects.toThrow(TOO_LARGE);
});
