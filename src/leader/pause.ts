import type { Clock } from "../api/clock.ts";
import type { Signal } from "../api/signal.ts";
import { onAbort } from "../core/send/abort-listeners.ts";
import { Cancellation } from "../core/send/cancellation.ts";
import { sleep } from "../core/send/timers.ts";

/** Resolves after `ms`, or as soon as the signal aborts. */
export async function pauseUnlessAborted(clock: Clock, ms: number, signal: Signal): Promise<void> {
  const cancellation = new Cancellation();
  const stopListening = onAbort(signal, () => cancellation.cancel(signal.reason));
  await sleep(clock, ms, cancellation).catch(() => {});
  stopListening();
}
