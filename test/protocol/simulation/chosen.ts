import { readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { readCatalog } from "./mutants/catalog.ts";
import type { Plan } from "./planner/plan.ts";
import { planOf } from "./planner/planner.ts";

/** The file that choose.ts writes, with one line per run. */
export const CHOSEN: URL = new URL("chosen.txt", import.meta.url);

/** Builds a plan from the options of `npm run simulate`. `offset` is added to the seed. */
export function planOfOptions(options: string, offset = 0): Plan {
  const { values } = parseArgs({
    args: options.split(" "),
    options: {
      seed: { type: "string", default: "1" },
      regime: { type: "string" },
      stores: { type: "string", default: "1" },
      contended: { type: "boolean" },
      sharing: { type: "boolean" },
    },
  });
  const regime = values.regime as Plan["regime"] | undefined;
  return planOf(Number(values.seed) + offset, { ...values, regime, stores: Number(values.stores) });
}

/** The options of the runs in chosen.txt, and of those that kill a mutant, which must pass without it. */
export function chosenWorlds(): Set<string> {
  return new Set([
    ...(readFileSync(CHOSEN, "utf8").match(/^--.*/gm) ?? []),
    ...readCatalog().map(({ options }) => options),
  ]);
}
