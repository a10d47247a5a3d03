// Reads what `virtualLocks()` has sent, stored and emitted.
import type { MemoryTransport } from "../../../adapters/memory.ts";
import type { Clock, LockEvent, Locks } from "../../../src/index.ts";
import type { Call, Treatment, Wire } from "./wire.ts";

/** The command of every request that was sent, in order. */
export function commandsOf(network: Wire): Call["command"][] {
  return network.calls.map(({ command }) => command);
}

/** The requests that were sent with one of these commands, in order. */
export function callsOf(network: Wire, ...commands: Call["command"][]): Call[] {
  return network.calls.filter(({ command }) => commands.includes(command));
}

/** The tokens that were sent with one of these commands, in order. */
export function tokensOf(network: Wire, ...commands: Call["command"][]): string[] {
  return callsOf(network, ...commands).map(({ token }) => token);
}

/** The events of one type, in order. */
export function eventsOf(events: LockEvent[], type: LockEvent["type"]): LockEvent[] {
  return events.filter((event) => event.type === type);
}

/** A lock's token and remaining TTL in milliseconds, as the backend stores them. */
export function lockEntry(store: MemoryTransport, name: string): { value: string; pttl: number } | undefined {
  return store.entries().find(({ key }) => key === `lock:${name}`);
}

/** Applies a treatment to the next request only. */
export function treatFirst(treatment: Treatment): Wire["treat"] {
  const treatments = [treatment];
  return () => treatments.shift();
}

/** Returns a function that gives the milliseconds since this call. */
export function startStopwatch(clock: Clock): () => number {
  const startedAt = clock.monotonic();
  return () => clock.monotonic() - startedAt;
}

/** A `waitUntil` option, and the promises that it has received. */
export function recordWaitUntil(): { promises: Promise<unknown>[]; waitUntil(promise: Promise<unknown>): void } {
  const promises: Promise<unknown>[] = [];
  return { promises, waitUntil: (promise) => void promises.push(promise) };
}

/** Reads the first result of `list()`, which sends nothing until it is iterated. */
export function listFirst(locks: Locks): Promise<IteratorResult<unknown>> {
  return locks.list()[Symbol.asyncIterator]().next();
}
