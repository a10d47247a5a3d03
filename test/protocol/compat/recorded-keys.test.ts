import { Redis } from "ioredis";
import { afterAll, test } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { createLocks } from "../../../src/index.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { expectRecordedAdditions } from "../../support/stores/additions.ts";
import { expectRecorded, expectRecordedReceipt } from "../../support/stores/format.ts";
import type { RecordedRelease } from "../../support/stores/record.ts";
import first from "./released/redis-1.json" with { type: "json" };
import second from "./released/redis-2.json" with { type: "json" };
import third from "./released/redis-3.json" with { type: "json" };
import fourth from "./released/redis-4.json" with { type: "json" };
import { withStoppedClock } from "./stopped-clock.ts";

const TTL = 600_000;

// A receipt's key depends on the lock's whole key, so the sample cannot move to the shared server's prefix.
const server = await startRedis();
const redis = new Redis(server.url);
afterAll(() => redis.quit().finally(server.stop));

test.for([first, second, third, fourth])(
  "the recorded keys keep their meaning in Redis: recording %$",
  async (recorded) => {
    const { time, strings, sortedSets, leases, release, additions } = recorded;
    await redis.flushall();
    for (const [key, value] of Object.entries(strings)) await redis.set(key, value, "PX", TTL);
    for (const [key, scores] of Object.entries(sortedSets)) {
      for (const [member, score] of Object.entries<string>(scores)) await redis.zadd(key, score, member);
      await redis.pexpire(key, TTL);
    }
    const transport = withStoppedClock(ioredis(redis), time);
    await using locks = createLocks(transport);

    await expectRecordedAdditions(locks, additions);
    await expectRecorded(locks, leases.held);
    await expectRecordedReceipt(transport, release as RecordedRelease);
  },
);
