import { afterAll, expect, inject, test } from "vitest";
import { SHARED_ACQUIRE, SHARED_EXTEND, SHARED_RELEASE } from "../../../src/protocol/shared-scripts.ts";
import { respClient } from "../../support/redis/resp.ts";
import { requestsPerJob } from "./polling.ts";

const client = respClient(inject("redisUrl"));
afterAll(() => client.close());

/** Wraps a script so that it also returns its cost: the number of commands plus the number of members they returned. */
const counted = (script: string) => `
local server, count = redis, 0
local function counting(run)
  return function(...)
    local reply = run(...)
    count = count + 1 + (type(reply) == 'table' and #reply or 0)
    return reply
  end
end
local redis = { call = counting(server.call), pcall = counting(server.pcall) }
local function script() ${script}
end
return { script()[1], count }`;

const token = (number: number, limit: string) => `t${`${number}`.padStart(22, "0")}:${limit}`;

test("one more shared holder costs the same with 10 or 10,000 other holders", async () => {
  const costs: string[][] = [];
  for (const others of [10, 10_000]) {
    const lock = `${inject("redisPrefix")}many:${others}`;
    const keys = ["", "fence.7t5:", "queue.b0v5:", "shared.nla:"].map((prefix) => prefix + lock);
    const run = async (script: string, ...args: string[]) => {
      const its = script === SHARED_EXTEND ? [keys[0]!, keys[3]!] : keys;
      return `${await client.send("EVAL", counted(script), `${its.length}`, ...its, ...args)}`;
    };
    const acquire = (number: number, limit: string) =>
      run(SHARED_ACQUIRE, token(number, limit), "60000", "90000", token(number, "").slice(0, 23), "", "", "", "0.25");
    try {
      await acquire(0, "*");
      const until = `${Date.now() + 30_000}`;
      await client.send(
        "ZADD",
        keys[3] as string,
        ...Array.from({ length: others - 1 }, (_, at) => [until, token(at + 1, "*")]).flat(),
      );
      costs.push([
        await acquire(others, "*"),
        await acquire(others + 1, `${others}`),
        await run(SHARED_EXTEND, token(others, "*"), "70000"),
        await run(SHARED_RELEASE, token(others, "*"), "0", "90000", "", "", ""),
      ]);
    } finally {
      await client.send("DEL", ...keys);
    }
  }
  expect(costs[0]?.map((cost) => cost.split(",")[0])).toEqual(["granted", "busy", "held", "freed"]);
  expect(costs[1]).toEqual(costs[0]);
});

test("500 short jobs that poll for 5 permits all run within 4 seconds", async () => {
  expect(await requestsPerJob({ count: 500, limit: 5, work: 10, wait: "4s" })).toBeLessThan(12);
});

test("the waiters of a semaphore do not poll faster than its queue advances", async () => {
  expect(await requestsPerJob({ count: 200, limit: 50, work: 1000, wait: "1m" })).toBeLessThan(12);
});
