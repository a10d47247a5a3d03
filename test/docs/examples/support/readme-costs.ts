import { readFileSync } from "node:fs";

/** Reads the last number in the row with this label, from the cost table in an example's README. */
export function documentedCost(example: string, label: string): number {
  const readme = readFileSync(new URL(`../../../../examples/${example}/README.md`, import.meta.url), "utf8");
  const row = readme.split("\n").find((line) => line.startsWith(`| ${label} |`));
  const number = /(\d+) \|$/.exec(row ?? "")?.[1];
  if (number === undefined) throw new Error(`examples/${example}/README.md has no row "${label}" with a number`);
  return Number(number);
}
