import type { Timer } from "../api/clock.ts";
import type { Done } from "../backend/store.ts";
import type { Acquisition } from "../core/acquire/acquisition.ts";
import { addCommitment } from "../core/commitment.ts";
import { closedError } from "../core/context.ts";
import { onAbort } from "../core/send/abort-listeners.ts";
import type { Job } from "./job.ts";

/**
 * Decides when `close` and the signal end the wait of a scheduled call. Until the call has sent a start, they do so
 * immediately, so that another instance runs the job. Afterward it is committed, because the others would skip the run.
 */
export class StopGuard {
  readonly #job: Job;
  readonly #acquisition: Acquisition<Done>;
  #removeAbortListener: (() => void) | undefined;
  #endCommitment: (() => void) | undefined;
  #abortTimer: Timer | undefined;

  /** The acquisition must not have the job's signal. */
  constructor(job: Job, acquisition: Acquisition<Done>) {
    this.#job = job;
    this.#acquisition = acquisition;
  }

  /** Call this when the wait begins. */
  listen(): void {
    const { context, settings } = this.#job;
    this.#removeAbortListener = onAbort(settings.signal, () => this.#onAbort());
    this.#acquisition.wait.onClose = this.#onClose;
    if (context.closing) this.#onClose();
  }

  /** Whether the wait was ended although the call was committed. */
  get hasBrokenCommitment(): boolean {
    return !!this.#endCommitment && !!this.#acquisition.wait.cancellation.cancelled;
  }

  /** Call this before sending a start. It throws if the wait has been ended. */
  commit(): void {
    const { wait } = this.#acquisition;
    wait.cancellation.throwIfCancelled();
    this.#endCommitment ??= addCommitment(this.#job.context, wait.until);
  }

  /** Call this once the wait has failed or the lease has ended. */
  end(): void {
    this.#endCommitment?.();
  }

  /** Call this as soon as the wait has ended. */
  stopListening(): void {
    this.#removeAbortListener?.();
    this.#abortTimer?.cancel();
  }

  /** `close` itself ends a committed call's wait, after its grace. */
  readonly #onClose = (): void => {
    if (!this.#endCommitment) this.#acquisition.wait.cancellation.cancel(closedError());
  };

  #onAbort(): void {
    const { context, settings } = this.#job;
    const cancel = () => this.#acquisition.wait.cancellation.cancel(settings.signal?.reason);
    if (this.#endCommitment) this.#abortTimer = context.background.timer(settings.commandTimeout, cancel);
    else cancel();
  }
}
