/** Covers the steps of QUEUE_RELEASE that the comparison with its JavaScript port does not reach. */
import { randomUUID } from "node:crypto";
import { Redis } from "ioredis";
import { expect, inject, onTestFinished, test } from "vitest";
import { QUEUE_ACQUIRE, QUEUE_RELEASE } from "../../../src/protocol/queue-scripts.ts";

const id = (letter: string) => `t${letter.repeat(22)}`;

/** On a real Redis, a holds a lock while c and then b wait for it, each subscribed from its own process. */
async function waiting() {
  const [redis, subscriber] = [new Redis(inject("redisUrl")), new Redis(inject("redisUrl"))];
  onTestFinished(() => {
    redis.disconnect();
    subscriber.disconnect();
  });
  const lock = inject("redisPrefix") + randomUUID();
  const queue = `queue.b0v5:${lock}`;
  const address = (letter: string) => `${lock}:${letter}`;
  const run = (script: string, letter: string, ms: number, ...more: string[]) =>
    redis.eval(script, 3, lock, `fence.7t5:${lock}`, queue, `${id(letter)}:`, ms, 90_000, address(letter), ...more);
  const messages: string[] = [];
  subscriber.on("message", (_, message) => messages.push(message));
  await subscriber.subscribe(address("b"), address("c"));
  for (const letter of "acb") await run(QUEUE_ACQUIRE, letter, 60_000, "11000", "", "");
  return {
    expireEntry: (letter: string) => redis.zincrby(queue, -11_001, address(letter)),
    /** Returns the lock's new value and the IDs of the waiters that were notified. */
    async release(letter: string, keepFor = 0) {
      await run(QUEUE_RELEASE, letter, keepFor, "", "", "");
      // The response to PING arrives after any pending messages.
      await subscriber.ping();
      return { value: await redis.get(lock), woken: messages.map((message) => message.split(" ")[0]) };
    },
  };
}

test("a release hands the lock to the first queue entry that has not expired", async () => {
  const { expireEntry, release } = await waiting();
  await expireEntry("c");
  expect(await release("a")).toEqual({ value: `?${id("b")}:`, woken: [id("b")] });
});

test("a release within minHold wakes the first waiter", async () => {
  const { release } = await waiting();
  expect(await release("a", 60_000)).toEqual({ value: `.${id("a")}:`, woken: [id("c")] });
});

test("a waiter that gives up wakes the next one only if it was first", async () => {
  expect((await (await waiting()).release("c")).woken).toEqual([id("b")]);
  expect((await (await waiting()).release("b")).woken).toEqual([]);
});
