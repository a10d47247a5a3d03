import { randomOf } from "../world/random.ts";
import type { Plan } from "./plan.ts";

/** A pipeline that is lost or cut off, whose response is lost, that arrives after its cleanup, or that Redis refuses. */
const FAULTS = ["drop-request", "reset-before", "drop-reply", "reset-after", "held-back", "out-of-memory"] as const;

/** How many of a client's first requests can get one of those faults. */
const REQUESTS = 30;

/** Lets most clients pipeline, and adds faults that affect a whole pipeline or only its later commands. */
export function addPipelines(plan: Plan, longest: number): void {
  const random = randomOf(plan.seed, "pipelines");
  const share = random.pick([0, 0.05, 0.2]);

  for (const client of plan.clients) {
    client.pipelines = random.chance(0.8);
    if (!client.pipelines) continue;

    for (let message = 0; message < REQUESTS; message++) {
      if (!random.chance(share)) continue;
      plan.messages.push({
        kind: random.pick(FAULTS),
        client: client.id,
        store: random.whole(0, plan.servers.length - 1),
        message,
        executesFirst: random.pick([0, 0, 1, 1, 2, 9]),
        ms: random.whole(1, longest),
        variant: random.next(),
      });
    }
  }
}
