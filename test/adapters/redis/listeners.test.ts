import { randomUUID } from "node:crypto";
import { Redis } from "ioredis";
import { expect, inject, onTestFinished, test, vi } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import type { Wakeups } from "../../../src/index.ts";
import { startTcpProxy } from "../../support/network/tcp-proxy.ts";
import { PUBSUB_CLIENTS } from "../../support/redis/clients.ts";
import { sendOnce } from "../../support/redis/resp.ts";

test("a listener that an earlier one stops does not receive the same message", async () => {
  const { transport, close } = await PUBSUB_CLIENTS["ioredis 6"](inject("redisUrl"));
  onTestFinished(async () => void (await close()));
  const { listen } = transport.wakeups as Wakeups;
  const channel = `${inject("redisPrefix")}${randomUUID()}`;
  const [first, second] = [vi.fn(), vi.fn()];
  const stopFirst = await listen(channel, first);
  onTestFinished(() => stopFirst());
  const stopSecond = await listen(channel, second);
  first.mockImplementation(() => stopSecond());

  await sendOnce(inject("redisUrl"), "PUBLISH", channel, "hello");

  await expect.poll(() => first.mock.calls).toEqual([["hello"]]);
  expect(second).not.toHaveBeenCalled();
});

test("a pub/sub connection that the server closes leaves no timer of ioredis behind", async () => {
  const url = new URL(inject("redisUrl"));
  const proxy = await startTcpProxy(Number(url.port || 6379), url.hostname);
  onTestFinished(proxy.close);
  url.host = `127.0.0.1:${proxy.port}`;
  const disconnectTimeout = 1234;
  const { listen } = ioredis(new Redis(url.href, { lazyConnect: true, disconnectTimeout })).wakeups as Wakeups;
  const stop = await listen(randomUUID(), () => {});
  onTestFinished(() => stop());
  using timers = vi.spyOn(globalThis, "setTimeout");

  proxy.cut();

  await expect.poll(() => proxy.accepted).toBe(2);
  expect(timers.mock.calls.map(([, ms]) => ms)).not.toContain(disconnectTimeout);
});
