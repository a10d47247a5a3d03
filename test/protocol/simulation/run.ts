import { poseAsWorkerd } from "../../support/cloudflare/pose-as-workerd.ts";
import { runProgram } from "./application/tasks.ts";
import { checkEnd } from "./checks/end.ts";
import type { Violation } from "./checks/invariants.ts";
import type { Plan } from "./planner/plan.ts";
import { schedule } from "./world/faults.ts";
import { warmUp } from "./world/warm-up.ts";
import { World } from "./world/world.ts";

export interface Outcome {
  violations: Violation[];
  /** How often each fault, branch and mutual exclusion failure occurred. */
  tally: Map<string, number>;
  lines: readonly string[];
  /** A hash of the lines, if they were recorded. */
  digest: string;
}

/** The maximum length of a run, in milliseconds of simulation time. */
const HORIZON = 600_000;

/** Runs a plan to completion. The same plan always gives the same history. */
export async function simulate(plan: Plan, recorded = false): Promise<Outcome> {
  await warmUp();
  using _workerd = plan.clients.some(({ spreads }) => spreads) ? poseAsWorkerd() : undefined;
  const unhandled: unknown[] = [];
  const noticed = (thrown: unknown) => void unhandled.push(thrown);
  process.on("unhandledRejection", noticed);

  const world = new World(plan, recorded);
  const { witness, timeline, history } = world;
  for (const [kind, there] of Object.entries(traits(plan))) if (there) witness.count(`fault: ${kind}`);
  for (const mishap of plan.mishaps) schedule(world, mishap);
  const open = new Set<string>();
  for (const client of world.clients) {
    for (const [at, tasks] of client.plan.programs.entries()) {
      const program = `program ${at} of c${client.id}`;
      open.add(program);
      runProgram(world, client, tasks).then(
        () => open.delete(program),
        (thrown) => witness.fail("accurateOutcome", `${program} ended with ${(thrown as Error)?.stack ?? thrown}`),
      );
    }
  }
  try {
    await timeline.run(HORIZON);
  } catch (thrown) {
    witness.fail("callsEnd", `${(thrown as Error).message}; open: ${[...world.calls].map(({ what }) => what)}`);
  }
  process.off("unhandledRejection", noticed);
  checkEnd(world);
  for (const thrown of unhandled)
    witness.fail("accurateOutcome", `unhandled rejection: ${(thrown as Error)?.stack ?? thrown}`);
  return { violations: witness.violations, tally: witness.tally, lines: history.lines, digest: history.digest() };
}

function traits({ clients, servers }: Plan): Record<string, boolean> {
  return {
    "late timers": clients.some(({ clock }) => clock.late > 0),
    "clocks apart": clients.some(({ clock }) => clock.offset !== 0),
    "clock that does not advance": clients.some(({ clock }) => clock.frozen),
    "server that was just started": servers.some(({ age }) => age !== undefined),
    "server that does not tell its uptime": servers.some(({ mute }) => mute),
    drift: clients.some(({ clock }) => Math.abs(clock.rate - 1) > 0.005),
  };
}
