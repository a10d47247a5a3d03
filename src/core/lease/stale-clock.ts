// A deployed Worker's clock does not advance during CPU work. The timeout of the next request counts from that stale
// time, and so can end before the request has even been sent.
import { platformClock } from "../../api/clock.ts";
import { isLockError } from "../../api/errors.ts";
import { withTimeout } from "../send/timers.ts";
import { isWorkerd } from "../workerd.ts";
import type { Hold } from "./hold.ts";

declare const scheduler: { wait(ms: number): Promise<void> };

/** A clock that advances by more than this during `scheduler.wait(0)` has jumped, in milliseconds. */
const MIN_JUMP = 100;

/** The clock never passes a pending timer, so a single step without a jump may only have met one. */
const STEPS_WITHOUT_JUMP = 2;

/** The time of the last jump, if the clock was not behind. */
const NEVER = -Infinity;

/**
 * The check of the requests that start together. Two checks would hold back each other's clock. It is only kept for one
 * microtask, because it would never settle for another of the Worker's requests.
 */
let currentCheck: Promise<number> | undefined;

/** Sends a lease's request, and once more if it has failed because the clock was behind. */
export function sendDespiteStaleClock<T>({ context, first }: Hold, send: () => Promise<T>): Promise<T> {
  const { clock } = context;
  if (clock !== platformClock || !isWorkerd()) return send();

  // This has to start first, because a failure moves the clock too.
  const jumpedAt = startCheck();
  return send().catch(async (error) => {
    if (!isLockError(error, "BACKEND")) throw error;

    // The two requests share one timeout, so that an outage takes no longer to report than anywhere else.
    const timeLeft = (await jumpedAt) + first.settings.commandTimeout - clock.monotonic();
    if (timeLeft <= 0) throw error;

    return withTimeout(clock, timeLeft, send()).catch((thrown) => {
      throw isLockError(thrown) ? thrown : error;
    });
  });
}

function startCheck(): Promise<number> {
  if (currentCheck) return currentCheck;

  currentCheck = catchUpClock().catch(() => NEVER);
  void Promise.resolve().then(() => (currentCheck = undefined));
  return currentCheck;
}

/** Lets the clock advance to the real time, and resolves to the time after its last jump. */
async function catchUpClock(): Promise<number> {
  let jumpedAt = NEVER;
  for (let quietSteps = 0; quietSteps < STEPS_WITHOUT_JUMP;) {
    const before = platformClock.monotonic();
    await scheduler.wait(0);

    const now = platformClock.monotonic();
    const hasJumped = now - before > MIN_JUMP;
    if (hasJumped) jumpedAt = now;
    quietSteps = hasJumped ? 0 : quietSteps + 1;
  }
  return jumpedAt;
}
