import { Redis } from "ioredis";
import { expect, inject, test, vi } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { createLocks } from "../../../src/index.ts";
import { CLIENTS } from "../../support/clients.ts";
import { conforms } from "../../support/conformance.ts";

conforms(CLIENTS["ioredis 6"], { inLine: true });

test("what many callers ask at once leaves in two writes", async () => {
  const client = new Redis(inject("redisUrl"));
  const locks = createLocks(ioredis(client), { prefix: `${inject("redisPrefix")}writes:` });
  // The script is known from then on.
  await (await locks.acquire("first")).release();
  const writes = (["_write", "_writev"] as const).map((name) => vi.spyOn(client.stream, name));
  const leases = await Promise.all(Array.from({ length: 50 }, (_, index) => locks.acquire(`${index}`)));
  expect(writes.map(({ mock }) => mock.calls.length)).toEqual([1, 1]);
  await Promise.all(leases.map((lease) => lease.release()));
  client.disconnect();
});

test("an answer that came while the event loop was blocked counts, however late it is read", async () => {
  const client = new Redis(inject("redisUrl"));
  const locks = createLocks(ioredis(client), { prefix: `${inject("redisPrefix")}blocked:`, commandTimeout: 50 });
  await (await locks.acquire("first")).release();
  const granted = locks.acquire("second", { wait: 50 });
  const until = performance.now() + 500;
  while (performance.now() < until);
  await (await granted).release();
  client.disconnect();
});

test("fake timers silence neither locks nor the client, then and afterwards", async () => {
  const client = new Redis(inject("redisUrl"));
  const locks = createLocks(ioredis(client), { prefix: `${inject("redisPrefix")}fake:` });
  await client.ping();
  // As Jest and Sinon do, unless they are told otherwise.
  vi.useFakeTimers({ toFake: ["Date", "setTimeout", "clearTimeout", "queueMicrotask", "performance"] });
  try {
    expect(await locks.request("x", () => "done")).toBe("done");
  } finally {
    vi.useRealTimers();
  }
  expect(await Promise.all([locks.request("x", () => 1), client.ping()])).toEqual([1, "PONG"]);
  client.disconnect();
});
