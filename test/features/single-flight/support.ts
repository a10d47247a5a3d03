import type { MemoryTransport } from "../../../adapters/memory.ts";
import { createLocks, type Lease, type Locks, type Transport } from "../../../src/index.ts";
import { type SingleFlightOptions, singleFlight } from "../../../src/single-flight.ts";
import type { VirtualClock } from "../../support/virtual-clock.ts";

export { sleep } from "../../support/unit.ts";

export const KEEP = { keep: "1m" } as const;

/** Callers that know nothing of one another: a process each, as far as Redis can tell. */
export function fleet(count: number, transport: Transport, clock: VirtualClock): Locks[] {
  return Array.from({ length: count }, (_, index) => createLocks(transport, { clock, owner: `instance ${index}` }));
}

/** What rests of a flight. */
export function resultOf(store: MemoryTransport, name: string): { value: string; pttl: number } | undefined {
  return store.entries().find(({ key }) => key === `result.qdb:lock:${name}`);
}

/** Settles all of them, timer by timer. */
export function settle<T>(clock: VirtualClock, calls: Promise<T>[]): Promise<PromiseSettledResult<T>[]> {
  return clock.runUntilSettled(Promise.allSettled(calls));
}

/** So many callers of a fleet ask for "x" at once. */
export function together<T>(
  count: number,
  { store, clock }: { store: Transport; clock: VirtualClock },
  options: SingleFlightOptions<Awaited<T>, Awaited<T>>,
  compute: (lease: Lease) => T,
): Promise<PromiseSettledResult<Awaited<T>>[]> {
  return settle(
    clock,
    fleet(count, store, clock).map((locks) => singleFlight(locks, "x", options, compute)),
  );
}
