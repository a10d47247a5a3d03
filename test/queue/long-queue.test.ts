import { expect, onTestFinished, test } from "vitest";
import { createLocks } from "../../src/index.ts";
import { PUBSUB_CLIENTS } from "../support/redis/clients.ts";
import { replyText, respClient } from "../support/redis/resp.ts";
import { startRedis } from "../support/servers/redis.ts";

test("a release inspects only a few of 5,000 dead waiters, and a live caller still acquires the lock", async () => {
  // A dedicated server, because the test counts its commands.
  const server = await startRedis();
  onTestFinished(() => server.stop());
  const { transport, close } = await PUBSUB_CLIENTS["ioredis 6"](server.url);
  onTestFinished(async () => void (await close()));
  const redis = respClient(server.url);
  onTestFinished(() => redis.close());
  const [ours, others] = [createLocks(transport), createLocks(transport, { wait: "1m" })];

  const holder = await ours.acquire("x", { ttl: "1m" });
  const lapses = Date.now();
  const places = Array.from({ length: 5000 }, (_, index) => {
    const id = `t${`${index}`.padStart(22, "A")}`;
    return [`${index + 1}`, `${id} ${id}:`, `${lapses}`, id];
  });
  await redis.send("ZADD", "queue.b0v5:lock:x", ...places.flat());

  await redis.send("CONFIG", "RESETSTAT");
  await holder.release();
  const counts = replyText(await redis.send("INFO", "commandstats")).matchAll(/calls=(\d+)/g);
  expect(await (await others.acquire("x", { fair: true })).release()).toBe(true);
  expect([...counts].reduce((all, [, calls]) => all + Number(calls), 0)).toBeLessThan(1000);
});
