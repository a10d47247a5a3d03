// A deployed Worker's clock stands still during CPU work. The timeout of the next request counts from that stale time, and
// so can end before the request has even been sent.
import { type Clock, platformClock } from "../../api/clock.ts";
import { isLockError } from "../../api/errors.ts";
import { isWorkerd } from "../workerd.ts";

declare const scheduler: { wait(ms: number): Promise<void> };

/** A clock that advances by more than this during `scheduler.wait(0)` has jumped, in milliseconds. */
const MIN_JUMP = 100;

/** The clock never passes a pending timer, so a single step without a jump may only have met one. */
const STEPS_WITHOUT_JUMP = 2;

/**
 * The check of the requests that start together. Two checks would hold back each other's clock. It is only kept for one
 * microtask, because it would never settle for another of the Worker's requests.
 */
let currentCheck: Promise<boolean> | undefined;

/** Sends a lease's request, and once more if it has failed although the clock was behind. */
export function sendDespiteStaleClock<T>(clock: Clock, send: () => Promise<T>): Promise<T> {
  if (clock !== platformClock || !isWorkerd()) return send();

  // This has to start first, because a failure moves the clock too.
  const wasBehind = startCheck();
  return send().catch(async (error) => {
    if (!isLockError(error, "BACKEND")) throw error;
    if (!(await wasBehind)) throw error;
    return send();
  });
}

function startCheck(): Promise<boolean> {
  if (currentCheck) return currentCheck;

  currentCheck = catchUpClock().catch(() => false);
  void Promise.resolve().then(() => (currentCheck = undefined));
  return currentCheck;
}

/** Lets the clock advance to the real time, and resolves to whether it was behind. */
async function catchUpClock(): Promise<boolean> {
  let wasBehind = false;
  for (let quietSteps = 0; quietSteps < STEPS_WITHOUT_JUMP; ) {
    const before = platformClock.monotonic();
    await scheduler.wait(0);

    const hasJumped = platformClock.monotonic() - before > MIN_JUMP;
    wasBehind ||= hasJumped;
    quietSteps = hasJumped ? 0 : quietSteps + 1;
  }
  return wasBehind;
}
