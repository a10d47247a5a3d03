import { type MemoryTransport, memory } from "../../../adapters/memory.ts";
import { createLocks, type LockEvent, type Locks, type LocksOptions } from "../../../src/index.ts";
import { type VirtualClock, virtualClock } from "../../../src/testing/virtual-clock.ts";
import { type Wire, wire } from "./wire.ts";

/** Locks on an in-memory backend behind a simulated network, all on one virtual clock. */
export interface VirtualLocks {
  clock: VirtualClock;
  store: MemoryTransport;
  network: Wire;
  locks: Locks;
  /** A competing client with the same backend and clock, but without network faults or pub/sub. */
  rival: Locks;
  events: LockEvent[];
}

export function virtualLocks(options: LocksOptions = {}, seed = 1): VirtualLocks {
  const clock = virtualClock(seed);
  const store = memory({ clock });
  const network = wire(store, clock);
  const events: LockEvent[] = [];
  const locks = createLocks(network, { clock, onEvent: (event) => void events.push(event), ...options });
  const rival = createLocks({ set: store.set, eval: store.eval }, { clock });
  return { clock, store, network, locks, rival, events };
}

/** Like `virtualLocks`, but a multi-key call takes its names one by one and then joins them. */
export function virtualLocksWithoutGetMany(options: LocksOptions = {}): VirtualLocks {
  const all = virtualLocks(options);
  delete all.network.getMany;
  return all;
}

/** The lock keys in this store, excluding the record keys. */
export function lockKeys(store: MemoryTransport): string[] {
  return store.entries().flatMap(({ key }) => (key.startsWith("lock:") ? [key] : []));
}

/** The held names as one string, such as "abc". */
export const heldNames = (store: MemoryTransport): string => lockKeys(store).sort().join("").replaceAll("lock:", "");
