import { randomUUID } from "node:crypto";
import { expect, inject, onTestFinished, test, vi } from "vitest";
import type { Wakeups } from "../../../src/index.ts";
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
