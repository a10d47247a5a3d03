import { DEFAULT_RETRY } from "../../../../src/core/backoff.ts";
import { type Random, randomOf } from "../world/random.ts";
import type { ClientPlan, Plan, Take } from "./plan.ts";

/** How long a loop runs if it never has to wait, in milliseconds. */
const LOOP_DURATION = 6000;

/** Modifies a plan so that its first client, and some of the others, poll and keep acquiring one name in a loop. */
export function planLoops(plan: Plan): Plan {
  const random = randomOf(plan.seed, "loops");
  const clients = plan.clients.map((client): ClientPlan => {
    const loops = client.id === 0 || random.chance(0.25) ? random.whole(1, 3) : 0;
    const programs = [
      ...client.programs,
      ...Array.from({ length: loops }, () => planLoop(plan, random)),
      [{ ...planTake(plan, random, 20), after: random.whole(1000, LOOP_DURATION) }],
    ];
    if (loops === 0 && random.chance(0.3)) return { ...client, programs };

    const { min, max } = DEFAULT_RETRY;
    const commandTimeout = Math.max(client.commandTimeout, 5 * plan.trip);
    const polling = { hasDefaultRetry: true, retry: { min, max }, listens: false, shares: false };
    return { ...client, ...polling, commandTimeout, programs };
  });
  return { ...plan, clients };
}

function planLoop(plan: Plan, random: Random): Take[] {
  const hold = random.pick([300, 600, 1500]);
  const take = planTake(plan, random, hold);
  const [, ...and] = plan.names;
  const list = and.length === 1 && !plan.sharing && random.chance(0.5) && { and };
  return Array.from({ length: LOOP_DURATION / hold }, () => ({ ...take, ...list }));
}

/** A caller with one of the two longer waits can be patient. */
function planTake({ names: [name = ""] }: Plan, random: Random, hold: number): Take {
  return {
    do: random.pick(["acquire", "request"]),
    after: 0,
    name,
    ttl: 2000,
    wait: random.pick([10_000, 16_000, null]),
    minHold: 0,
    maxHold: 60_000,
    fence: random.chance(0.75),
    renew: true,
    maxAttempts: null,
    abortAfter: null,
    uses: [{ do: "sleep", ms: hold }],
    end: "release",
  };
}
