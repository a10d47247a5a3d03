// What each client does: several loops of calls, each on its own lock names.
import { setTimeout as sleep } from "node:timers/promises";
import type { Bank } from "./bank.ts";
import type { Caller } from "./caller.ts";
import { PRIVATE } from "./checker/results.ts";
import type { Choices } from "./choices.ts";
import { runCronJob } from "./cron.ts";
import { runLeaders } from "./leaders.ts";
import { forceQuietLock } from "./quiet-lock.ts";

/** The locks that all clients compete for. A quorum only has exclusive locks of one name, without a queue. */
export function contendedNames(isQuorum: boolean): string[] {
  const everywhere = ["a", "b", "long", "forced", "flight", "max-outage"];
  return isQuorum ? everywhere : [...everywhere, "pool", "read-write", "fair", "stolen"];
}

export const privateName = (): string => PRIVATE + crypto.randomUUID();

interface Loop {
  /** The mean pause between two calls, in milliseconds. */
  pause: number;
  step(): Promise<void>;
}

export interface WorkloadOptions {
  ttl: number;
  commandTimeout: number;
  isQuorum: boolean;
  /** How many times longer the pauses are. */
  slowdown: number;
  /** Only on a backend with guarded transactions. */
  bank: Bank | undefined;
}

/** In milliseconds. */
const CRON_INTERVAL = 1000;

/** The wait outlasts most faults, so only `maxOutage` ends it in time. */
const FAIL_FAST = { wait: 60_000, maxOutage: 3000 };

const CONCURRENT_TRANSFERS = 2;

function loopsOf(caller: Caller, choices: Choices, { ttl, isQuorum, bank }: WorkloadOptions): Loop[] {
  const { between, pick, chance } = choices;
  const briefly = () => between(10, 400);
  const nameSets = isQuorum ? [["a"], ["b"]] : [["a"], ["b"], ["b", "a"]];

  // Every client holds a lock nearly all the time, so every fault meets a renewal.
  let ownName = PRIVATE;
  function holdOwnLock(): Promise<void> {
    ownName = privateName();
    return caller.hold([ownName], between(ttl, 2 * ttl));
  }

  const everywhere: Loop[] = [
    { pause: 50, step: holdOwnLock },
    { pause: 1000, step: () => caller.query(ownName) },
    { pause: 400, step: () => caller.hold(pick(nameSets), briefly()) },
    { pause: 1000, step: () => caller.hold(["long"], between(0.4 * ttl, 1.2 * ttl)) },
    { pause: 1000, step: () => caller.hold([privateName()], 0) },
    { pause: 1000, step: () => caller.hold(["forced"], between(500, 0.8 * ttl)) },
    { pause: 8000, step: () => caller.forceOut("forced", pick(["owner", "fence"] as const)) },
    { pause: 4000, step: () => forceQuietLock(caller, choices) },
    { pause: 1000, step: () => caller.compute("flight", between(50, 1500), { fresh: chance(1 / 3) }) },
    { pause: 1000, step: () => caller.hold(["max-outage"], between(200, 1500), FAIL_FAST) },
    { pause: 2000, step: () => caller.hold([privateName()], 0, FAIL_FAST) },
    { pause: 500, step: () => caller.query(pick(contendedNames(isQuorum))) },
  ];
  if (isQuorum) return everywhere;

  return [
    ...everywhere,
    ...(bank ? Array(CONCURRENT_TRANSFERS).fill({ pause: 50, step: () => bank.transfer() }) : []),
    { pause: 500, step: () => caller.hold(["pool"], between(200, 0.6 * ttl), { limit: 2 }) },
    // The holders of a semaphore share their fencing token.
    { pause: 8000, step: () => caller.forceOut("pool", "owner") },
    { pause: 1000, step: () => caller.hold(["read-write"], between(100, 0.4 * ttl), { mode: "shared" }) },
    { pause: 2000, step: () => caller.hold(["read-write"], briefly()) },
    { pause: 1000, step: () => caller.hold(["fair"], briefly(), { fair: true }) },
    { pause: 1000, step: () => caller.hold(["stolen"], between(500, 0.6 * ttl)) },
    { pause: 12_000, step: () => caller.hold(["stolen"], between(500, 0.4 * ttl), { steal: true }) },
  ];
}

/** Runs until the process is killed. */
export async function runWorkload(caller: Caller, choices: Choices, options: WorkloadOptions): Promise<void> {
  async function repeat({ pause, step }: Loop): Promise<void> {
    for (;;) {
      await sleep(choices.between(0, 2 * pause * options.slowdown));
      await step();
    }
  }

  const schedule = { interval: CRON_INTERVAL * options.slowdown, commandTimeout: options.commandTimeout };
  await Promise.all([
    ...loopsOf(caller, choices, options).map(repeat),
    runCronJob(caller, choices, schedule),
    runLeaders(caller, choices, options.ttl),
  ]);
}
