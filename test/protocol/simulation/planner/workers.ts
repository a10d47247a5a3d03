import { type Random, randomOf } from "../world/random.ts";
import type { ClientPlan, Plan, Task } from "./plan.ts";

/** These waits are spread, and none of their delays exceeds `LONGEST_SPREAD_DELAY`. */
const WAITS = [12_000, 25_000];
const LONGEST_SPREAD_DELAY = 10_000;

/** Modifies a plan so that most clients are Workers that poll with the default `retry`, and wait long enough to spread. */
export function planWorkers(plan: Plan): Plan {
  const random = randomOf(plan.seed, "workers");
  const clients = plan.clients.map((client): ClientPlan => {
    const programs = client.programs.map((tasks) => tasks.map((task) => planTask(task, random)));
    if (random.chance(0.25)) return { ...client, programs };

    const retry = { min: 100, max: LONGEST_SPREAD_DELAY };
    return { ...client, programs, spreads: true, hasDefaultRetry: true, retry, listens: false, shares: false };
  });
  return { ...plan, clients };
}

function planTask(task: Task, random: Random): Task {
  if (!("wait" in task)) return task;

  const waiting = task.wait === 0 ? task : { ...task, wait: random.pick(WAITS) };
  // A short lease would need too many renewals.
  if (task.ttl < 500 || random.chance(0.6)) return waiting;
  return { ...waiting, renew: true, maxHold: 60_000, uses: [{ do: "sleep", ms: random.whole(2000, 15_000) }] };
}
