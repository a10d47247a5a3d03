import type { Random } from "../world/random.ts";
import { randomOf } from "../world/random.ts";
import type { ClientPlan, Plan, Take, Task } from "./plan.ts";

/** Modifies a plan to resemble typical usage, where callers leave `fair` unset and use pub/sub. */
export function planUsual(plan: Plan): Plan {
  const random = randomOf(plan.seed, "usual");
  const silent = random.pick([0, 0.5, 1, 1]);
  const clients = plan.clients.map((client): ClientPlan => {
    if (plan.contended) return { ...client, programs: spoken(client, (task) => (random.chance(silent) ? {} : task)) };
    const listens = random.chance(0.5);
    const shares = listens && !client.clock.frozen && random.chance(0.7);
    const fair = () => (random.chance(silent) ? {} : { fair: random.chance(0.5) });
    return { ...client, listens, shares, programs: spoken(client, fair) };
  });
  if (plan.contended || !random.chance(0.04)) return { ...plan, clients };
  const own = Array.from({ length: 70 }, (_, at) => `own${at}`);
  const hoarding = clients.map((client, at) => (at ? client : planHoard(client, own, random)));
  return { ...plan, names: [...plan.names, ...own], clients: hoarding };
}

/** Sets or removes the `fair` option of each call, as `about` decides. */
function spoken({ programs }: ClientPlan, about: (task: Take) => { fair?: boolean }): Task[][] {
  return programs.map((tasks) =>
    tasks.map((task) => {
      if (!("wait" in task)) return task;
      const { fair: _, ...others } = task;
      const { fair } = about(task);
      return fair === undefined ? others : { ...others, fair };
    }),
  );
}

/** Makes the client also hold more than 64 locks concurrently, twice in a row. */
function planHoard(client: ClientPlan, names: readonly string[], random: Random): ClientPlan {
  const hold = random.pick([100, 3000]);
  const take = (name: string): Take => ({
    do: "acquire",
    after: 0,
    name,
    ttl: 2000,
    wait: 2000,
    minHold: 0,
    maxHold: 10_000,
    fence: random.chance(0.5),
    renew: random.chance(0.5),
    maxAttempts: null,
    abortAfter: null,
    uses: [{ do: "sleep", ms: hold }],
    end: "release",
  });
  const hoard = names.map((name) => [take(name), take(name)]);
  return { ...client, commandTimeout: 2000, programs: [...client.programs, ...hoard] };
}
