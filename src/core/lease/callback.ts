// Runs the application's callback under a lock, and keeps its work from continuing after the release.
import { LockOptionsError } from "../../api/errors.ts";
import type { Lease } from "../../api/lease.ts";
import { withErrorsIgnored } from "../ignore-errors.ts";
import type { Hold } from "./hold.ts";
import { createLeaseHandle } from "./lease-handle.ts";
import { lossOf, lostErrorWithResult, restoreAbortReason } from "./lost-error.ts";
import type { ResultOnRelease } from "./release.ts";
import { carriesUnreadResponse, isEventStream, lazyKindOf } from "./work-shapes.ts";

/** Runs the callback, and then releases the lock. `prepareRelease` must not reject. */
export async function runAndRelease<T>(
  hold: Hold,
  callback: (lease: Lease) => T | PromiseLike<T>,
  prepareRelease?: (ending: "returned" | "threw") => Promise<ResultOnRelease>,
): Promise<T> {
  let result: T;
  try {
    const returned = callback(createLeaseHandle(hold));
    rejectLazyWork(hold, returned);
    result = await returned;
    if (!hold.acceptsEventStream) rejectEventStream(hold, result);
  } catch (error) {
    abortFailedWork(hold, error);
    const onRelease = prepareRelease ? await prepareRelease("threw") : undefined;
    // The callback's error matters more than a loss or a failed release.
    if (!hold.isLeftToExpire) await hold.releaseQuietly(onRelease);
    throw restoreAbortReason(error, lossOf(hold.signal()));
  }

  const onRelease = prepareRelease ? await prepareRelease("returned") : undefined;
  const loss = await hold.releaseQuietly(onRelease);
  if (loss) throw lostErrorWithResult(loss, result);
  return result;
}

/** Stops the tasks that a failed callback has left running, as after a rejected `Promise.all`. */
export function abortFailedWork(hold: Hold, thrown: unknown): void {
  // Aborting a `fetch` destroys its body, which whoever catches the error may still read.
  if (carriesUnreadResponse(thrown)) return;

  const message = `Aborted the work under lock ${JSON.stringify(hold.first.keys.name)} because its callback threw. Await or catch every task that has the signal.`;
  hold.abort(new DOMException(message, "AbortError"));
}

/** A callback that has released its lock or handed it over does not expect `request` to protect what follows. */
function wasEndedByCallback(hold: Hold): boolean {
  return hold.timeLeft() === 0 && !lossOf(hold.signal());
}

/** An async callback may have finished its work before it returns such a value, so only a direct one is refused. */
function rejectLazyWork(hold: Hold, returned: unknown): void {
  const kind = lazyKindOf(returned);
  if (!kind) return;
  if (wasEndedByCallback(hold)) return;

  throw new LockOptionsError(
    `The callback returned ${kind}, whose work would only run after the lock is released. Finish the work in an async callback, or stream it with respond() from "holdfast/respond".`,
    { lockName: hold.first.keys.name },
  );
}

function rejectEventStream(hold: Hold, result: unknown): void {
  if (!isEventStream(result)) return;
  if (wasEndedByCallback(hold)) return;

  // Nobody else can end this stream.
  withErrorsIgnored(() => result.body?.cancel())();
  throw new LockOptionsError(
    'The callback returned an event stream, which would continue after the lock is released. Use respond() from "holdfast/respond", or return { response } if the stream needs no lock.',
    { lockName: hold.first.keys.name },
  );
}
