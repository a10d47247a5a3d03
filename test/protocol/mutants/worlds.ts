// The simulation as a killer, run in the copy with the bug: prints the first world that breaks one of the given rules.
// `node worlds.ts "5|7 --seed 33 --contended"`: the options are those of `npm run simulate`, the seed is the first one.
import { planOfOptions } from "../simulation/chosen.ts";
import { simulate } from "../simulation/run.ts";

/** A change of the code, or of the planner, moves a failure to another seed. */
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
