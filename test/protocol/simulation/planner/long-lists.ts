import { type Random, randomOf } from "../world/random.ts";
import { allowSeveralNames } from "./multi-key.ts";
import type { ClientPlan, Plan, Task } from "./plan.ts";

/** Each client has this many names to itself. */
const OWN_NAMES = 17;

/** A client's own names are sorted in between these, so that a busy name can be anywhere in a list. */
const COMMON_NAMES = ["c", "d", "f", "h", "k", "n", "p"];

const ownNamesOf = ({ id }: ClientPlan): string[] =>
  Array.from({ length: OWN_NAMES }, (_, index) => `${(10 + index).toString(36)}${id}`);

/** Modifies a plan so that some callers acquire long lists of names, which overlap with each other and with single locks. */
export function planLongLists(plan: Plan): Plan {
  const random = randomOf(plan.seed, "long lists");
  const clients = plan.clients.map((client) => ({
    ...client,
    programs: client.programs.map((tasks) => tasks.map((task) => planTask(task, client, random))),
  }));

  // The planned faults only concern a client's first messages, which a single long list would use up.
  const stride = random.pick([1, 3, 7]);
  const messages = plan.messages.map((fault) => ({ ...fault, message: fault.message * stride }));

  const names = [...plan.names, ...COMMON_NAMES, ...clients.flatMap(ownNamesOf)];
  return { ...plan, names, clients, messages };
}

function planTask(task: Task, client: ClientPlan, random: Random): Task {
  if (task.do === "force") return { ...task, name: random.pick(COMMON_NAMES) };
  if (!("wait" in task)) return task;

  const name = random.pick(COMMON_NAMES);
  if (random.chance(0.5)) return { ...task, name };

  const others = random.some(COMMON_NAMES.filter((each) => each !== name));
  return { ...allowSeveralNames(task), name, and: [...others, ...ownNamesOf(client)] };
}
