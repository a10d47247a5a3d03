// Processes increment counters under locks while replication stalls and the primary is killed, over and over.
//
// Each contender has two locks. One is acquired just before the stall, and the other one is requested during it. The
// first holder of each is slow: it reads before the failover and writes after it. A lock that the new primary does not
// know therefore always gets a second holder.
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../until.ts";
import { Counter } from "./counter.ts";
import { type Deployment, startDeployment } from "./deployment.ts";
import { type Setup, TTL } from "./worker.ts";

export interface Experiment {
  /** The contenders that do not wait for replicas. The primary is killed once each has acquired during the stall. */
  unprotected: string[];
  /** The contenders that wait for all replicas. */
  confirming: string[];
  replicas: number;
  failovers: number;
  processes: number;
  /** The script of the child processes, which must know every contender. */
  script?: URL;
  progress?(share: number): void;
}

export interface Outcome {
  holds: number;
  overlaps: number;
  lostUpdates: number;
  /** For each failover, the milliseconds from the kill to the next acquisition. */
  recoveries: number[];
}

/** How often each process acquires each lock in a round. A round ends only when all of them have done so. */
export const CYCLES = 10;

/** In milliseconds, alternating, so that the primary dies both during a WAIT and after one has timed out. */
const STALLS = [200, 800];

/** How long the holder of a replicated lock stays once all clients have found the new primary, in milliseconds. */
const LINGER = 200;

interface Entrant {
  name: string;
  before: Counter;
  during: Counter;
  recoveries: number[];
}

export async function runExperiment(experiment: Experiment): Promise<Record<string, Outcome>> {
  const { unprotected, confirming, replicas, failovers, script = new URL("child.ts", import.meta.url) } = experiment;
  const names = [...unprotected, ...confirming];
  const deployment = await startDeployment(replicas);
  const locks = Object.fromEntries(names.map((name) => [name, [`${name}, before`, `${name}, during`]]));
  const setup: Setup = { sentinelPort: deployment.sentinelPort, replicas, locks };
  const workers = Array.from({ length: experiment.processes }, () =>
    fork(script, [JSON.stringify(setup)], { execArgv: [] }).setMaxListeners(0),
  );
  const exits = workers.map((worker) => once(worker, "exit"));
  try {
    const entrants = names.map((name): Entrant => {
      const [before, during] = (locks[name] as string[]).map((lock) => new Counter(lock, workers));
      return { name, before: before as Counter, during: during as Counter, recoveries: [] };
    });
    const all = entrants.flatMap(({ before, during }) => [before, during]);
    await untilAll(workers, all, "isIdle");
    await deployment.untilInSync();
    for (let round = 0; round < failovers; round++) {
      experiment.progress?.(round / failovers);
      await playRound(deployment, workers, entrants, unprotected, STALLS[round % STALLS.length] as number);
    }
    const expired = all.find(({ longestHold }) => longestHold >= TTL);
    if (expired) throw new Error(`a hold of "${expired.lock}" outlasted the TTL, so the results mean nothing`);
    return Object.fromEntries(entrants.map((entrant) => [entrant.name, outcomeOf(entrant)]));
  } finally {
    for (const worker of workers) worker.kill("SIGKILL");
    await Promise.all([...exits, deployment.stop()]);
  }
}

async function playRound(
  deployment: Deployment,
  workers: ChildProcess[],
  entrants: Entrant[],
  unprotected: string[],
  stall: number,
): Promise<void> {
  const before = entrants.map((entrant) => entrant.before);
  const during = entrants.map((entrant) => entrant.during);
  const exposed = entrants.filter(({ name }) => unprotected.includes(name)).map((entrant) => entrant.during);

  for (const counter of before) counter.start(CYCLES);
  await untilAll(workers, before, "hasSlowHolder");
  await deployment.untilInSync();

  deployment.stall();
  for (const counter of during) counter.start(CYCLES);
  await Promise.all([untilAll(workers, exposed, "hasSlowHolder"), sleep(stall)]);
  for (const counter of during) counter.stopDelaying();

  const killed = performance.now();
  await deployment.failOver();
  await Promise.all([deployment.untilInSync(), untilAll(workers, during, "isIdle")]);
  await sleep(LINGER);
  for (const counter of before) counter.resume();
  await untilAll(workers, before, "isIdle");
  for (const { during, recoveries } of entrants)
    recoveries.push((during.starts.find((start) => start > killed) as number) - killed);
}

async function untilAll(workers: ChildProcess[], counters: Counter[], state: "isIdle" | "hasSlowHolder") {
  const missing = () => counters.filter((counter) => !counter[state]).map(({ lock }) => `"${lock}"`);
  async function isReached(): Promise<boolean> {
    if (workers.some(({ connected }) => !connected)) throw new Error("a worker crashed");
    return !missing().length;
  }
  await until(isReached, "no progress").catch((cause) => {
    throw new Error(`${cause.message} while waiting for ${state} of ${missing().join(", ")}`, { cause });
  });
}

function outcomeOf({ before, during, recoveries }: Entrant): Outcome {
  const holds = before.holds + during.holds;
  const overlaps = before.overlaps + during.overlaps;
  return { holds, overlaps, lostUpdates: holds - before.value - during.value, recoveries };
}
