import * as fc from "fast-check";
import { afterAll, expect, inject, test } from "vitest";
import { MAX_SKIPPED } from "../../../src/protocol/formats.ts";
import { fuzz } from "../../support/random/fuzz.ts";
import { respClient } from "../../support/redis/resp.ts";
import { meeting, type Step, step } from "./commands.ts";
import { compareExactly } from "./exact.ts";
import { acquireOrQueue, passTime, releaseToQueue, tokenOf } from "./exact-steps.ts";

const redis = respClient(inject("redisUrl"));
afterAll(redis.close);

/** The steps' TTLs end on a half second, so these lead to the millisecond of an expiry and to its neighbors. */
const pause = fc.constantFrom(1, 1, 499, 500, 1499, 1500, 2500, 20_000).map(passTime);

const runsOf = (steps: fc.Arbitrary<Step>): fc.Arbitrary<Step[]> =>
  fc.array(fc.oneof({ weight: 5, arbitrary: steps }, { weight: 1, arbitrary: pause }), {
    minLength: 20,
    maxLength: 40,
  });

test.each([
  ["any script", runsOf(step)],
  ["shared locks and waiters", runsOf(meeting)],
])("random runs with %s have exactly the same effects in Lua and in the ports", (_, runs) =>
  fuzz(300, runs, async (run) => {
    await compareExactly(redis, run);
  }),
);

test.each([
  ["hands the lock over behind one fewer", MAX_SKIPPED - 1, 1],
  ["notifies nobody behind that many", MAX_SKIPPED, 0],
])("a release removes a limited number of expired entries, so it %s", async (_, expired, notifications) => {
  const crashed = Array.from({ length: expired }, (_, index) =>
    acquireOrQueue(tokenOf(index), { address: "holdfast:crashed", entryTtl: 1 }),
  );

  const effects = await compareExactly(redis, [
    acquireOrQueue(tokenOf("holder")),
    ...crashed,
    acquireOrQueue(tokenOf("waiter")),
    passTime(1),
    releaseToQueue(tokenOf("holder")),
  ]);

  expect(effects.at(-1)?.published).toHaveLength(notifications);
});
