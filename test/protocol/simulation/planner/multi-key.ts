import { randomOf } from "../world/random.ts";
import type { Plan, Take, Task } from "./plan.ts";

const NAMES = ["a", "b", "c"];

/** Modifies a plan so that some callers acquire multi-key locks, while others acquire one of the same names. */
export function planSeveral(plan: Plan): Plan {
  const random = randomOf(plan.seed, "several");
  const names = NAMES.slice(0, random.whole(2, 3));
  const share = random.pick([0.3, 0.7, 1]);
  const changed = (task: Task): Task => {
    if (task.do === "force") return { ...task, name: random.pick(names) };
    if (!("wait" in task)) return task;
    const name = random.pick(names);
    if (!random.chance(share)) return { ...task, name };
    const and = random.some(names.filter((each) => each !== name));
    return { ...allowSeveralNames(task), name, ...(and.length && { and: random.chance(0.5) ? and : and.reverse() }) };
  };
  const clients = plan.clients.map((client) => ({
    ...client,
    programs: client.programs.map((tasks) => tasks.map(changed)),
  }));
  return { ...plan, names: [...new Set([...names, ...plan.names])], clients };
}

export function allowSeveralNames(task: Take): Take {
  // The checks only follow a handover of one token.
  const uses = task.uses.filter((use) => use.do !== "handOver");
  // Limit the wait, because with a short TTL and slow replies a caller may never hold all the locks together.
  return { ...task, uses, wait: task.wait ?? 30_000 };
}
