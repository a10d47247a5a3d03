import type { Clock, Lease, Locks } from "../../../src/index.ts";
import type { VirtualClock } from "../../../src/testing/virtual-clock.ts";
import type { VirtualQuorum } from "./quorum.ts";
import type { Treatment, Wire } from "./wire.ts";

/** The server is down. This error does not say whether anything was executed before the connection failed. */
export const DOWN: Treatment = { refuses: new Error("connect ECONNREFUSED 127.0.0.1:6379") };

/** A transient error that guarantees that nothing was executed. */
export const LOADING: Treatment = { refuses: new Error("LOADING Redis is loading the dataset in memory") };

export function sleep(clock: VirtualClock, ms: number): Promise<void> {
  return new Promise((resolve) => void clock.timer(ms, resolve));
}

/** Records when the lease's signal fires, on the monotonic clock. */
export function recordAborts({ clock }: { clock: VirtualClock }, { signal }: Lease): number[] {
  const at: number[] = [];
  signal.addEventListener("abort", () => at.push(clock.monotonic()));
  return at;
}

/** Simulates a client in a Worker. When a request ends, its timers never fire and code waiting on them hangs. */
export function workerClient(all: VirtualQuorum): {
  wires: Wire[];
  locks: Locks;
  endRequest(pause: number): Promise<void>;
} {
  let over = false;
  const timer: Clock["timer"] = (ms, callback) => all.clock.timer(ms, () => over || callback());
  return {
    ...all.client({ clock: { ...all.clock, timer } }),
    /** Ends the current request. The next one starts after `pause` milliseconds. */
    async endRequest(pause) {
      over = true;
      await all.clock.advance(pause);
      over = false;
    },
  };
}
