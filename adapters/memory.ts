/**
 * Locks without Redis, within one process: for tests and demos.
 *
 * @module holdfast/memory
 */
import type { Transport } from "../src/api/transport.ts";
import { MemoryData } from "./memory/data.ts";
import { portOf } from "./twins/all.ts";

/** Options of {@link memory}. */
export interface MemoryOptions {
  /** The server's clock. Pass the clock of `createLocks`. @default the platform's */
  clock?:
    | {
        /** Milliseconds since 1970. */
        now(): number;
      }
    | undefined;
}

/** A key of {@link MemoryTransport.entries}. */
export interface MemoryEntry {
  /** As in Redis: for a lock the prefix and its name. A key beside it has the last fence. */
  key: string;
  /** As in Redis: for a lock its token. What Redis stores in a sorted set is JSON. */
  value: string;
  /** Milliseconds until the key expires. */
  pttl: number;
}

/** A transport without Redis, whose keys a test can read. */
export interface MemoryTransport extends Transport {
  /** All keys that have not expired. */
  entries(): MemoryEntry[];
}

/**
 * Locks without Redis, for tests and demos. Locks over one `memory()` exclude one another. Those over two `memory()`, or in
 * two processes, do not. It runs the same protocol as Redis, script by script: a test runs random commands on both, and
 * compares them.
 *
 * @param options The server's clock, for tests.
 * @example
 * ```ts
 * import { createLocks } from "holdfast";
 * import { memory } from "holdfast/memory";
 *
 * const locks = createLocks(memory());
 * ```
 */
export function memory({ clock }: MemoryOptions = {}): MemoryTransport {
  const data = new MemoryData(() => (clock ?? Date).now());
  return {
    advice:
      "memory() responds immediately, so the clock must have jumped. Advance fake timers with their Async functions",
    async set(key, value, { px }) {
      if (data.get(key) !== undefined) return null;
      data.set(key, value, px);
      return "OK";
    },
    async eval(script, keys, args) {
      const twin = portOf(script);
      if (!twin) throw new Error("ERR memory() can only run holdfast's own scripts");
      return twin(data, keys as [string, string], args);
    },
    wakeups: { listen: async (channel, onMessage) => data.listen(channel, onMessage) },
    entries: () => data.keys().map((key) => ({ key, value: data.get(key) as string, pttl: data.pttl(key) })),
  };
}
