import type { Random } from "../world/random.ts";
import { randomOf } from "../world/random.ts";
import type { ClientPlan, Mishap, Plan, Take, Task, WakeFault } from "./plan.ts";
import { WAKE_FAULTS } from "./plan.ts";

/** Modifies a plan so that callers contend for one lock for longer. */
export function planContended(plan: Plan, longest: number): Plan {
  const random = randomOf(plan.seed, "contended");
  const contended = random.pick(["fair", "fair", "mixed", "crowd"] as const);
  const calm = random.chance(0.4);
  const clients = plan.clients.map((client) =>
    contended === "crowd" ? planCrowd(client, plan) : planWaiting(client, plan, contended),
  );
  const mishaps = calm
    ? plan.mishaps.filter(({ kind }) => !["pause", "cut", "restart", "suspend"].includes(kind))
    : plan.mishaps;
  return {
    ...plan,
    contended,
    clients,
    messages: calm ? [] : plan.messages,
    mishaps: [...mishaps, ...planMishaps(random, clients, longest)].sort((one, other) => one.at - other.at),
    wakes: planWakes(random, clients, longest),
  };
}

const waits = (random: Random) => random.pick([300, 5000, 20_000, null, null]);

/** Makes the client's callers queue, usually with enough time to get their turn. */
function planWaiting(client: ClientPlan, { seed, trip }: Plan, contended: "fair" | "mixed"): ClientPlan {
  const random = randomOf(seed, "waiting", client.id);
  const shares = random.chance(0.5) && !client.clock.frozen && contended === "fair";
  const turned = (task: Task): Task => {
    const fair = contended === "fair" || random.chance(0.6);
    if (task.do === "force") return { ...task, fair };
    if (!("wait" in task)) return task;
    const how = random.chance(0.7) ? random.pick(["acquire", "request"] as const) : task.do;
    const uses = random.chance(0.5) ? task.uses.slice(0, 2) : task.uses;
    return { ...task, do: how, fair, wait: waits(random), uses };
  };
  const programs = client.programs.map((tasks) => tasks.map(turned));
  // Add more callers to the process by copying existing task sequences.
  const more = random.whole(0, 2);
  for (let left = more; left > 0; left--) programs.push(random.pick(programs).map(turned));
  return {
    ...client,
    listens: random.chance(0.6),
    shares,
    commandTimeout: random.chance(0.9) ? Math.max(client.commandTimeout, 5 * trip) : client.commandTimeout,
    programs,
  };
}

/**
 * The first process has many callers that acquire the lock repeatedly. Each other process has one occasional caller.
 */
function planCrowd(client: ClientPlan, { seed, names: [name = ""], trip }: Plan): ClientPlan {
  const random = randomOf(seed, "crowd", client.id);
  const hold = random.pick([5, 50, 300]);
  const takes = (count: number, after: number): Take[] =>
    Array.from({ length: count }, () => ({
      do: random.pick(["acquire", "request"]),
      after: Math.round(random.between(0, after)),
      name,
      ttl: random.pick([10_000, 10_000, 500]),
      wait: random.pick([20_000, null, null]),
      minHold: 0,
      maxHold: 60_000,
      fence: random.chance(0.75),
      fair: true,
      renew: random.chance(0.6),
      maxAttempts: null,
      abortAfter: null,
      uses: [{ do: "sleep", ms: Math.round(random.between(0, 2 * hold)) }],
      end: "release",
    }));
  const many = client.id === 0;
  return {
    ...client,
    listens: random.chance(0.6),
    shares: random.chance(0.5) && !client.clock.frozen,
    commandTimeout: Math.max(client.commandTimeout, 5 * trip),
    programs: Array.from({ length: many ? random.whole(3, 8) : 1 }, () =>
      many ? takes(random.whole(4, 10), 10) : takes(random.whole(1, 4), 1000),
    ),
  };
}

function planMishaps(random: Random, clients: readonly ClientPlan[], longest: number): Mishap[] {
  const mishaps: Mishap[] = [];
  const add = (kind: Mishap["kind"], ms: number) => {
    const at = Math.round(random.between(0, longest * 2 + 1000));
    mishaps.push({ kind, at, whom: random.pick(clients).id, ms: Math.round(ms), by: 0 });
  };
  if (random.chance(0.3)) add("crash", 0);
  for (let left = random.chance(0.4) ? random.whole(1, 3) : 0; left > 0; left--) add("deaf", random.between(10, 5000));
  return mishaps;
}

function planWakes(random: Random, clients: readonly ClientPlan[], longest: number): WakeFault[] {
  const share = random.pick([0, 0.1, 0.3, 0.8]);
  const kinds = random.some(WAKE_FAULTS);
  const faults: WakeFault[] = [];
  if (!kinds.length) return faults;
  for (const { id, listens } of clients) {
    for (let message = 0; listens && message < 30; message++) {
      if (!random.chance(share)) continue;
      const ms = random.pick([random.between(0, 50), random.between(0, longest), random.between(500, 4000)]);
      faults.push({ kind: random.pick(kinds), client: id, message, ms: Math.round(ms) });
    }
  }
  return faults;
}
