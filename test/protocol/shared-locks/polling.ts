import { createLocks } from "../../../src/index.ts";
import { sleep } from "../../support/virtual/faults-and-timing.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";

interface Workload {
  count: number;
  limit: number;
  /** How long each job takes, in milliseconds. */
  work: number;
  wait: string;
}

/** Runs jobs through a semaphore without pub/sub, 10 ms from its backend. Resolves to the requests for each job. */
export async function requestsPerJob({ count, limit, work, wait }: Workload): Promise<number> {
  const { clock, network } = virtualLocks();
  let requests = 0;
  network.treat = () => {
    requests++;
    return { requestDelay: 5, responseDelay: 5 };
  };
  const locks = createLocks({ set: network.set, eval: network.eval }, { clock, wait });
  const jobs = Array.from({ length: count }, () => locks.request("jobs", { limit }, () => sleep(clock, work)));
  await clock.runUntilSettled(Promise.all(jobs));
  return requests / jobs.length;
}
