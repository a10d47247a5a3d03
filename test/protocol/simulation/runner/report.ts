import { INVARIANTS } from "../checks/invariants.ts";
import type { Plan } from "../planner/plan.ts";
import type { Sum } from "./batch.ts";
import { expectedWith } from "./coverage.ts";

/** One check on the combined results of all seeds. */
export interface Check {
  text: string;
  ok: boolean;
}

/** Checks the invariants in each regime, and that everything in coverage.ts occurred. */
export function checksOf(
  { failed, tally }: Sum,
  servers: number,
  regime?: Plan["regime"],
  contended?: boolean,
  sharing?: boolean,
): Check[] {
  const { faults, branches, seen } = expectedWith(servers, contended, sharing);
  const regimes = regime ? [regime] : (["kept", "broken"] as const);
  const checks: Check[] = [];
  for (const each of regimes) {
    for (const { number, text, always } of Object.values(INVARIANTS)) {
      if (each === "broken" && !always) continue;
      const seeds = failed.filter((one) => one.invariant === number && one.regime === each);
      const count = seeds.length ? `: fails in ${seeds.length} seeds` : "";
      checks.push({ text: `${each.padEnd(6)} ${`${number}`.padStart(2)}  ${text}${count}`, ok: !seeds.length });
    }
  }
  if (regime) return checks;
  const missing = (names: readonly string[]) => names.filter((name) => !tally[name]);
  for (const [text, names] of [
    [`each of ${faults.length} kinds of faults occurred`, faults],
    [`each of ${branches.length} branches of the protocol was taken`, branches],
    [`each of ${seen.length} failures that are not prevented was seen`, seen],
  ] as const) {
    const never = missing(names);
    checks.push({ text: `${text}${never.length ? `, but never: ${never.join("; ")}` : ""}`, ok: !never.length });
  }
  return checks;
}

export function reportLines(sum: Sum, servers: number, seconds: number, checks: readonly Check[]): string[] {
  const { faults, branches, seen } = expectedWith(servers);
  const lines: string[] = [];
  const table = (title: string, names: readonly string[]) => {
    lines.push("", title);
    for (const name of names) lines.push(`  ${`${sum.tally[name] ?? 0}`.padStart(9)}  ${name}`);
  };
  table("Faults", faults);
  table("Branches of the protocol and of the client", branches);
  table("Observed failures that the protocol does not prevent", seen);
  lines.push("", `${sum.seeds} seeds in ${seconds.toFixed(1)} s, ${Math.round(sum.seeds / seconds)} per second`);
  for (const { text, ok } of checks) lines.push(`${ok ? "ok  " : "FAIL"} ${text}`);
  return lines;
}
