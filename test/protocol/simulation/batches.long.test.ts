import { test } from "vitest";
import { expectScriptToPass } from "../../support/processes/script.ts";
import { SEED_RANGES } from "./seed-ranges.ts";

const BATCHES = [
  ...SEED_RANGES.map(({ name, from, seeds, stores }) => [name, `--stores ${stores} --from ${from} --seeds ${seeds}`]),
  ["assumptions kept", "--seeds 100000 --regime kept"],
  ["assumptions broken", "--seeds 100000 --regime broken"],
  ["contended", "--seeds 100000 --contended"],
  ["several holders", "--seeds 100000 --sharing"],
  ["quorum", "--seeds 100000 --stores 3,5"],
  ["maxOutage", "--from 1000000 --seeds 14000"],
  ["maxOutage on a quorum", "--from 1100000 --seeds 6000 --stores 3,5"],
  ["leaders", "--from 2000000 --seeds 14000"],
  ["leaders on a quorum", "--from 2100000 --seeds 6000 --stores 3,5"],
  ["long lists of names", "--from 3000000 --seeds 6000"],
  ["Workers", "--from 5000000 --seeds 3000"],
  ["local holders", "--contended --from 6000000 --seeds 6000"],
  ["weights", "--sharing --from 7000000 --seeds 6000"],
  ["loops", "--from 8000000 --seeds 6000"],
];

test.for(BATCHES)("a batch passes: %s", { timeout: 5 * 3_600_000 }, async ([, options = ""], { signal }) => {
  await expectScriptToPass(`${import.meta.dirname}/main.ts`, ["--quiet", ...options.split(" ")], signal);
});
