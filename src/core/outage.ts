import type { LockBackendError } from "../api/errors.ts";
import { backendError, hintFor } from "../backend/backend-error.ts";
import { classify, type Failure } from "../backend/failures.ts";
import type { Caller } from "../backend/store.ts";
import type { Context } from "./context.ts";
import type { Settings } from "./settings.ts";

type Call = Caller & { readonly settings: Settings };

/** The minimum time between two `failed` events of a call that keeps waiting, in milliseconds. */
const REPORT_INTERVAL = 30_000;

/** The failed attempts of one call. Keeps the most useful reason, and reports it to `onEvent`. */
export class Outage {
  failure: Failure | undefined;
  readonly #context: Context;
  readonly #caller: Call;
  #isOngoing = false;
  /** Whether the call has retried since the last response. One last attempt that the wait cut short is no outage. */
  hasRetried = false;
  /** The last failure since the last response, other than an attempt that the end of the wait cut short. */
  cause: Failure | undefined;
  #isReported = false;
  #reportedAt = -Infinity;

  constructor(context: Context, caller: Call) {
    this.#context = context;
    this.#caller = caller;
  }

  /** Records why an attempt failed, but keeps the previous reason if the end of the wait cut this attempt short. */
  record(failure: Failure, isCutShort = false): void {
    const { waits, settings } = this.#caller;
    this.#isOngoing = true;
    if (!isCutShort || failure.refused) this.cause = failure;
    if (this.failure && isCutShort && !failure.refused) return;
    const mayBeTooShort = isCutShort && waits && settings.wait < settings.commandTimeout;
    this.failure = mayBeTooShort
      ? { ...failure, hint: `${hintFor(this.#context.store, failure)}. "wait" may also be too short for a round trip` }
      : failure;
  }

  /** The backend has responded, so the next failure starts a new outage. */
  end(): void {
    this.#isOngoing = this.hasRetried = this.#isReported = false;
    this.cause = undefined;
  }

  /** Call this before each retry, or a long wait would hide the outage until it ends. */
  reportIfDue(attempts: number): void {
    const { emit, clock } = this.#context;
    this.hasRetried = this.#isOngoing;
    if (emit && this.#isOngoing && clock.monotonic() - this.#reportedAt >= REPORT_INTERVAL)
      this.report(attempts, { retrying: true });
  }

  /** Emits a `failed` event, and returns its error. */
  report(attempts: number, more?: { retrying: true }): LockBackendError {
    const { emit, clock, store } = this.#context;
    const { keys, settings, calledAt } = this.#caller;
    const { name } = keys;
    const failure = this.failure ?? classify("no attempt got a usable response");
    const error = backendError(store, name, "acquire lock", failure);
    const repeated = this.#isReported && { repeated: true };
    this.#isReported = true;
    this.#reportedAt = clock.monotonic();
    const event = { name, ms: this.#reportedAt - calledAt, attempts, owner: settings.owner, error };
    emit?.({ type: "failed", ...event, during: "acquire", ...more, ...repeated });
    return error;
  }
}
