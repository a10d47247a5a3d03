import type { RestServer } from "../../test/support/upstash/server.ts";
import { interleave, type Measures, type Played } from "../support/interleave.ts";
import { type Stage, turnsOf } from "../support/suite.ts";
import { startHost } from "./host.ts";

export interface Setup {
  stage: Stage;
  /** The bundled Workers by name. */
  programs: Record<string, string>;
  rest: RestServer;
}

export type Results = Map<string, Played>;

export const ROUNDS = { first: 60, warm: 30, wait: 3 } as const;
/** How many requests make up a round in a warm isolate. */
export const WARM_REQUESTS = 20;

/** Measures the import and the first request, in a new isolate for each turn. */
export async function measureFirst({ stage, programs, rest }: Setup): Promise<Results> {
  const host = await startHost(programs, rest);
  let isolates = 0;

  async function turn(program: string): Promise<Measures> {
    const isolateId = `${isolates++}`;
    const load = await host.costOf({ program, isolateId, action: "load" });
    const lock = await host.costOf({ program, isolateId, action: "lock" });
    return { importCpu: load.cpu, cpu: lock.cpu, elapsed: load.elapsed + lock.elapsed };
  }

  return takeTurns(stage, programs, "first", turn).finally(host.close);
}

export async function measureWarm({ stage, programs, rest }: Setup): Promise<Results> {
  const host = await startHost(programs, rest);
  const turn = (program: string) => host.costOf({ program, isolateId: "warm", action: "lock" }, WARM_REQUESTS);
  return takeTurns(stage, programs, "warm", turn).finally(host.close);
}

/** All Workers wait at the same time. Each has its own workerd process, so that its CPU time is separate. */
export async function measureWaits({ stage, programs, rest }: Setup): Promise<Results> {
  async function measure(program: string): Promise<Results> {
    const host = await startHost(programs, rest);
    const call = { program, isolateId: "waiting" };
    try {
      await host.costOf({ ...call, action: "hold" });

      return await interleave([{ name: program, turn: () => host.costOf({ ...call, action: "wait" }) }], {
        rounds: turnsOf(stage, ROUNDS.wait),
        warmUp: stage.quick ? 0 : 1,
        progress: (done, of) => stage.progress("waits", done / of),
      });
    } finally {
      await host.close();
    }
  }

  const byProgram = await Promise.all(Object.keys(programs).map(measure));
  return new Map(byProgram.flatMap((each) => [...each]));
}

function takeTurns(
  stage: Stage,
  programs: Setup["programs"],
  kind: "first" | "warm",
  turn: (program: string) => Promise<Measures>,
): Promise<Results> {
  return interleave(
    Object.keys(programs).map((name) => ({ name, turn: () => turn(name) })),
    {
      rounds: turnsOf(stage, ROUNDS[kind]),
      warmUp: stage.quick ? 0 : 5,
      progress: (done, of) => stage.progress(`${kind} requests`, done / of),
    },
  );
}
