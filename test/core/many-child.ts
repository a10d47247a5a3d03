// Prints how many of 300 finished calls are still on the heap, for each kind of call. Counting walks the whole heap, which
// takes seconds in a worker that has run other test files.
import { rejects } from "node:assert/strict";
import { queryObjects } from "node:v8";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type Locks } from "../../src/index.ts";
import { singleFlight } from "../../src/single-flight.ts";

/** Passed to each call, so an instance stays on the heap for as long as the library references that call. */
class Caller {
  waitUntil(): void {}
}

const USES: Record<string, (locks: Locks, waitUntil: Caller) => Promise<unknown>> = {
  request: (locks, waitUntil) => locks.request("x", { waitUntil }, () => {}),
  "acquire and release": async (locks, waitUntil) => (await locks.acquire("x", { waitUntil })).release(),
  "acquire, renewed": async (locks, waitUntil) => (await locks.acquire("x", { waitUntil, renew: true })).release(),
  "acquire of a taken lock": (locks, waitUntil) => rejects(locks.acquire("taken", { waitUntil, wait: 0 })),
  "handOver and restore": async (locks, waitUntil) =>
    locks.restore((await locks.acquire("x", { waitUntil, renew: true })).handOver(), { waitUntil }).release(),
  singleFlight: (locks, waitUntil) => singleFlight(locks, "x", { waitUntil, keep: 0, share: true }, () => 1),
};

const retained: Record<string, number> = {};
for (const [name, use] of Object.entries(USES)) {
  const locks = createLocks(memory());
  await locks.acquire("taken", { ttl: "1h" });
  for (let n = 0; n < 300; n++) await use(locks, new Caller());
  retained[name] = queryObjects(Caller, { format: "count" });
  await locks.close();
}
console.log(JSON.stringify(retained));
