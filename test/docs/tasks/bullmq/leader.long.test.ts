import { expect, test } from "vitest";
import {
  cutOffLeader,
  finishElection,
  isolateLeader,
  killLeader,
  terminateLeader,
} from "../../../support/leaders/election.ts";
import { finishJobs, startWorkers } from "./election.ts";

test("three BullMQ workers run one job at a time through failing starts, silent connections, SIGTERM and SIGKILL", async () => {
  // A leader that cannot renew its lock has 1500 ms to finish its job.
  const election = await startWorkers({ ttl: 12_000, timeToStop: 600 });

  for (const fault of [cutOffLeader, isolateLeader, terminateLeader, killLeader]) {
    await fault(election);
    await finishJobs(election, 3);
  }
  await finishElection(election);

  expect(election.count("failed")).toBe(3);
});
