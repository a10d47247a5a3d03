import { afterAll, expect, inject, test } from "vitest";
import { runInBun } from "../../../support/redis/bun.ts";
import { fullSuite } from "../../../support/scenarios/on-sources.ts";
import { startRedis } from "../../../support/servers/redis.ts";

interface Outcome {
  name: string;
  failure: string | null;
}

// The suite sends SCRIPT FLUSH.
const server = await startRedis();
afterAll(() => server.stop());

/** The results of the whole suite, which runs in a single Bun process. */
const outcomes = runInBun("conformance.ts", server.url, inject("redisPrefix")).ended.then((lines) => {
  return new Map(lines.map((line) => JSON.parse(line) as Outcome).map(({ name, failure }) => [name, failure]));
});

let count = 0;
fullSuite({
  test(name) {
    count++;
    test.concurrent(name, async () => {
      expect((await outcomes).get(name)).toBe(null);
    });
  },
  transport: () => Promise.reject(new Error("the tests run in Bun")),
  commands: () => Promise.reject(new Error("the tests run in Bun")),
});

test("Bun ran every test", async () => {
  expect((await outcomes).size).toBe(count);
});
