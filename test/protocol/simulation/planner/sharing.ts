import { randomOf } from "../world/random.ts";
import type { ClientPlan, Plan, Task } from "./plan.ts";

/** The sets of limits that callers choose from. 1 is exclusive, and `null` is unlimited. */
const LIMITS = [[2], [3, 3, 1], [null, null, 1], [null, 1], [2, 3, 4], [null, 2, 1]] as const;

/** Modifies a plan so that callers use read-write locks and semaphores, and occasionally `steal`. */
export function planSharing(plan: Plan): Plan {
  const random = randomOf(plan.seed, "sharing");
  const limits = random.pick(LIMITS);
  const thieves = random.chance(0.3) ? 0.2 : 0;
  const clients = plan.clients.map((client): ClientPlan => {
    const its = randomOf(plan.seed, "sharing", client.id);
    const asked = (task: Task): Task => {
      if (!("wait" in task)) return task;
      const limit = its.pick(limits);
      const steal = its.chance(thieves);
      return steal ? { ...task, steal } : limit === 1 ? task : { ...task, limit };
    };
    return { ...client, programs: client.programs.map((tasks) => tasks.map(asked)) };
  });
  return { ...plan, sharing: true, clients };
}
