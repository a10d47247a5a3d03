// Simulates `singleFlight` with the unmodified library. The source data keeps changing, and callers either ask for a
// fresh result or reject a stale one, while the network, the clocks and the processes misbehave.
//
// No caller may get a result that is based on older data than it asked for or that was deleted before its call, and no
// finished call may still hold the lock. Nor may a caller get the failure of a run that began before its call.
// This simulation is part of `npm test -- --mode all`.
import { isLockError, type Lease } from "../../../../src/index.ts";
import { deleteResult, SingleFlightError, singleFlight } from "../../../../src/single-flight.ts";
import { type Random, randomOf } from "../world/random.ts";
import { type Client, HORIZON, type Tamper, World } from "./world.ts";

const ORIGIN_DOWN = new Error("the origin is down");

export interface FlightsOutcome {
  /** The invariants that were violated. */
  violations: string[];
  /** How often each event occurred. */
  tally: Map<string, number>;
}

/** The result of a computation, with the version of the data that it read at its start. */
interface Made {
  version: number;
  mine: boolean;
}

interface Workload {
  /** The longest run, and the longest pause between two calls, in milliseconds. */
  pace: number;
  /** Whether every call is `fresh` with a short `keep`, so that all of them share failures. */
  hasOnlyTriggers: boolean;
}

/** Runs one seed to completion. The same seed always gives the same history. */
export async function simulateFlights(seed: number, tamper: Tamper = (args) => args): Promise<FlightsOutcome> {
  const world = new World(seed, tamper);
  const { timeline } = world;
  const random = randomOf(seed, "programs");
  const pace = random.pick([10, 100, 500, 2000]);
  const hasOnlyTriggers = randomOf(seed, "triggers").chance(0.3);
  const open = new Set<string>();
  for (let id = 0; id < random.whole(2, 4); id++) {
    const client = world.client(id);
    for (let caller = 0; caller < random.whole(1, 4); caller++) {
      const name = `c${id}.${caller}`;
      open.add(name);
      const ended = program(world, client, randomOf(seed, name), { pace, hasOnlyTriggers }, name);
      ended.then(
        () => open.delete(name),
        (error) => world.fail(`${name} ended with ${error?.stack ?? error}`),
      );
    }
    if (!random.chance(0.2)) continue;
    timeline.after(random.between(0, 5 * pace), () => {
      client.clock.dead = true;
      world.count("fault: crash");
      for (const name of open) if (name.startsWith(`c${id}.`)) open.delete(name);
    });
  }
  try {
    await timeline.run(HORIZON);
  } catch (error) {
    world.fail(`${error}`);
  }
  for (const name of open) world.fail(`${name} waits forever`);
  const late = world.runs.filter(({ began }) => began > world.lastTrigger).length;
  // A second computation is allowed for callers that arrived between the first one's grant and its start.
  if (!world.faulty && (hasOnlyTriggers || !world.isOriginDown) && !world.tally.has("fault: crash") && late > 2)
    world.fail(`${late} runs after the last trigger`);
  return world;
}

/** Runs the first `count` seeds, and returns their violations and event counts. */
export async function simulateSeeds(
  count: number,
  simulate: (seed: number) => Promise<FlightsOutcome> = simulateFlights,
): Promise<{ failed: string[]; tally: Map<string, number> }> {
  const failed: string[] = [];
  const tally = new Map<string, number>();
  for (let seed = 1; seed <= count; seed++) {
    const { violations, tally: one } = await simulate(seed);
    for (const [what, times] of one) tally.set(what, (tally.get(what) ?? 0) + times);
    if (violations[0]) failed.push(`seed ${seed}: ${violations[0]}`);
  }
  return { failed, tally };
}

async function program(world: World, client: Client, random: Random, workload: Workload, who: string): Promise<void> {
  const { pace, hasOnlyTriggers } = workload;
  const keep = hasOnlyTriggers ? "10s" : "10m";
  const kinds = hasOnlyTriggers ? ["fresh"] : ["fresh", "fresh", "accept", "plain", "delete"];
  const { clock, locks } = client;
  const sleep = (ms: number) => new Promise<void>((resolve) => void clock.timer(ms, resolve));

  async function run(lease: Lease): Promise<Made> {
    const { version } = world;
    if (world.runs.some((other) => other.lease.held)) world.fail(`${who} computes at the same time as another caller`);
    world.runs.push({ lease, began: world.timeline.now });
    world.count("run");
    await sleep(random.between(0, pace));
    if (world.isOriginDown && random.chance(0.8)) {
      world.failedVersion = Math.max(world.failedVersion, version);
      throw ORIGIN_DOWN;
    }
    return { version, mine: true };
  }

  // A read-only caller calls often, so that it has a reply in flight whenever the data changes.
  const onlyReads = random.chance(0.3) && !hasOnlyTriggers;
  for (let calls = random.whole(1, onlyReads ? 20 : 5); calls > 0; calls--) {
    await sleep(random.between(0, onlyReads ? 20 : pace));
    const kind = onlyReads ? "plain" : random.pick(kinds);
    if (kind !== "plain") world.version++;
    const { version, dropped } = world;
    const options = { wait: "5m", owner: `${who} call ${calls}` } as const;
    world.lastTrigger = world.timeline.now;
    try {
      if (kind === "delete") {
        await deleteResult(locks, "x", options);
        world.dropped = Math.max(world.dropped, version);
        world.lastTrigger = world.timeline.now;
      }
      const accept = (kept: Made) => kind !== "accept" || kept.version >= version;
      const made = await singleFlight(locks, "x", { ...options, keep, fresh: kind === "fresh", accept }, run);
      const least = kind === "plain" ? dropped : version;
      if (made.version < least)
        world.fail(`${who}, ${kind}: got version ${made.version}, but ${least} already existed`);
      // A caller gets its own result even if its release is lost.
      if (kind === "fresh" && !world.faulty) world.dropped = Math.max(world.dropped, version);
      world.count(`${kind}: done`);
    } catch (error) {
      // Lost requests and late timers can cause a lost lease or a backend error, but nothing else.
      if (isLockError(error, "LOST") || isLockError(error, "BACKEND")) world.count(`${kind}: ${error.code}`);
      else if (error instanceof SingleFlightError && kind === "fresh") judgeSharedFailure(world, who, version);
      else if (error !== ORIGIN_DOWN) throw error;
    }
    world.judgeLock(options.owner, clock);
  }
}

function judgeSharedFailure(world: World, who: string, version: number): void {
  world.count("fresh: FAILED");
  if (world.failedVersion < version) world.fail(`${who}, fresh: got the failure of a run that began before its call`);
}
