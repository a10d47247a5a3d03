// The catalog names a killer by its title. This finds the files that have such a test.
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isQuickFile } from "../../areas.ts";
import { type Mutant, ROOT } from "./catalog.ts";

/** What starts a killer that is a simulation run instead of a test. */
export const SIMULATION = "simulation: ";

const SEPARATOR = " > ";

interface ReportedTest {
  ancestorTitles: string[];
  title: string;
}

/** A file in Vitest's JSON report. */
export interface ReportedFile {
  assertionResults: ReportedTest[];
}

/** How the catalog names a test. */
export function formatTitle({ ancestorTitles, title }: ReportedTest): string {
  return [...ancestorTitles, title].join(SEPARATOR);
}

/** The value of Vitest's `-t` that selects exactly these tests. */
export function createNamePattern(titles: string[]): string {
  // Versions of Vitest use different separators between suite and test names.
  const patterns = titles.map((title) => title.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&").replaceAll(SEPARATOR, "( > | )"));
  return `^(${patterns.join("|")})$`;
}

/**
 * Divides the test files into groups, in the order in which to search them for these titles. A title may be computed,
 * so only loading a file shows that it has the test, and loading all of them takes minutes.
 */
export function planSearch(titles: string[]): string[][] {
  const files = globSync("test/**/*.test.ts", { cwd: ROOT, exclude: ["**/node_modules", "**/*.long.test.ts"] });
  const quotes = titles.flatMap((title) => title.split(SEPARATOR).map((part) => `"${part}"`));

  function rankFile(file: string): "quoting" | "quick" | "other" {
    const source = readFileSync(join(ROOT, file), "utf8");
    if (quotes.some((quote) => source.includes(quote))) return "quoting";
    return isQuickFile(file) ? "quick" : "other";
  }

  const ranks = files.map(rankFile);
  return ["quoting", "quick", "other"]
    .map((rank) => files.filter((_, index) => ranks[index] === rank))
    .filter((group) => group.length > 0);
}

/** The mutants whose killer is a test that none of the files has. */
export function withMissingKiller<Entry extends Pick<Mutant, "killer">>(
  mutants: Entry[],
  files: ReportedFile[],
): Entry[] {
  const titles = new Set(files.flatMap(({ assertionResults }) => assertionResults.map(formatTitle)));
  return mutants.filter(({ killer }) => !killer.startsWith(SIMULATION) && !titles.has(killer));
}
