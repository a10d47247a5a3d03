// Simulates `schedule` with the unmodified library, while instances are replaced or crash and the network misbehaves.
//
// No two jobs overlap, no run starts after a later one, and none starts twice unless it is repeatable. A due time is only
// skipped if a fault, a crash or a slow run explains it, and every schedule stops when its locks close.
import { type ScheduledLease, schedule } from "../../../../src/cron.ts";
import { isLockError } from "../../../../src/index.ts";
import { randomOf } from "../world/random.ts";
import type { FlightsOutcome } from "./simulate.ts";
import { type Client, EPOCH, HORIZON, type Tamper, World } from "./world.ts";

const JOB_FAILED = new Error("the job failed");
const CRON = "*/20 * * * * *";
/** It has room for the pause before a repeat. */
const PERIOD = 20_000;
const PERIODS = 6;
const MAX_SKEW = 500;

export async function simulateSchedules(seed: number, tamper: Tamper = (args) => args): Promise<FlightsOutcome> {
  const world = new World(seed, tamper);
  const random = randomOf(seed, "schedules");
  const repeatable = random.chance(0.5);
  const longestJob = random.pick([50, 500, 2 * PERIOD]);
  const hasCrashes = random.chance(0.3);
  /** The number of each period whose job has started, in the order of the starts. */
  const starts: number[] = [];
  const running = new Set<Client>();
  let instances = 0;

  async function runJob({ clock }: Client, lease: ScheduledLease): Promise<void> {
    const period = (lease.at.getTime() - EPOCH) / PERIOD;
    const isRepeat = starts.includes(period);
    if (world.runs.some((other) => other.lease.held)) world.fail("two jobs overlap");
    if (isRepeat && !repeatable) world.fail(`run ${period} has started twice`);
    if (period < Math.max(...starts)) world.fail(`run ${period} has started after a later one`);

    starts.push(period);
    world.runs.push({ lease, began: world.timeline.now });
    world.count(isRepeat ? "repeat" : "start");
    await new Promise<void>((resolve) => void clock.timer(random.between(0, longestJob), resolve));
    if (random.chance(0.2)) throw JOB_FAILED;
  }

  function onError(error: unknown): void {
    if (isLockError(error) && error.code !== "OPTIONS") world.count(error.code);
    else if (error !== JOB_FAILED) world.fail(`a schedule reported ${error}`);
  }

  function startInstance(): Client {
    const client = world.client(instances++, MAX_SKEW);
    running.add(client);
    schedule(client.locks, "x", { cron: CRON, repeatable, onError }, (lease) => runJob(client, lease)).then(
      () => running.delete(client),
      (error) => world.fail(`a schedule rejected with ${error}`),
    );
    return client;
  }

  function stopInstance({ clock, locks }: Client): void {
    clock.dead = hasCrashes && random.chance(0.5);
    world.count(clock.dead ? "fault: crash" : "deploy");
    if (!clock.dead) void locks.close({ grace: "3s" });
  }

  // Each instance is replaced once, close to a due time, where a stop is most dangerous.
  for (let slot = random.whole(2, 3); slot > 0; slot--) {
    const old = startInstance();
    world.timeline.after(random.whole(2, PERIODS - 1) * PERIOD + random.between(-MAX_SKEW, MAX_SKEW), () => {
      stopInstance(old);
      const { locks } = startInstance();
      world.timeline.after((PERIODS + 0.9) * PERIOD - world.timeline.now, () => void locks.close({ grace: "3s" }));
    });
  }

  await world.timeline.run(HORIZON).catch((error) => world.fail(`${error}`));
  if ([...running].some(({ clock }) => !clock.dead)) world.fail("a schedule does not stop");

  const mayMissRuns = world.faulty || hasCrashes || longestJob > PERIOD;
  for (let period = 1; period <= PERIODS && !mayMissRuns; period++) {
    if (!starts.includes(period)) world.fail(`run ${period} was skipped`);
  }
  return world;
}
