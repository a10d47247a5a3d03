import { expect, test } from "vitest";
import { terminateLeader } from "../../../support/leaders/election.ts";
import { finishJobs, startWorkers } from "./election.ts";

test("three BullMQ workers run one job at a time through a failing start and SIGTERM", async () => {
  const election = await startWorkers({ ttl: 6000, timeToStop: 600 });

  await terminateLeader(election);
  await finishJobs(election, 1);

  expect(election.count("failed"), "a new leader did not report its failed start").toBeGreaterThan(1);
});
