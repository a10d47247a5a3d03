import { randomOf } from "../world/random.ts";
import type { ClientPlan, Plan, Task } from "./plan.ts";

/** The sets of limits that callers choose from. 1 is exclusive, and `null` is unlimited. */
const LIMITS = [[2], [3, 3, 1], [null, null, 1], [null, 1], [2, 3, 4], [null, 2, 1]] as const;

const SEEDS_WITH_WEIGHTS = { first: 7_000_000, last: 7_999_999 };

/** The limits in those seeds, where 1 is a permit too. */
const WEIGHTED_LIMITS = [[3], [5], [1, 5], [2, 3, 4], [null, 4]] as const;

/** Modifies a plan so that callers use read-write locks and semaphores, and occasionally `steal`. */
export function planSharing(plan: Plan): Plan {
  const random = randomOf(plan.seed, "sharing");
  const hasWeights = plan.seed >= SEEDS_WITH_WEIGHTS.first && plan.seed <= SEEDS_WITH_WEIGHTS.last;
  const limits = random.pick<readonly (number | null)[]>(hasWeights ? WEIGHTED_LIMITS : LIMITS);
  const thieves = random.chance(0.3) ? 0.2 : 0;
  const clients = plan.clients.map((client): ClientPlan => {
    const its = randomOf(plan.seed, "sharing", client.id);
    const asked = (task: Task): Task => {
      if (!("wait" in task)) return task;
      const limit = its.pick(limits);
      const steal = its.chance(thieves);
      if (steal) return { ...task, steal };
      if (hasWeights && limit) return { ...task, limit, weight: its.pick([1, 1, Math.ceil(limit / 2), limit]) };
      return limit === 1 ? task : { ...task, limit };
    };
    return { ...client, programs: client.programs.map((tasks) => tasks.map(asked)) };
  });
  return { ...plan, sharing: true, clients };
}
