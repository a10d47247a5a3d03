import { afterAll, expect, inject, onTestFinished, test } from "vitest";
import { MAX_LISTED } from "../../../src/protocol/formats.ts";
import { HOLDERS, QUEUE, RECORD } from "../../../src/protocol/keys.ts";
import { SHARED_ACQUIRE, SHARED_EXTEND } from "../../../src/protocol/shared-scripts.ts";
import { decodeReply, respClient } from "../../support/redis/resp.ts";
import { CHANNEL, tokenOf } from "./exact-steps.ts";

const redis = respClient(inject("redisUrl"));
afterAll(redis.close);

const TTL = "600000";

async function readOutcome(script: string, keys: string[], args: string[]): Promise<string | undefined> {
  const [outcome] = decodeReply(await redis.send("EVAL", script, `${keys.length}`, ...keys, ...args)) as string[];
  return outcome;
}

test("a holder of a deleted shared lock cannot renew, even if there are too many to mark as lost", async () => {
  const lock = `${inject("redisPrefix")}lost-holders`;
  const keys = [lock, RECORD + lock, QUEUE + lock, HOLDERS + lock];
  onTestFinished(async () => void (await redis.send("DEL", ...keys)));
  const expiry = Date.now() + Number(TTL);
  const holders = Array.from({ length: MAX_LISTED + 1 }, (_, index) => [`${expiry + index}`, tokenOf(index, ":*")]);
  await redis.send("ZADD", HOLDERS + lock, ...holders.flat());

  expect(await readOutcome(SHARED_ACQUIRE, keys, [tokenOf("new", ":*"), TTL, TTL, CHANNEL, "", "", ""])).toBe(
    "granted",
  );

  expect(await readOutcome(SHARED_EXTEND, [lock, HOLDERS + lock], [tokenOf(0, ":*"), TTL])).toBe("busy");
});
