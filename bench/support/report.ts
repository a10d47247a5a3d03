import { describeNoise, type Noise } from "./noise.ts";
import type { Section, Shown, Target } from "./suite.ts";
import { drawTable, number } from "./table.ts";

export function isMet({ limit, measured }: Target): boolean {
  return measured <= limit;
}

export function verdictOf(target: Target): "met" | "MISSED" | "not measured" {
  if (Number.isNaN(target.measured) || Number.isNaN(target.limit)) return "not measured";
  return isMet(target) ? "met" : "MISSED";
}

export function drawTarget(target: Target): string {
  const { what, limit, measured } = target;
  return `${verdictOf(target)}: ${what}: ${measured.toFixed(2)}, wanted at most ${limit.toFixed(2)}`;
}

export function drawSection({ title, notes, head, rows, targets }: Section): string {
  const parts = [`## ${title}`, notes.join("\n"), drawTable(head, rows), targets.map(drawTarget).join("\n")];
  return parts.filter(Boolean).join("\n\n");
}

export function drawMachine(machine: Record<string, string>): string {
  return Object.entries(machine)
    .map(([what, value]) => `${what} ${value}`)
    .join(", ");
}

export function drawNoise(noise: readonly Noise[]): string {
  return noise.map((each, index) => `noise ${index ? "after" : "before"}: ${describeNoise(each)}`).join("\n");
}

/** Lists each target with its measured value. */
export function drawTargets(suites: readonly Shown[]): string {
  const rows = suites.flatMap(({ suite, sections }) =>
    sections.flatMap(({ title, targets }) =>
      targets.map((target) => {
        const part = sections.length > 1 ? `${suite}, ${title}` : suite;
        const { what, limit, measured } = target;
        return [`${part}: ${what}`, number(limit), number(measured), verdictOf(target)];
      }),
    ),
  );
  return drawTable(["target", "at most", "measured", "verdict"], rows);
}

export function drawVerdict(suites: readonly Shown[]): string {
  const targets = suites.flatMap(({ sections }) => sections.flatMap((section) => section.targets));
  const met = targets.filter(isMet).length;
  const open = targets.filter((target) => verdictOf(target) === "not measured").length;
  return `${met} of ${targets.length} targets met${open ? `, ${open} not measured` : ""}`;
}
