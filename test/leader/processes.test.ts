import { expect, test } from "vitest";
import {
  cutOffLeader,
  finishElection,
  killLeader,
  restartRedis,
  silenceLeader,
  startElection,
  terminateLeader,
} from "../support/leaders/election.ts";
import { NODE } from "../support/processes/executables.ts";
import { startProcess } from "../support/processes/start.ts";

test("three processes never work at once through silent connections, a restart, SIGTERM and SIGKILL", async () => {
  // `socketTimeout` outlasts two stalls of the proxies. A renewal has about half the TTL for it and for two more.
  const election = await startElection({ ttl: 6000, socketTimeout: 1300, timeToStop: 600 });

  await cutOffLeader(election);
  await silenceLeader(election);
  await restartRedis(election);
  await terminateLeader(election);
  await killLeader(election);
  await finishElection(election);
});

test("a leader without a timer or socket of its own keeps its process alive until it is stopped", async () => {
  const child = startProcess(import.meta.dirname, [NODE, "idle-child.ts"]);

  // Four renewals take longer than one TTL.
  await child.prints(/(renewed.*){4}/s);
  child.kill("SIGTERM");

  expect(await child.succeeds()).toContain("left the election");
});
