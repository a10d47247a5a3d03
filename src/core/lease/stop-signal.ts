import type { Lease } from "../../api/lease.ts";
import { onAbort } from "../send/abort-listeners.ts";
import { lossOf } from "./lost-error.ts";

/** Returns a view of the lease whose signal also aborts with `stop`. Losing the lock aborts `stop`. */
export function withStopSignal(lease: Lease, stop: AbortController): Lease {
  onAbort(lease.signal, () => stop.abort(lease.signal.reason));
  // Reading `lease.signal` checks the clock, which detects an expiry while the event loop was blocked.
  return Object.create(lease, { signal: { get: () => (lossOf(lease.signal) ? lease.signal : stop.signal) } });
}
