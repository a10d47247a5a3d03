import type { MemoryTransport } from "../../adapters/memory.ts";
import { createLocks, type Lease, type Locks, type Transport } from "../../src/index.ts";
import { type SingleFlightOptions, singleFlight } from "../../src/single-flight.ts";
import type { VirtualClock } from "../../src/testing/virtual-clock.ts";

export { sleep } from "../support/virtual/faults-and-timing.ts";

export const KEEP = { keep: "1m" } as const;

/** Creates independent callers, which look like separate processes to Redis. */
export function createCallers(count: number, transport: Transport, clock: VirtualClock): Locks[] {
  return Array.from({ length: count }, (_, index) => createLocks(transport, { clock, owner: `instance ${index}` }));
}

/** Returns the stored result entry for `name`. */
export function resultOf(store: MemoryTransport, name: string): { value: string; pttl: number } | undefined {
  return store.entries().find(({ key }) => key === `result.qdb:lock:${name}`);
}

/** Advances the clock until all calls have settled. */
export function settle<T>(clock: VirtualClock, calls: Promise<T>[]): Promise<PromiseSettledResult<T>[]> {
  return clock.runUntilSettled(Promise.allSettled(calls));
}

/** Runs `count` concurrent single-flight calls for "x", each from an independent caller. */
export function callConcurrently<T>(
  count: number,
  { store, clock }: { store: Transport; clock: VirtualClock },
  options: SingleFlightOptions<Awaited<T>, Awaited<T>>,
  compute: (lease: Lease) => T,
): Promise<PromiseSettledResult<Awaited<T>>[]> {
  return settle(
    clock,
    createCallers(count, store, clock).map((locks) => singleFlight(locks, "x", options, compute)),
  );
}
