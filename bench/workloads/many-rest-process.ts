// Runs one contender of many-rest.ts in its own process, so that the CPU time is neither the server's nor another
// library's. It responds to each message with the measurements of one round, and exits when its parent does.
import { setTimeout as sleep } from "node:timers/promises";
import { contenders } from "../contenders/all.ts";
import { runCycle } from "../contenders/contender.ts";
import { seededRandom } from "../support/interleave.ts";

export interface Workload {
  callers: number;
  /** How many locks each caller acquires, one after another. */
  cycles: number;
  /** The longest random pause before each lock, in milliseconds. With 0, the callers move in step. */
  longestPause: number;
}

const [name = "", address = ""] = process.argv.slice(2);
const [contender] = contenders("REST", [name]);
const client = await contender!.open(JSON.parse(address));
const random = seededRandom(1);

async function call(lock: string, { cycles, longestPause }: Workload): Promise<void> {
  for (let cycle = 0; cycle < cycles; cycle++) {
    if (longestPause > 0) await sleep(random() * longestPause);
    await runCycle(client, lock);
  }
}

process.on("message", async (workload: Workload) => {
  const start = process.cpuUsage();
  await Promise.all(Array.from({ length: workload.callers }, (_, caller) => call(`${name} ${caller}`, workload)));

  const { user, system } = process.cpuUsage(start);
  process.send?.({ cpu: (user + system) / workload.callers / workload.cycles });
});
process.once("disconnect", () => process.exit());
process.send?.("ready");
