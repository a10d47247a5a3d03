// Lists the cells of the table, and compares each with plain `request`.
import { expect } from "vitest";
import { type Field, INTENDED } from "./differences.ts";
import { type Cell, type Observation, observe } from "./observe.ts";
import { SITUATIONS } from "./situations.ts";
import { ENTRY_POINTS, KINDS, OPTIONS, SOURCES } from "./table.ts";

export const PLAIN_REQUEST = { entry: "request", kind: "plain", source: "call", isTraced: false } as const;

/** Every supported combination. The sources of options take turns, because they do not depend on the situation. */
export function cellsOf(situation: string): Cell[] {
  const sources = Object.keys(SOURCES);
  const offset = Object.keys(SITUATIONS).indexOf(situation);

  return Object.keys(OPTIONS)
    .flatMap((options) => Object.keys(KINDS).map((kind) => ({ situation, options, kind })))
    .flatMap((cell) => Object.keys(ENTRY_POINTS).map((entry) => ({ ...cell, entry })))
    .flatMap((cell) => [false, true].map((isTraced) => ({ ...cell, isTraced })))
    .map((cell, index) => ({ ...cell, source: sources[(index + offset) % sources.length]! }))
    .filter(isSupported);
}

function isSupported(cell: Cell): boolean {
  const kind = KINDS[cell.kind]!;
  const options = OPTIONS[cell.options]!;
  const situation = SITUATIONS[cell.situation]!;

  if (kind.isQuorum && (options.fair || options.steal)) return false;
  if (kind.sharing && options.steal) return false;
  // The second and third requests of a quorum are still its first attempt.
  if (kind.isQuorum && situation.fault) return false;
  // How long the attempts last depends on the way of waiting, so the situation must not change meanwhile.
  if (options.maxAttempts && !/forever$|^free$/.test(cell.situation)) return false;
  return ENTRY_POINTS[cell.entry]!.supports?.(kind, options, situation) ?? true;
}

export async function expectParity(cells: Cell[]): Promise<void> {
  const baselines = new Map<string, Observation>();
  const differences: string[] = [];
  let compared = 0;

  for (const cell of cells) {
    const seen = await observe(cell, SITUATIONS[cell.situation]!);
    if (!seen) continue;

    const key = `${cell.situation} ${cell.options}`;
    const expected = baselines.get(key) ?? (await observePlainRequest(cell));
    baselines.set(key, expected);
    differences.push(...differencesOf(cell, expected, seen));
    compared++;
  }

  expect(differences).toEqual([]);
  expect(compared).toBeGreaterThan(0);
}

async function observePlainRequest(cell: Cell): Promise<Observation> {
  const situation = { ...SITUATIONS[cell.situation] };
  if (situation.fault) situation.fault = { ...situation.fault, nth: 1 };

  const seen = (await observe({ ...cell, ...PLAIN_REQUEST }, situation))!;
  // Invalid options would make every entry point agree without testing any.
  expect(seen.outcome).not.toBe("OPTIONS");
  return seen;
}

function differencesOf(cell: Cell, expected: Observation, seen: Observation): string[] {
  const intended = INTENDED.filter(({ applies }) => applies(cell, expected)).flatMap(({ fields }) => fields);
  const fields = Object.keys({ ...expected, ...seen }) as Field[];
  const label = [
    cell.situation,
    cell.options,
    cell.kind,
    cell.entry,
    cell.source,
    cell.isTraced ? "traced" : "untraced",
  ];

  return fields
    .filter((field) => !intended.includes(field))
    .filter((field) => !isWithin(toleranceOf(cell, field), expected[field], seen[field]))
    .map((field) => `${label.join(" | ")}: ${field} is ${seen[field]} instead of ${expected[field]}`);
}

/** Times may differ by one polling delay and some round trips, or by one delay for each of `maxAttempts`. */
function toleranceOf(cell: Cell, field: Field): number {
  if (field === "timers") return 0;
  return 1000 * (OPTIONS[cell.options]!.maxAttempts ?? 1) + 200;
}

function isWithin(tolerance: number, expected: unknown, seen: unknown): boolean {
  if (typeof expected !== "number" || typeof seen !== "number") return expected === seen;
  return Math.abs(expected - seen) <= tolerance;
}
