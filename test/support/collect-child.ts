/**
 * Prints the number of renewals. test/features/lock/collect.unit.test.ts runs this with --expose-gc, and again with
 * every function compiled by the optimizer, which drops variables that are no longer read.
 */
import { bench, collect } from "./bench.ts";

const { clock, locks, network } = bench({ ttl: "9s" });

function renewals(name: string): number {
  return names.filter((renewed) => renewed === name).length;
}

const names: string[] = [];
const send = network.eval;
network.eval = async (script, keys, args) => {
  const before = network.sent("extend");
  const reply = send(script, keys, args);
  if (network.sent("extend") > before) names.push((keys[0] as string).slice("lock:".length));
  return reply;
};

async function dropped(): Promise<void> {
  await locks.acquire("dropped", { renew: true });
}

await dropped();
const kept = await locks.acquire("kept", { renew: true });
let finish = (): void => {};
const running = locks.request("request", async () => {
  await new Promise<void>((resolve) => {
    finish = resolve;
  });
  return "done";
});
await clock.advance(0);
await collect();
for (let third = 0; third < 30; third++) {
  await clock.advance(3000);
  await collect();
}
finish();
const result = await running.catch((error: Error) => error.message);
const report = {
  dropped: renewals("dropped"),
  kept: renewals("kept"),
  request: renewals("request"),
  result,
  held: kept.held,
};
await kept.release();
process.stdout.write(JSON.stringify({ ...report, timers: clock.pending.count }));
