// Runs one contender of many-rest.ts in its own process, so that the CPU time is neither the server's nor another
// library's. It responds to each message with the measurements of one turn, and exits when its parent does.
import { setTimeout as sleep } from "node:timers/promises";
import { contenders } from "../contenders/all.ts";
import { randomOf } from "../support/interleave.ts";

export interface Turn {
  callers: number;
  /** How many locks each caller acquires, one after another. */
  cycles: number;
  /** The longest random pause before each lock, in milliseconds. With 0, the callers move in step. */
  longestPause: number;
}

const [name = "", place = ""] = process.argv.slice(2);
const [contender] = contenders("REST", [name]);
const opened = await contender!.open(JSON.parse(place));
const random = randomOf(1);

async function call(lock: string, { cycles, longestPause }: Turn): Promise<void> {
  for (let cycle = 0; cycle < cycles; cycle++) {
    if (longestPause > 0) await sleep(random() * longestPause);

    if (opened.cycle) await opened.cycle(lock);
    else await (await opened.take(lock))();
  }
}

process.on("message", async (turn: Turn) => {
  const start = process.cpuUsage();
  await Promise.all(Array.from({ length: turn.callers }, (_, caller) => call(`${name} ${caller}`, turn)));

  const { user, system } = process.cpuUsage(start);
  process.send?.({ cpu: (user + system) / turn.callers / turn.cycles });
});
process.once("disconnect", () => process.exit());
process.send?.("ready");
