import { afterAll, expect, inject, onTestFinished, test } from "vitest";
import { MAX_LISTED } from "../../../src/protocol/formats.ts";
import { HOLDERS_PREFIX, QUEUE_PREFIX, RECORD_PREFIX } from "../../../src/protocol/keys.ts";
import { SHARED_ACQUIRE, SHARED_EXTEND, SHARED_QUERY } from "../../../src/protocol/shared-scripts.ts";
import { decodeReply, respClient } from "../../support/redis/resp.ts";
import { CHANNEL, tokenOf } from "./exact-steps.ts";

const redis = respClient(inject("redisUrl"));
afterAll(redis.close);

const TTL = "600000";

async function readOutcome(script: string, keys: string[], args: string[]): Promise<string | undefined> {
  const [outcome] = decodeReply(await redis.send("EVAL", script, `${keys.length}`, ...keys, ...args)) as string[];
  return outcome;
}

/** Lists `count` holders of a lock whose own key does not exist. Holder 0 expires first. */
async function addHolders(count: number): Promise<{ lock: string; keys: string[] }> {
  const lock = `${inject("redisPrefix")}lost-holders:${count}`;
  const keys = [lock, RECORD_PREFIX + lock, QUEUE_PREFIX + lock, HOLDERS_PREFIX + lock];
  onTestFinished(async () => void (await redis.send("DEL", ...keys)));
  const expiry = Date.now() + Number(TTL);
  const holders = Array.from({ length: count }, (_, index) => [`${expiry + index}`, tokenOf(index, ":*")]);
  await redis.send("ZADD", HOLDERS_PREFIX + lock, ...holders.flat());
  return { lock, keys };
}

test("a holder of a deleted shared lock cannot renew, even if there are too many to mark as lost", async () => {
  const { lock, keys } = await addHolders(MAX_LISTED + 10);

  expect(await readOutcome(SHARED_ACQUIRE, keys, [tokenOf("new", ":*"), TTL, TTL, CHANNEL, "", "", ""])).toBe(
    "granted",
  );

  expect(await readOutcome(SHARED_EXTEND, [lock, HOLDERS_PREFIX + lock], [tokenOf(0, ":*"), TTL])).toBe("busy");
});

test("a query lists a limited number of holders", async () => {
  const { keys } = await addHolders(MAX_LISTED + 1);

  const holders = decodeReply(await redis.send("EVAL", SHARED_QUERY, `${keys.length}`, ...keys, ""));

  expect(holders).toHaveLength(MAX_LISTED);
});
