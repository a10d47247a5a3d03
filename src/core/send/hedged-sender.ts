// What a call does when a response is late. See "Slow responses" in docs/internals/protocol.md.
//
// An unanswered request is either lost or queued behind others. Repeating a queued request lengthens that queue, and a
// backend cannot catch up if late calls cost more than timely ones. So a call repeats a request once, in case its
// connection is dead, and then assumes that the backend is slow.
import type { Clock } from "../../api/clock.ts";
import type { Backend } from "../../backend/backend-error.ts";
import { classify, FailureError, timeoutFailure } from "../../backend/failures.ts";
import type { Cancellation } from "./cancellation.ts";
import { withTimeout } from "./timers.ts";

/** How many command timeouts a call waits before its first repeat, its second, and so on. The last one recurs. */
const REPEAT_INTERVALS = {
  unknown: [1, 6, 12, 24],
  // A repeat could only queue behind the original.
  single: [6, 12, 24],
  // Several connections may be dead, and the adapter bounds its own load.
  pool: [1],
} as const;

type Command<T> = (timeout: number) => Promise<T>;

export type OnSent = (response: Promise<unknown>) => void;

export type OverdueDecision = "keep waiting" | "give up";

/** How long to wait for the response to one command. Times are on the monotonic clock. */
export interface ResponseLimits {
  clock: Clock;
  cancellation: Cancellation | undefined;
  /** The response is overdue one command timeout after this. */
  startedAt: number;
  /**
   * When the command is sent, if earlier ones have used some of its time. The default is `startedAt` and not the clock,
   * because a brief pause would then make our timer fire before an HTTP adapter has aborted the request, and the repeat
   * could use another dead connection.
   */
  sentAt?: number;
  endsAt: number;
  /** Until when the adapter should keep the request open, if a response is still useful after `endsAt`. */
  usefulUntil?: number | undefined;
  /** Whether to send a repeat alongside the original and use the first response. Otherwise, the caller repeats it. */
  repeatsInPlace?: boolean;
  /** If the next repeat would only be due after this time, one is sent before it anyway. */
  lastRepeatAt?: number | undefined;
  /** Called for each copy of the command, right after it has been sent. */
  onSent?: OnSent | undefined;
  /** Called after each command timeout without a response. The default is to keep waiting. */
  onOverdue?(): OverdueDecision;
}

/** Sends the requests of one call, from its first attempt to its release or cleanup, and repeats an overdue one. */
export class HedgedSender {
  readonly #commandTimeout: number;
  readonly #connection: keyof typeof REPEAT_INTERVALS;
  /** How many requests were repeated since the last timely response. */
  #repeats = 0;
  /** Set while the last request has gone unanswered. */
  #isNextARepeat = false;

  constructor(backend: Backend, commandTimeout: number) {
    this.#commandTimeout = commandTimeout;
    this.#connection = connectionKindOf(backend);
  }

  /** A release or cleanup is not a repeat, so after a single unanswered request it can still be repeated early. */
  startRelease(): void {
    this.#isNextARepeat = false;
  }

