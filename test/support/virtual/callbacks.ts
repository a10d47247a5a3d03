import type { Lease, Locks } from "../../../src/index.ts";
import { respond } from "../../../src/respond.ts";
import { singleFlight } from "../../../src/single-flight.ts";

type RunLocked = (locks: Locks, work: (lease: Lease) => Promise<unknown>) => Promise<unknown>;

/** The ways to run a callback under a lock, and the keys that each one holds. */
export const CALLBACK_CALLS: { call: string; keys: string[]; run: RunLocked }[] = [
  { call: "request", keys: ["lock:x"], run: (locks, work) => locks.request("x", work) },
  { call: "a multi-key request", keys: ["lock:x", "lock:y"], run: (locks, work) => locks.request(["x", "y"], work) },
  { call: "singleFlight", keys: ["lock:x"], run: (locks, work) => singleFlight(locks, "x", { keep: "1m" }, work) },
  {
    call: "respond",
    keys: ["lock:x"],
    run: (locks, work) => respond(locks, "x", (lease) => work(lease).then(() => new Response(null))),
  },
];
