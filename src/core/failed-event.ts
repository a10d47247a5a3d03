import type { LockFailureEvent } from "../api/events.ts";
import type { LockTarget } from "../backend/store.ts";
import type { Context } from "./context.ts";

interface Details extends Pick<LockFailureEvent, "during" | "error" | "retrying" | "repeated"> {
  /** The time from which the event's `ms` counts, on the monotonic clock. */
  since: number;
  attempts?: number;
}

/** Emits a `failed` event for a caller that has no lease. A lease has its own owner and start, so it uses `HeldLock.emit`. */
export function emitFailure(
  { emit, clock }: Pick<Context, "emit" | "clock">,
  { keys, settings }: LockTarget,
  { since, attempts = 1, ...details }: Details,
): void {
  const ms = clock.monotonic() - since;
  emit({ type: "failed", name: keys.name, ms, attempts, owner: settings.owner, ...details });
}
