import { expect, test } from "vitest";
import {
  cutOffLeader,
  finishElection,
  killLeader,
  restartRedis,
  silenceLeader,
  startElection,
  stopRedisUntilLeaseEnds,
  terminateLeader,
} from "../support/leaders/election.ts";

test("with the default settings, three processes never work at once through any fault", {
  timeout: 600_000,
}, async () => {
  // The manual allows 4 seconds.
  const election = await startElection({ timeToStop: 3000 });

  await cutOffLeader(election);
  await silenceLeader(election);
  await restartRedis(election);
  expect(election.terms(), "the leader did not outlast a quick restart").toHaveLength(2);

  await stopRedisUntilLeaseEnds(election);
  await terminateLeader(election);
  await killLeader(election);
  await finishElection(election);
});
