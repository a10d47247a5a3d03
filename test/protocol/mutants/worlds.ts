// Uses the simulation as a killer in the mutated copy, and prints the first seed that violates one of the invariants.
// Usage: `node worlds.ts "5|7 --seed 33 --contended"`, with the options of `npm run simulate` and the first seed.
import { planOfOptions } from "../simulation/chosen.ts";
import { simulate } from "../simulation/run.ts";

/** How many seeds to try, because a change to the library or the planner can move a failure to another seed. */
const SEEDS = 4000;

const [numbers = "", ...options] = (process.argv[2] ?? "").split(" ");
const rules = numbers.split("|").map(Number);
for (let offset = 0; offset < SEEDS; offset++) {
  const plan = planOfOptions(options.join(" "), offset);
  const { violations } = await simulate(plan);
  const broken = violations.find(({ invariant }) => rules.includes(invariant));
  if (!broken) continue;
  console.log(`seed ${plan.seed} breaks invariant ${broken.invariant}: ${broken.text}`);
  break;
}
