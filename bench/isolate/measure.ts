import type { RestServer } from "../../test/support/upstash/server.ts";
import { interleave, type Metrics, type TaskResult } from "../support/interleave.ts";
import { type RunContext, scaledRounds } from "../support/suite.ts";
import { startHost } from "./host.ts";

export interface Setup {
  context: RunContext;
  /** The bundled Workers by name. */
  programs: Record<string, string>;
  rest: RestServer;
}

export type Results = Map<string, TaskResult>;

export const ROUNDS = { first: 60, warm: 30, wait: 3 } as const;
/** How many requests make up a round in a warm isolate. */
export const WARM_REQUESTS = 20;

/** Measures the import and the first request, in a new isolate for each round. */
export async function measureFirst({ context, programs, rest }: Setup): Promise<Results> {
  const host = await startHost(programs, rest);
  let isolates = 0;

  async function runRound(program: string): Promise<Metrics> {
    const isolateId = `${isolates++}`;
    const load = await host.costOf({ program, isolateId, action: "load" });
    const lock = await host.costOf({ program, isolateId, action: "lock" });
    return { importCpu: load.cpu, cpu: lock.cpu, elapsed: load.elapsed + lock.elapsed };
  }

  return interleavePrograms(context, programs, "first", runRound).finally(host.close);
}

export async function measureWarm({ context, programs, rest }: Setup): Promise<Results> {
  const host = await startHost(programs, rest);
  const runRound = (program: string) => host.costOf({ program, isolateId: "warm", action: "lock" }, WARM_REQUESTS);
  return interleavePrograms(context, programs, "warm", runRound).finally(host.close);
}

/** All Workers wait at the same time. Each has its own workerd process, so that its CPU time is separate. */
export async function measureWaits({ context, programs, rest }: Setup): Promise<Results> {
  async function measure(program: string): Promise<Results> {
    const host = await startHost(programs, rest);
    const call = { program, isolateId: "waiting" };
    try {
      await host.costOf({ ...call, action: "hold" });

      return await interleave([{ name: program, runRound: () => host.costOf({ ...call, action: "wait" }) }], {
        rounds: scaledRounds(context, ROUNDS.wait),
        warmUp: context.quick ? 0 : 1,
        progress: (done, total) => context.progress("waits", done / total),
      });
    } finally {
      await host.close();
    }
  }

  const byProgram = await Promise.all(Object.keys(programs).map(measure));
  return new Map(byProgram.flatMap((each) => [...each]));
}

function interleavePrograms(
  context: RunContext,
  programs: Setup["programs"],
  kind: "first" | "warm",
  runRound: (program: string) => Promise<Metrics>,
): Promise<Results> {
  return interleave(
    Object.keys(programs).map((name) => ({ name, runRound: () => runRound(name) })),
    {
      rounds: scaledRounds(context, ROUNDS[kind]),
      warmUp: context.quick ? 0 : 5,
      progress: (done, total) => context.progress(`${kind} requests`, done / total),
    },
  );
}
