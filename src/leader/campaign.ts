import { isLockError } from "../api/errors.ts";
import type { Signal } from "../api/signal.ts";
import { acquire } from "../core/acquire/acquire.ts";
import { Acquisition } from "../core/acquire/acquisition.ts";
import type { Context } from "../core/context.ts";
import { Hold } from "../core/lease/hold.ts";
import type { Settings } from "../core/settings.ts";
import type { Keys } from "../protocol/keys.ts";
import type { LeaderOptions, Task } from "./options.ts";
import { pauseUnlessAborted } from "./pause.ts";
import { ServiceRun } from "./service.ts";
import { Term } from "./term.ts";

/** One call of `lead`. */
interface Candidate {
  keys: Keys;
  /** Its signal aborts when the process leaves the election. */
  settings: Settings & { signal: Signal };
  /** The time between a term or a refusal and the next attempt, in milliseconds. */
  rejoinDelay: number;
  task: Task;
  onError: LeaderOptions["onError"];
  onElected(termSignal: Signal): void;
}

/** Waits for the lock and serves a term, again and again, until the signal aborts. */
export async function campaign(context: Context, candidate: Candidate): Promise<void> {
  const { keys, settings, rejoinDelay } = candidate;
  const { signal: leave } = settings;
  // Until the backend has granted the lock or shown its holder, a refusal probably means a wrong setting.
  let hasJoined = false;

  while (!leave.aborted) {
    const acquisition = new Acquisition(context, keys, settings);
    const grant = await acquire(acquisition).catch((error) => {
      if (leave.aborted) return;

      const isTemporary = isLockError(error, "BACKEND") && (hasJoined || !!acquisition.report.holder);
      if (!isTemporary) throw error;
    });
    hasJoined = true;

    if (grant) await serveTerm(context, Hold.granted(context, acquisition, grant), candidate);
    await pauseUnlessAborted(context.clock, rejoinDelay, leave);
  }
}

/**
 * Runs the task, and keeps the lock until the term has ended and the task has stopped. Another `await` after the release
 * would let `close` resolve before `lead`, and an application that exits then would miss the result of `lead`.
 */
async function serveTerm(context: Context, hold: Hold, candidate: Candidate): Promise<void> {
  const { settings, task, onError, onElected } = candidate;
  const term = new Term(context.clock, hold, settings.signal);
  const run = typeof task === "function" ? task : () => new ServiceRun(context, term, task).run(onError);

  try {
    const { signal } = term.lease;
    // A listener on a signal that has already aborted would never stop the work.
    if (!signal.aborted) {
      onElected(signal);
      await run(term.lease);
    }
    await term.ended;
  } catch (error) {
    term.fail(error, onError);
  }

  // In this order, so that an error handler that hangs cannot block the handover.
  await term.release();
  if (term.errorHandled) await term.errorHandled;
}
