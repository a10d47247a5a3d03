// Writes chosen.txt: a small set of runs that together cover every fault, branch and failure in runner/coverage.ts.
import { writeFileSync } from "node:fs";
import { CHOSEN, planOfOptions } from "./chosen.ts";
import { simulate } from "./run.ts";
import { storesOf } from "./runner/batch.ts";
import { expectedWith } from "./runner/coverage.ts";
import { SEED_RANGES } from "./seed-ranges.ts";

/** How many runs should cover each item, so that a code change rarely removes it from all of them. */
const WORLDS_PER_ITEM = 8;
/** Some branches are so rare that a range can miss them. The search then goes on, up to this many seeds. */
const MAX_SEEDS = 100_000;

Error.stackTraceLimit = 0;
const chosen: string[] = [];
for (const { name, from, seeds, stores } of SEED_RANGES) {
  const items = Object.values(expectedWith(Math.max(...stores))).flat();
  const reached = new Map(items.map((item) => [item, 0]));
  const missingItems = (): string[] => items.filter((item) => reached.get(item) === 0);
  const seedsToTry = (): number => (missingItems().length > 0 ? MAX_SEEDS : seeds);

  let seed = from;
  for (; seed < from + seedsToTry(); seed++) {
    if (seed === from + seeds) console.log(`trying more seeds to reach: ${missingItems().join("; ")}`);

    const world = `--stores ${storesOf(seed, stores)} --seed ${seed}`;
    const { tally, violations } = await simulate(planOfOptions(world));
    const [broken] = violations;
    if (broken) fail(`${world} breaks invariant ${broken.invariant}: ${broken.text}`);
    const wanted = [...reached].filter(([item, worlds]) => worlds < WORLDS_PER_ITEM && tally.has(item));
    for (const [item, worlds] of wanted) reached.set(item, worlds + 1);
    if (broken || wanted.length) chosen.push(world);
  }

  if (missingItems().length > 0) fail(`no run with --stores ${stores} reaches: ${missingItems().join("; ")}`);
  else if (seed > from + seeds) fail(`"${name}" needs at least ${seed - from} seeds, so raise it in seed-ranges.ts`);
}
writeFileSync(CHOSEN, `Written by \`node test/protocol/simulation/choose.ts\`.\n\n${chosen.join("\n")}\n`);
console.log(`${chosen.length} runs chosen`);

function fail(message: string): void {
  console.error(message);
  process.exitCode = 1;
}
