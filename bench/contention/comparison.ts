import { includedIn } from "../contenders/all.ts";
import type { Address, Contender } from "../contenders/contender.ts";
import { defined, failuresOf, interleave, series, type Task, type TaskResult } from "../support/interleave.ts";
import { type Summary, summarize } from "../support/statistics.ts";
import { type RunContext, type Section, scaledRounds } from "../support/suite.ts";
import { number } from "../support/table.ts";
import { assertExclusive, type ContentionStats, contentionStats } from "./acquisitions.ts";
import { type ProcessPool, startProcessPool } from "./process-pool.ts";

/** A benchmark in which waiters contend for one lock, each a fixed number of times. */
export interface ContentionBenchmark {
  title: string;
  notes: string[];
  contenders: Contender[];
  processes: number;
  /** The total across all processes. */
  waiters: number;
  /** Whether each waiter has its own connection and library instance. */
  hasClientPerWaiter: boolean;
  /** How many times each waiter acquires the lock. */
  times: number;
  /** How long each holds it, in milliseconds. */
  hold: number;
  rounds: number;
  address: Address;
  /** Counts the requests that the servers receive during `work`. */
  count(work: () => Promise<void>): Promise<number>;
}

export type Measure = keyof ContentionStats | "requests";

const HEAD = [
  "contender",
  "total / time held",
  "quartiles",
  "requests per acquisition",
  "median wait, ms",
  "longest wait, ms",
  "most grants during a wait",
  "mean gap, ms",
];

let locks = 0;

async function runWorkload(
  pool: ProcessPool,
  contender: Contender,
  { waiters, times, hold }: ContentionBenchmark,
): Promise<ContentionStats> {
  const acquisitions = await pool.run(contender, { lock: `contended-${locks++}`, waiters, times, hold });
  assertExclusive(contender.name, acquisitions);
  return contentionStats(acquisitions);
}

/** Counts requests in separate rounds, because counting would affect the timings. */
async function countAll(
  context: RunContext,
  pool: ProcessPool,
  ready: readonly Contender[],
  benchmark: ContentionBenchmark,
): Promise<Map<string, number[]>> {
  const counts = new Map<string, number[]>(ready.map(({ name }) => [name, []]));
  for (let runRound = 0; runRound < scaledRounds(context, 2); runRound++) {
    for (const contender of ready) {
      context.progress(`${benchmark.title}: counting requests`);
      let acquisitions = 0;
      const requests = await benchmark.count(async () => {
        acquisitions = (await runWorkload(pool, contender, benchmark)).acquisitions;
      });
      counts.get(contender.name)?.push(requests / acquisitions);
    }
  }
  return counts;
}

export async function measureContention(context: RunContext, benchmark: ContentionBenchmark): Promise<Section> {
  const { title, contenders, address, hasClientPerWaiter, processes } = benchmark;
  const pool = await startProcessPool(processes);
  try {
    context.progress(`${title}: connecting`);
    const ready = includedIn(context, contenders);
    for (const contender of ready)
      await pool.open(contender, address, hasClientPerWaiter ? benchmark.waiters / processes : 1);
    const counts = await countAll(context, pool, ready, benchmark);
    const tasks: Task[] = ready.map((contender) => ({
      name: contender.name,
      runRound: async () => ({ ...(await runWorkload(pool, contender, benchmark)) }),
    }));
    const results = await interleave(tasks, {
      rounds: scaledRounds(context, benchmark.rounds),
      warmUp: 0,
      progress: (done, total) => context.progress(title, done / total),
    });
    return sectionOf(benchmark, results, counts);
  } finally {
    await pool.close();
  }
}

function sectionOf(
  { title, notes }: ContentionBenchmark,
  results: ReadonlyMap<string, TaskResult>,
  requests: ReadonlyMap<string, readonly number[]>,
): Section {
  const figures = (name: string, measure: Measure): Summary =>
    summarize(measure === "requests" ? (requests.get(name) ?? []) : defined(series(results.get(name), measure)));
  const names = [...results.keys()];
  const rows = names.map((name) => {
    const { median, quartiles } = figures(name, "elapsedRatio");
    const others = (["requests", "medianWait", "longestWait", "mostGrantsPerWait", "gap"] as const).map((measure) =>
      number(figures(name, measure).median),
    );
    return [name, number(median), quartiles.map(number).join(" to "), ...others];
  });
  const rounds = Math.max(0, ...[...results.values()].map((one) => one.rounds.length));
  return {
    title,
    notes: [...notes, `Rounds: ${rounds}.`],
    failures: failuresOf(results),
    head: HEAD,
    rows,
  };
}
