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
  async function measure(program: string): Promise<[string, Played]> {
    const host = await startHost(programs, rest);
    const call = { program, isolateId: "waiting" };
    try {
      await host.costOf({ ...call, action: "hold" });

      const rounds: Measures[] = [];
      const total = stage.quick ? 1 : 1 + turnsOf(stage, ROUNDS.wait);
      while (rounds.length < total) {
        stage.progress("waits", rounds.length / total);
        rounds.push(await host.costOf({ ...call, action: "wait" }));
      }
      // The first wait is the warm-up.
      return [program, { rounds: rounds.slice(-turnsOf(stage, ROUNDS.wait)), failures: 0 }];
    } catch (error) {
      return [program, { rounds: [], failures: 1, firstFailure: (error as Error).message }];
    } finally {
      await host.close();
    }
  }

  return new Map(await Promise.all(Object.keys(programs).map(measure)));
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
