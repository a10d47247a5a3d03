import type { Plan } from "../planner/plan.ts";
import { planOf } from "../planner/planner.ts";
import { simulate } from "../run.ts";
import type { Range } from "./pool.ts";

/** A failed seed and the first invariant that it violated. */
export interface Failed {
  seed: number;
  regime: Plan["regime"];
  invariant: number;
  text: string;
}

/** The combined results of many seeds. */
export interface Sum {
  seeds: number;
  failed: Failed[];
  tally: Record<string, number>;
}

/** Picks the number of servers for a seed by cycling through `stores`. */
export function storesOf(seed: number, stores: readonly number[]): number {
  return stores[Math.floor(seed / 2) % stores.length] ?? 1;
}

/** Runs one plan and summarizes the result. */
export async function sumOf(plan: Plan): Promise<Sum> {
  const { seed, regime } = plan;
  const { violations, tally } = await simulate(plan);
  const failed = violations.slice(0, 1).map(({ invariant, text }) => ({ seed, regime, invariant, text }));
  return { seeds: 1, failed, tally: Object.fromEntries(tally) };
}

/** Runs the seeds sequentially and passes their results to `hand` in batches of `every`. */
export async function runSeeds(
  seeds: Iterable<number>,
  { regime, stores, contended, sharing }: Pick<Range, "regime" | "stores" | "contended" | "sharing">,
  hand: (sum: Sum) => void,
  every = 250,
): Promise<void> {
  let sum: Sum = { seeds: 0, failed: [], tally: {} };
  for (const seed of seeds) {
    add(sum, await sumOf(planOf(seed, { regime, contended, sharing, stores: storesOf(seed, stores) })));
    if (sum.seeds < every) continue;
    hand(sum);
    sum = { seeds: 0, failed: [], tally: {} };
  }
  hand(sum);
}

export function add(total: Sum, sum: Sum): void {
  total.seeds += sum.seeds;
  total.failed.push(...sum.failed);
  for (const [what, times] of Object.entries(sum.tally)) total.tally[what] = (total.tally[what] ?? 0) + times;
}
