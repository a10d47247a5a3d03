import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { createLocks } from "../../../src/index.ts";
import { QUEUE_ACQUIRE } from "../../../src/protocol/queue-scripts.ts";
import { PUBSUB_CLIENTS } from "../../support/redis/clients.ts";
import { type RespClient, RespError, replyText, respClient } from "../../support/redis/resp.ts";
import { type RedisServer, startRedis } from "../../support/servers/redis.ts";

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

let server: RedisServer;
let redis: RespClient;
beforeAll(async () => {
  server = await startRedis();
  redis = respClient(server.url);
});
afterAll(async () => {
  redis.close();
  await server.stop();
});

const tokenOf = (letter: string) => `t${letter.repeat(22)}`;

/** Acquires the lock or joins the queue, acting as a process that is subscribed to a channel. */
function acquireOrQueue(letter: string, waited = ""): Promise<unknown> {
  const keys = ["lock:x", "fence.7t5:lock:x", "queue.b0v5:lock:x"];
  const args = [tokenOf(letter), "60000", "60000", `holdfast:${letter}`, "10000", waited, "1"];
  return redis.send("EVAL", QUEUE_ACQUIRE, "3", ...keys, ...args);
}

/** Ways to make the server reject writes: the config option, and the values that turn the fault on and off. */
const TROUBLES: [what: string, option: string, on: string, off: string][] = [
  ["accepts writes", "maxmemory", "0", "0"],
  ["is out of memory", "maxmemory", "1", "0"],
  ["has too few replicas", "min-replicas-to-write", "1", "0"],
];

test.each(TROUBLES)(
  "a free lock is never handed to the first waiter without a notification when Redis %s",
  async (_, option, on, off) => {
    await redis.send("FLUSHALL");
    const { messages, stop } = await listen("holdfast:b");
    await redis.send("SET", "lock:x", tokenOf("a"), "PX", "60000");
    await acquireOrQueue("b");
    await acquireOrQueue("c");
    await redis.send("PEXPIRE", "lock:x", "1");
    await expect.poll(() => redis.send("EXISTS", "lock:x"), { message: "it did not expire" }).toBe(0);
    await redis.send("CONFIG", "SET", option, on);
    const answer = await acquireOrQueue("c", "2");
    await redis.send("CONFIG", "SET", option, off);
    const holder = String(await redis.send("GET", "lock:x"));
    const received = await messages();
    expect({ received: received.length, holder }).toEqual(
      answer instanceof RespError ? { received: 0, holder: "null" } : { received: 1, holder: `?${tokenOf("b")}` },
    );
    stop();
  },
);

/** Subscribes to a channel. `messages()` publishes an end marker and returns everything received before it. */
async function listen(channel: string): Promise<{ messages(): Promise<string[]>; stop(): void }> {
  const { Redis } = await import("ioredis");
  const client = new Redis(server.url);
  const received: string[] = [];
  client.on("message", (_, message) => received.push(message));
  await client.subscribe(channel);
  return {
    async messages() {
      await redis.send("PUBLISH", channel, "end");
      await expect.poll(() => received.at(-1), { message: "no message comes" }).toBe("end");
      return received.slice(0, -1);
    },
    stop: () => client.disconnect(),
  };
}
