// Simulates `runScheduled` with the unmodified library, while the network, the clocks and the processes misbehave.
//
// No two jobs overlap, no run starts twice unless it is repeatable and has not finished, and no run is skipped by all
// of its calls without an error. No call succeeds for a run whose failure is on record, and none rejects for another run.
import { runScheduled } from "../../../../src/cron.ts";
import { isLockError, type Lease } from "../../../../src/index.ts";
import { decodeHistory } from "../../../../src/protocol/history.ts";
import { readStoredResult } from "../../../../src/protocol/stored-result.ts";
import { type Random, randomOf } from "../world/random.ts";
import type { FlightsOutcome } from "./simulate.ts";
import { type Client, EPOCH, HORIZON, type Tamper, World } from "./world.ts";

const JOB_FAILED = new Error("the job failed");

/** Every process's clock is past this time, so no call is refused for being early. */
const FIRST_RUN = EPOCH - 3_600_000;

/** What has happened to one scheduled time. */
interface Run {
  readonly at: Date;
  starts: number;
  /** Whether a call has resolved to true, without having reported that its finish may not be stored. */
  isFinished: boolean;
  /** Whether its job has thrown, or has returned after its signal aborted. */
  hasFailed: boolean;
  /** Whether its call has rejected with the job's error although nothing kept the release from recording that. */
  mustBeOnRecord: boolean;
  /** How many of its calls have resolved to false. */
  skips: number;
}

export async function simulateScheduledRuns(seed: number, tamper: Tamper = (args) => args): Promise<FlightsOutcome> {
  const world = new World(seed, tamper);
  const random = randomOf(seed, "schedule");
  const repeatable = random.chance(0.5);
  const pace = random.pick([1, 100, 2000]);
  const clients = Array.from({ length: random.whole(2, 4) }, (_, id) => world.client(id));
  const runs = Array.from({ length: random.whole(1, 5) }, (_, index): Run => {
    const at = new Date(FIRST_RUN + index * 1000);
    return { at, starts: 0, isFinished: false, hasFailed: false, mustBeOnRecord: false, skips: 0 };
  });
  const open = new Set<{ client: Client }>();

  for (const [index, run] of runs.entries()) {
    for (const client of clients) {
      const call = { world, client, run, repeatable, pace, random };
      open.add(call);
      const start = () => callScheduled(call).then(() => open.delete(call));
      client.clock.timer(index * pace + random.between(0, 3 * pace), () => void start());
    }
  }
  for (const { clock } of clients.filter(() => random.chance(0.2))) {
    world.timeline.after(random.between(0, 5 * pace + 200), () => {
      clock.dead = true;
      world.count("fault: crash");
    });
  }

  await world.timeline.run(HORIZON).catch((error) => world.fail(`${error}`));
  if ([...open].some(({ client }) => !client.clock.dead)) world.fail("a call waits forever");
  for (const { at, starts, skips } of runs) {
    if (skips === clients.length) world.fail(`every call skipped ${at.toISOString()}`);
    if (repeatable && skips > 0 && starts === 0)
      world.fail(`${at.toISOString()} counts as finished, but never started`);
  }
  return world;
}

interface Call {
  world: World;
  client: Client;
  run: Run;
  repeatable: boolean;
  pace: number;
  random: Random;
}

async function callScheduled({ world, client, run, repeatable, pace, random }: Call): Promise<void> {
  const owner = `call ${random.whole(0, 1e9)}`;
  let wasHeldAtEnd = false;

  async function job(lease: Lease): Promise<void> {
    if (world.runs.some((other) => other.lease.held)) world.fail("two jobs overlap");
    if (run.starts > 0 && !repeatable) world.fail(`${run.at.toISOString()} has started twice`);
    if (run.isFinished) world.fail(`${run.at.toISOString()} has started after its finish`);

    world.runs.push({ lease, began: world.timeline.now });
    world.count(run.starts++ > 0 ? "repeat" : "start");
    await new Promise<void>((resolve) => void client.clock.timer(random.between(0, pace), resolve));
    const throws = random.chance(0.2);
    run.hasFailed = throws || lease.signal.aborted;
    wasHeldAtEnd = lease.held;
    if (throws) throw JOB_FAILED;
  }

  const wasOnRecord = isFailureOnRecord(world, run);
  try {
    const hasRun = await runScheduled(client.locks, "x", { at: run.at, repeatable, wait: "2m", owner }, job);
    // Another run's start replaces the failure, so it must have been on record throughout the call.
    if (!hasRun && wasOnRecord && isFailureOnRecord(world, run)) world.fail("a call succeeded for a failed run");
    // With faults, a release may still be on its way, or never arrive.
    if (hasRun) run.isFinished ||= !world.faulty;
    else run.skips++;
    world.count(hasRun ? "ran" : "skipped");
  } catch (error) {
    if (error === JOB_FAILED) run.mustBeOnRecord = wasHeldAtEnd && !world.faulty;
    // Late timers alone can lose a lease, whereas only faults can use up the wait.
    if (isLockError(error, "LOST")) world.count("LOST");
    else if (world.faulty && isLockError(error, "TIMEOUT")) world.count("TIMEOUT");
    else if (world.faulty && isLockError(error, "BACKEND")) world.count("BACKEND");
    else if (!repeatable && run.hasFailed && isLockError(error, "OPTIONS")) world.count("refused");
    else if (error !== JOB_FAILED) world.fail(`a call ended with ${error}`);
  }
  world.judgeLock(owner, client.clock);
}

/** Whether every server has this run as its last start, and has its failure or should have it. */
function isFailureOnRecord(world: World, { at, mustBeOnRecord }: Run): boolean {
  return world.readResults().every((value) => {
    const { runs = [], failedAt } = decodeHistory(readStoredResult(value)?.text ?? "") ?? {};
    const [lastStart] = runs.toSorted((a, b) => b.fence - a.fence);
    if (lastStart?.scheduledAt !== at.getTime() || lastStart.finishedAt) return false;
    return mustBeOnRecord || failedAt !== undefined;
  });
}