  /** Sends a command and resolves to its response. If none arrives in time, the outcome is unknown. */
  send<T>(command: Command<T>, limits: ResponseLimits): Promise<T> {
    const { clock, cancellation, startedAt, sentAt = startedAt, endsAt } = limits;
    if (cancellation?.cancelled) return Promise.reject(cancellation.cancelled.reason);

    const timeout = Math.max(1, Math.min(this.#commandTimeout - (sentAt - startedAt), endsAt - sentAt));
    const response = this.#sendCopy(command, limits, timeout);
    return withTimeout(clock, timeout, response, cancellation).catch((thrown) => {
      this.#rethrowUnlessOverdue(thrown, cancellation);
      return this.#keepWaiting(response, command, limits);
    });
  }

  async #keepWaiting<T>(original: Promise<T>, command: Command<T>, limits: ResponseLimits): Promise<T> {
    const { clock, cancellation, startedAt, repeatsInPlace, lastRepeatAt = Infinity } = limits;
    let response = original;
    let repeatAt = startedAt + this.#interval;
    const endsAt = repeatsInPlace ? limits.endsAt : Math.min(limits.endsAt, repeatAt);

    let waitedUntil = Math.min(startedAt + this.#commandTimeout, endsAt);
    while (waitedUntil < endsAt) {
      const now = Math.max(waitedUntil, clock.monotonic());
      if (now >= endsAt) break;
      if (limits.onOverdue?.() === "give up") break;
      // A listener may have reacted to the report of the stall.
      cancellation?.throwIfCancelled();

      waitedUntil = Math.min(now + this.#commandTimeout, endsAt);
      const isLastChance = now <= lastRepeatAt && waitedUntil > lastRepeatAt;
      if (now >= repeatAt || isLastChance) {
        this.#isNextARepeat = true;
        response = firstResponse(response, this.#sendCopy(command, limits, waitedUntil - now));
        repeatAt = now + this.#interval;
      }
      try {
        return await withTimeout(clock, waitedUntil - now, response, cancellation);
      } catch (thrown) {
        this.#rethrowUnlessOverdue(thrown, cancellation);
      }
    }

    this.#isNextARepeat = true;
    throw new FailureError(timeoutFailure(Math.max(1, waitedUntil - startedAt)));
  }

  /** `timeout` is the time until the response is overdue. */
  #sendCopy<T>(
    command: Command<T>,
    { clock, endsAt, usefulUntil = endsAt, onSent }: ResponseLimits,
    timeout: number,
  ): Promise<T> {
    if (this.#isNextARepeat) this.#repeats++;
    this.#isNextARepeat = false;
    // The adapter aborts the first unanswered `fetch` on time, because only that replaces a dead connection.
    if (this.#repeats === 0) return sendCommand(command, timeout, onSent);

    // A repeat stays open for as long as we wait. Other clients only apply the timeout to a command that they cannot send.
    const sentAt = clock.monotonic();
    const keepOpenFor = this.#connection === "unknown" ? Math.min(this.#interval, usefulUntil - sentAt) : 0;
    return sendCommand(command, Math.max(timeout, keepOpenFor), onSent).then((response) => {
      if (clock.monotonic() - sentAt < this.#commandTimeout) this.#repeats = 0;
      return response;
    });
  }

  /** Only after our own timeout can the response still arrive. */
  #rethrowUnlessOverdue(thrown: unknown, cancellation: Cancellation | undefined): void {
    cancellation?.throwIfCancelled();

    const { kind, situation } = classify(thrown);
    if (kind === "timeout") return;
    if (situation === "unanswered") this.#isNextARepeat = true;
    throw thrown;
  }

  /** How long to wait before the next repeat, in milliseconds. */
  get #interval(): number {
    const intervals: readonly number[] = REPEAT_INTERVALS[this.#connection];
    return this.#commandTimeout * (intervals[this.#repeats] ?? Math.max(...intervals));
  }
}

/** An adapter may throw instead of rejecting. */
export function sendCommand<T>(command: Command<T>, timeout: number, onSent: OnSent | undefined): Promise<T> {
  let response: Promise<T>;
  try {
    response = Promise.resolve(command(timeout));
  } catch (thrown) {
    response = Promise.reject(thrown);
  }
  onSent?.(response);
  return response;
}

function connectionKindOf({ transport, handlesLateResponses }: Backend): keyof typeof REPEAT_INTERVALS {
  // Such a store applies its own timeout to each request, so there is no point in waiting longer.
  if (handlesLateResponses) return "pool";

  // A custom adapter may have a `connection` that means something else, such as its client.
  const connection = transport?.connection;
  return connection === "single" || connection === "pool" ? connection : "unknown";
}

/** Resolves to whichever response arrives first. If the earlier request fails, its repeat can still succeed. */
function firstResponse<T>(earlier: Promise<T>, repeat: Promise<T>): Promise<T> {
  return Promise.race([repeat, earlier.catch(() => repeat)]);
}
