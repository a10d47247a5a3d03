import { expect, test } from "vitest";
import { requestsPerJob } from "./polling.ts";

test("1,000 short jobs that poll for 10 permits all run within the default wait", async () => {
  expect(await requestsPerJob({ count: 1000, limit: 10, work: 10, wait: "10s" })).toBeLessThan(12);
});

test("the waiters of a large semaphore do not poll faster than its queue advances", async () => {
  expect(await requestsPerJob({ count: 1000, limit: 100, work: 1000, wait: "1m" })).toBeLessThan(22);
});
