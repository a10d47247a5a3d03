import { Redis } from "ioredis";
import { describe, expect, inject, test, vi } from "vitest";
import { ioredis } from "../../../../adapters/ioredis.ts";
import { createLocks } from "../../../../src/index.ts";
import { CLIENTS } from "../../../support/redis/clients.ts";
import { testConformance } from "../../../support/redis/conformance.ts";

describe("ioredis 6", () => testConformance(CLIENTS["ioredis 6"], { withFair: true }));

/** Acquires with a plain SET, so that the number of round trips does not depend on the script cache. */
const WITHOUT_SCRIPT = { fence: false };

test("concurrent requests are batched into two socket writes", async () => {
  const client = new Redis(inject("redisUrl"));
  const locks = createLocks(ioredis(client), { prefix: `${inject("redisPrefix")}writes:`, ...WITHOUT_SCRIPT });
  await client.ping();
  const writes = (["_write", "_writev"] as const).map((name) => vi.spyOn(client.stream, name));
  const leases = await Promise.all(Array.from({ length: 50 }, (_, index) => locks.acquire(`${index}`)));
  expect(writes.map(({ mock }) => mock.calls.length)).toEqual([1, 1]);
  await Promise.all(leases.map((lease) => lease.release()));
  client.disconnect();
});

test("a reply that arrives while the event loop is blocked does not time out, however late it is read", async () => {
  const client = new Redis(inject("redisUrl"));
  const locks = createLocks(ioredis(client), { prefix: `${inject("redisPrefix")}blocked:`, ...WITHOUT_SCRIPT });
  await client.ping();
  const granted = locks.acquire("a", { wait: 50 });
  const until = performance.now() + 500;
  while (performance.now() < until);
  await (await granted).release();
  client.disconnect();
});

test("fake timers stall neither the locks nor the client, while installed or afterwards", async () => {
  const client = new Redis(inject("redisUrl"));
  const locks = createLocks(ioredis(client), { prefix: `${inject("redisPrefix")}fake:` });
  await client.ping();
  // Jest and Sinon fake these by default.
  vi.useFakeTimers({ toFake: ["Date", "setTimeout", "clearTimeout", "queueMicrotask", "performance"] });
  try {
    expect(await locks.request("x", () => "done")).toBe("done");
  } finally {
    vi.useRealTimers();
  }
  expect(await Promise.all([locks.request("x", () => 1), client.ping()])).toEqual([1, "PONG"]);
  client.disconnect();
});
