import type { Timing } from "../../../support/leaders/candidate.ts";
import { type Election, startElection } from "../../../support/leaders/election.ts";

/** Starts three processes with a BullMQ worker each, and waits for the first job. A job takes `timeToStop`. */
export function startWorkers(timing: Timing): Promise<Election> {
  return startElection(timing, { file: `${import.meta.dirname}/worker.ts` });
}

/** Waits until this many further jobs have finished. Rejects if any two jobs have overlapped. */
export function finishJobs(election: Election, count: number): Promise<void> {
  const total = election.count("stopped") + count;
  return election.waitFor(`${total} jobs have finished`, () => election.count("stopped") >= total);
}
