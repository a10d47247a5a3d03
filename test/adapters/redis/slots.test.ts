import { afterAll, expect, inject, test } from "vitest";
import { routingKey, slotOf } from "../../../adapters/redis/slot.ts";
import { virtualClock } from "../../../src/testing/virtual-clock.ts";
import { respClient } from "../../support/redis/resp.ts";

const AUXILIARY = ["fence.7t5:", "queue.b0v5:", "result.qdb:", "shared.nla:"];
const PARTS = ["{", "}", "{}", "{a}", "a", "lock:", "}{", "é", "🔒", " ", "\n", "\0", ":", "user", "*", "0"];

const [node] = inject("clusterNodes");
const cluster = respClient(`redis://${node?.host}:${node?.port}`);
afterAll(() => cluster.close());

const keySlots = (keys: string[]) => cluster.sendAll(keys.map((key) => ["CLUSTER", "KEYSLOT", key]));

test("a lock's auxiliary keys hash to the same slot as the lock key, whatever braces it contains", async () => {
  const { random } = virtualClock();
  const part = () => PARTS[Math.floor(random() * PARTS.length)];
  const keys = Array.from({ length: 1000 }, () => Array.from({ length: 1 + Math.floor(random() * 8) }, part).join(""));
  const alone = await keySlots(keys);
  expect(keys.map(slotOf)).toEqual(alone);
  for (const prefix of AUXILIARY) expect(await keySlots(keys.map((key) => prefix + key)), prefix).toEqual(alone);
  // Show that this check can fail: wrapping the keys in a hash tag changes the slot of many of them.
  const tagged = await keySlots(keys.map((key) => `{${key}}:fence`));
  expect(alone.filter((slot, index) => slot !== tagged[index]).length).toBeGreaterThan(250);
});

test.each(["lock:a", "{lock}:a", "lock:{user:42}:cart", "{a}{}", "a{"])("%s is its own routing key", (key) => {
  expect(routingKey(key)).toBe(key);
});

test("a key with an empty hash tag gets a routing key in the same slot, without a long search", async () => {
  const keys = new Map<number, string>();
  for (let n = 0; keys.size < 16_384; n++) keys.set(slotOf(`{}${n}}`), `{}${n}}`);
  const routed = [...keys.values()].map(routingKey);
  expect(await keySlots(routed)).toEqual([...keys.keys()]);
  // The number of attempts, then two ASCII characters, which cannot form a hash tag.
  expect(routed.filter((key) => !/^\d{1,2}\p{ASCII}{2}$/u.test(key))).toEqual([]);
});
