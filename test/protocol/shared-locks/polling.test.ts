import { expect, test } from "vitest";
import { requestsPerJob } from "./polling.ts";

test("500 short jobs that poll for 5 permits all run within 4 seconds", async () => {
  expect(await requestsPerJob({ count: 500, limit: 5, work: 10, wait: "4s" })).toBeLessThan(12);
});

test("the waiters of a semaphore do not poll faster than its queue advances", async () => {
  expect(await requestsPerJob({ count: 200, limit: 50, work: 1000, wait: "1m" })).toBeLessThan(12);
});
