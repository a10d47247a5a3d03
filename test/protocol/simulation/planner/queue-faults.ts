import type { Random } from "../world/random.ts";
import { randomOf } from "../world/random.ts";
import type { ClientPlan, Mishap, Plan, Task } from "./plan.ts";
import { QUEUE_FAULTS } from "./plan.ts";

/** The longest TTL in these runs, in milliseconds. It is longer than that of a subscriber's queue entry. */
const LONG = 10_000;

const OF_SERVERS: readonly string[] = ["forget-line", "full", "slot-moves"];

/** The largest backward jump of a server's clock, in milliseconds. */
const FAR = 15_000;

/** Modifies a plan so that subscriptions, queues and processes fail while callers wait. */
export function planTroubled(plan: Plan, longest: number): Plan {
  const random = randomOf(plan.seed, "troubled");
  const kinds = [random.pick(QUEUE_FAULTS), ...random.some(QUEUE_FAULTS).slice(0, 1)];
  const mishaps = kinds.flatMap((kind) =>
    Array.from({ length: random.whole(1, 2) }, () => planTrouble(random, plan, kind, longest)),
  );
  if (random.chance(0.4))
    mishaps.push({ ...planTrouble(random, plan, "pause", longest), ms: random.whole(1000, 6000) });
  const clients = plan.clients.map((client) => planPatient(client, plan.seed));
  // A clock may be set back by more than the TTL of any queue entry.
  const far = random.chance(0.5) ? FAR : 0;
  const jumps = plan.mishaps.map((each) => (each.kind === "server-jump" && far ? { ...each, by: -far } : each));
  return {
    ...plan,
    clients,
    mishaps: [...jumps, ...mishaps].sort((one, other) => one.at - other.at),
  };
}

function planTrouble(random: Random, { clients }: Plan, kind: Mishap["kind"], longest: number): Mishap {
  const at = random.whole(0, longest * 2 + 1000);
  const whom = OF_SERVERS.includes(kind) ? 0 : random.pick(clients).id;
  return { kind, at, whom, ms: random.pick([500, 5000, 20_000]), by: random.pick([1, 1, -1]) };
}

/** Gives some callers a long TTL, and makes some block the event loop for much of their TTL right after acquiring. */
function planPatient(client: ClientPlan, seed: number): ClientPlan {
  const random = randomOf(seed, "patient", client.id);
  const changed = (task: Task): Task => {
    if (!("wait" in task)) return task;
    const ttl = random.chance(0.4) ? LONG : task.ttl;
    const block = random.chance(0.15) && [{ do: "block", ms: Math.round(ttl * random.pick([0.3, 0.6, 0.9])) } as const];
    return { ...task, ttl, maxHold: Math.max(task.maxHold, 2 * ttl), uses: [...(block || []), ...task.uses] };
  };
  return { ...client, programs: client.programs.map((tasks) => tasks.map(changed)) };
}
