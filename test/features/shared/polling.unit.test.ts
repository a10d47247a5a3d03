import { expect, test } from "vitest";
import { createLocks } from "../../../src/index.ts";
import { sleep } from "../../support/unit.ts";
import { virtualLocks } from "../../support/virtual-locks.ts";

/** Runs jobs through a semaphore without pub/sub, 10 ms from its backend. Resolves to the requests for each job. */
async function requestsPerJob(limit: number, work: number, wait: string): Promise<number> {
  const { clock, network } = virtualLocks();
  let requests = 0;
  network.treat = () => {
    requests++;
    return { arrives: 5, answers: 5 };
  };
  const locks = createLocks({ set: network.set, eval: network.eval }, { clock, wait });
  const jobs = Array.from({ length: 1000 }, () => locks.request("jobs", { limit }, () => sleep(clock, work)));
  await clock.runUntilSettled(Promise.all(jobs));
  return requests / jobs.length;
}

test("1,000 short jobs that poll for 10 permits all run within the default wait", async () => {
  expect(await requestsPerJob(10, 10, "10s")).toBeLessThan(12);
});

test("the waiters of a large semaphore do not poll faster than its queue advances", async () => {
  expect(await requestsPerJob(100, 1000, "1m")).toBeLessThan(22);
});
