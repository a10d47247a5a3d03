import type { Clock, Timer } from "../api/clock.ts";
import { ResponseTimeout } from "../redis/failures.ts";

/** Cancels a series of requests and pauses: the current step rejects, and no other begins. */
export class Cancellation {
  cancelled: { reason: unknown } | undefined;
  /** Rejects the current step. */
  abandon: ((reason: unknown) => void) | undefined;

  cancel(reason: unknown): void {
    this.cancelled ??= { reason };
    this.abandon?.(reason);
  }
}

/**
 * Calls back if there was no reply for `ms`. After the event loop was blocked, timers run before the replies that
 * have arrived: one more turn lets those count.
 */
export function responseTimer(clock: Clock, ms: number, late: () => void): Pick<Timer, "cancel"> {
  let timer = clock.timer(ms, () => {
    timer = clock.timer(0, late);
  });
  return { cancel: () => timer.cancel() };
}

/** Resolves to the reply to one command. Rejects if there is none within `ms`: the outcome is unknown then. */
export function withTimeout<T>(
  clock: Clock,
  ms: number,
  command: (ms: number) => Promise<T>,
  cancellation?: Cancellation,
): Promise<T> {
  return new Promise<T>((resolve, reject) => {
    if (cancellation?.cancelled) return reject(cancellation.cancelled.reason);
    let timer: Pick<Timer, "cancel"> | undefined;
    const fail = (reason: unknown) => {
      end();
      reject(reason);
    };
    const end = () => {
      timer?.cancel();
      // A late reply must not disturb the next step.
      if (cancellation?.abandon === fail) cancellation.abandon = undefined;
    };
    if (cancellation) cancellation.abandon = fail;
    try {
      command(ms).then((answer) => {
        end();
        resolve(answer);
      }, fail);
      // Set the timer after the command was sent, so as not to delay it. The command may have cancelled itself.
      if (!cancellation?.cancelled) timer = responseTimer(clock, ms, () => fail(new ResponseTimeout(ms)));
    } catch (thrown) {
      fail(thrown);
    }
  });
}

/** Resolves after `ms`, or earlier when `wake` is called. */
export function sleep(
  clock: Clock,
  ms: number,
  cancellation: Cancellation,
  onSleep?: (wake: () => void) => void,
): Promise<void> {
  return new Promise((resolve, reject) => {
    if (cancellation.cancelled) return reject(cancellation.cancelled.reason);
    const abandon = (reason: unknown) => {
      timer.cancel();
      reject(reason);
    };
    const wake = () => {
      timer.cancel();
      if (cancellation.abandon === abandon) cancellation.abandon = undefined;
      resolve();
    };
    const timer = clock.timer(ms, wake);
    cancellation.abandon = abandon;
    onSleep?.(wake);
  });
}
