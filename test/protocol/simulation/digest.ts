// Prints a hash of each simulation run. A refactoring must not change the output.
import { hash } from "node:crypto";
import { chosenWorlds, planOfOptions } from "./chosen.ts";
import { simulate } from "./run.ts";
import { simulateFlights } from "./single-flight/simulate.ts";

for (const options of chosenWorlds()) {
  const { digest } = await simulate(planOfOptions(options), true);
  console.log(options, digest);
}

for (let seed = 1; seed <= 200; seed++) {
  const requests: string[][] = [];
  const { tally } = await simulateFlights(seed, (args) => {
    requests.push(args);
    return args;
  });
  console.log("single-flight", seed, hash("sha256", JSON.stringify([requests, [...tally]])));
}
