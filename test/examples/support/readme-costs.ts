import { read } from "../../support/docs/markdown.ts";
import { figuresIn, tablesIn } from "../../support/docs/tables.ts";

/** The tests' names for the rows of each cost table, in order. A README may word them differently. */
const CASES: Record<string, string[]> = {
  "bun-cron": ["Host that runs the job", "Host that skips the job"],
  "cloudflare-cron": ["Delivery that runs the job", "Duplicate delivery"],
  "cloudflare-worker": ["First charge of an order", "Later retry", "Wait that times out"],
  "deno-server": ["New order", "Later duplicate"],
  "node-service": ["Export", "Request rejected with 409"],
  "oauth-refresh": ["Request with a valid token", "Request that refreshes the token"],
  "vercel-cron": ["Call that runs the job", "Duplicate call"],
  "vercel-next": ["Cache hit", "Request that generates the summary", "Each poll of a waiting request"],
};

/** Reads a cost from an example's README, in the table whose rows all end in a figure. */
export function documentedCost(example: string, name: string): number {
  const page = `examples/${example}/README.md`;
  const cases = CASES[example] ?? [];
  const lastColumns = tablesIn(read(page)).map((rows) => rows.map((row) => figuresIn(row.at(-1) ?? "")[0]));

  const cost = lastColumns.find((figures) => figures.every(Boolean))?.[cases.indexOf(name)];
  if (!cost) throw new Error(`${page} has no cost for "${name}" in a table with the rows: ${cases.join("; ")}`);
  return Number(cost);
}
