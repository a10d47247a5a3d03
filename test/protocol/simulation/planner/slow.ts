import { randomOf } from "../world/random.ts";
import { type Mishap, type Plan, SLOW_FAULTS } from "./plan.ts";

const CONNECTIONS = [undefined, "single", "pool"] as const;

/** Adds periods in which servers are slower than a command timeout, and gives each client a kind of connection. */
export function planSlow(plan: Plan, longest: number): Plan {
  const random = randomOf(plan.seed, "slow");
  const clients = plan.clients.map((client) => ({ ...client, connection: random.pick(CONNECTIONS) }));

  const periods = Array.from({ length: random.whole(1, 3) }, (): Mishap[] => {
    const kind = random.pick(SLOW_FAULTS);
    const timeout = Math.min(random.pick(clients).commandTimeout, longest);
    // Most delays leave a lease some time, and the others outlast the second repeat.
    const by = Math.ceil(timeout * random.between(1, random.pick([1.5, 3, 10])));
    const at = Math.round(random.between(0, 3 * longest));
    const ms = Math.round(random.between(0.5, 3) * longest);

    const servers = [...plan.servers.keys()];
    const affected = random.chance(0.5) ? servers : [random.pick(servers)];
    return affected.map((whom) => ({ kind, at, whom, ms, by }));
  });

  const mishaps = [...plan.mishaps, ...periods.flat()].sort((one, other) => one.at - other.at);
  return { ...plan, clients, mishaps };
}
