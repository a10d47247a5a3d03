// Usage: node test/protocol/simulation/mutants/main.ts NAME
// Loads the library with one bug from catalog.txt, and fails unless the simulation finds it.
import { globSync, readFileSync } from "node:fs";
import { registerHooks } from "node:module";
import { type Mutant, readCatalog } from "./catalog.ts";

/** How many seeds to try, because a change to the library or the planner can move a failure to a later one. */
const SEEDS = 4000;
const ROOT = new URL("../../../../", import.meta.url);

function findMutant(name: string | undefined): Mutant {
  const [mutant, duplicate] = readCatalog().filter((entry) => entry.name === name);
  if (!mutant) throw new Error(`No mutant is called "${name}". Pass a name from catalog.txt.`);
  if (duplicate) throw new Error(`Two mutants are called "${name}". Rename one in catalog.txt.`);
  return mutant;
}

/** Returns the sources by their URLs, with the mutant's edits. */
function mutateSources({ file, edits }: Mutant): Map<string, string> {
  const paths = globSync(file ?? "{src,adapters}/**/*.ts", { cwd: ROOT, exclude: ["src/conformance/**"] });
  const urls = paths.map((path) => new URL(path, ROOT));
  const sources = new Map(urls.map((url) => [url.href, readFileSync(url, "utf8")]));

  for (const { find, replacement } of edits) {
    let count = 0;
    for (const [url, source] of sources) {
      const parts = source.split(find);
      count += parts.length - 1;
      sources.set(url, parts.join(replacement));
    }
    if (count !== 1) throw new Error(`The source has this text ${count} times, so update catalog.txt: ${find}`);
  }
  return sources;
}

/** Describes the first run that breaks one of the mutant's invariants. */
async function findViolation({ name, invariants, options }: Mutant): Promise<string> {
  const { planOfOptions } = await import("../chosen.ts");
  const { simulate } = await import("../run.ts");

  for (let offset = 0; offset < SEEDS; offset++) {
    const plan = planOfOptions(options, offset);
    const { violations } = await simulate(plan);
    const broken = violations.find(({ invariant }) => invariants.includes(invariant));
    if (broken) return `seed ${plan.seed} breaks invariant ${broken.invariant}: ${broken.text}`;
  }
  throw new Error(`${name} survived ${SEEDS} seeds, so no check of invariant ${invariants.join(" or ")} finds it.`);
}

const mutant = findMutant(process.argv[2]);
const sources = mutateSources(mutant);
registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context);
    return { ...loaded, source: sources.get(url) ?? loaded.source };
  },
});
console.log(await findViolation(mutant));
