// A child process of `npm run simulate` that runs its share of the seeds and sends back the results.
import type { Sum } from "./batch.ts";
import { runSeeds } from "./batch.ts";
import type { Share } from "./pool.ts";
import { seedsOf } from "./pool.ts";

// Runs create many errors, and their stack traces are not needed here.
Error.stackTraceLimit = 0;

const orphaned = () => process.exit(1);

process.once("disconnect", orphaned);
process.once("message", (share: Share) => {
  run(share).catch((thrown) => {
    console.error((thrown as Error).message);
    process.exit(1);
  });
});

async function run(share: Share): Promise<void> {
  const sent: Promise<unknown>[] = [];
  await runSeeds(seedsOf(share), share, (sum: Sum) => {
    sent.push(new Promise((resolve) => process.send?.(sum, resolve)));
  });
  await Promise.all(sent);
  process.off("disconnect", orphaned);
  process.disconnect?.();
}
