// The Lua scripts and their JavaScript ports share these values, so comparing the two cannot notice a change to them.
import { Redis } from "ioredis";
import { expect, inject, onTestFinished, test } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { createLocks } from "../../../src/index.ts";
import * as formats from "../../../src/protocol/formats.ts";
import { AUXILIARY_PREFIXES, flightChannelOf } from "../../../src/protocol/keys.ts";
import { KEPT, RESERVED } from "../../../src/protocol/token.ts";

test("the stored formats are those that released versions read", () => {
  expect({ ...formats }).toEqual({
    FENCE_LENGTH: 16,
    RECORD_ITEM_LENGTH: 24,
    FULL_RECORD_LENGTH: 192,
    OLDER_ITEMS_LENGTH: 168,
    LAST_GRANT: "+",
    SPENT: ".",
    FORCED_OUT: "!",
    RELEASED: ",",
    RECEIPT_ID_LENGTH: 8,
    RECEIPT_TTL: 30_000,
    RECEIPT_ITEM_LENGTH: 21,
    FULL_RECEIPTS_LENGTH: 672,
    QUEUE_EPOCH: 1_700_000_000_000,
    MAX_ENTRY_SCORE: 1_000_000_000_000,
    ENTRY_TTL: 3000,
    MAX_ENTRY_TTL: 11_000,
    IMPOSSIBLE_ENTRY_TTL: 12_000,
    QUEUE_TTL: 60_000,
    MAX_SKIPPED: 200,
    TOMBSTONE_TTL: 20_000,
    UNCONFIRMED_FRACTION: 0.5,
    LOST_FRACTION: 0.25,
    MAX_ADMITTED: 64,
    MAX_LISTED: 1000,
    FLIGHT_CHANNEL: "holdfast:flight.",
    FLIGHT_ENDED: "ended",
    FLIGHT_STORED: "stored",
    HASH_BASE: 257,
    HASH_MODULUS: 2 ** 31 - 1,
  });
  expect({ KEPT, RESERVED }).toEqual({ KEPT: ".", RESERVED: "?" });
  expect(AUXILIARY_PREFIXES).toEqual(["fence.7t5:", "queue.b0v5:", "result.qdb:", "shared.nla:"]);
  expect(flightChannelOf("ab")).toBe(`holdfast:flight.${97 * 257 + 98}`);
});

test.each([undefined, false])("Redis stores a fencing token and the last eight token ids; fair: %s", async (fair) => {
  const redis = new Redis(inject("redisUrl"));
  const prefix = `${inject("redisPrefix")}formats ${fair}:`;
  const record = `fence.7t5:${prefix}a`;
  onTestFinished(() => redis.del(record).then(() => redis.disconnect()));
  await using locks = createLocks(ioredis(redis), { prefix, fair });
  const ids: string[] = [];
  let fence = 0;
  for (let turn = 0; turn < 10; turn++)
    await locks.request("a", (lease) => {
      ids.unshift(lease.token.slice(0, 23));
      fence = lease.fence;
    });
  expect(await redis.get(record)).toBe(`${fence}+${ids.slice(0, 8).join(".")}`);
});

test("Redis skips a queue entry that expires in 12 s or more, because its clock must have been set back", async () => {
  const redis = new Redis(inject("redisUrl"));
  const prefix = `${inject("redisPrefix")}formats:`;
  const keys = ["", "fence.7t5:", "queue.b0v5:"].map((auxiliary) => `${auxiliary}${prefix}a`) as [
    string,
    string,
    string,
  ];
  onTestFinished(() => redis.del(keys).then(() => redis.disconnect()));
  await using locks = createLocks(ioredis(redis), { prefix, fair: true });
  const lease = await locks.acquire("a");
  const [skipped, next] = ["x", "y"].map((letter) => `t${letter.repeat(22)}:`);
  const now = Number((await redis.time())[0]) * 1000;
  await redis.zadd(keys[2], 1, `far ${skipped}`, 2, `near ${next}`, now + 60_000, "far", now + 11_000, "near");
  await lease.release();
  expect(await redis.get(keys[0])).toBe(`?${next}`);
});
