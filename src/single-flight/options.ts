import { LockOptionsError } from "../api/errors.ts";
import type { AcquireOptions, Duration } from "../api/options.ts";
import { readDuration, rejectOption, unambiguous } from "../core/settings.ts";

/** Options of `singleFlight`, besides those of a lock. A flight always has a fence, and is never `fair`. */
export interface SingleFlightOptions<Value, Result> extends Omit<AcquireOptions, "fence" | "fair"> {
  /**
   * How long Redis stores the result for other callers: 1 ms to 30 days, or a function from the computed value to that, for
   * example from a token's `expires_in`. `0` stores nothing. A bare number below 1000 is refused, unless a function returns
   * it. A function should return at least 2 s: waiting callers pause for up to 1 s, and may miss a shorter result. If it
   * returns more than 30 days, Redis stores the result for 30 days.
   */
  keep: Duration | ((value: Value) => Duration);
  /**
   * Turns the computed value into a text. Redis stores it for as long as `keep` says, so encrypt secrets. If `encode`
   * throws, the computation has failed.
   * @default `JSON.stringify`
   */
  encode?: ((value: Value) => string | Promise<string>) | undefined;
  /** Turns the text into the result, for every caller, also the one that computed it. @default `JSON.parse` */
  decode?: ((text: string) => Result | Promise<Result>) | undefined;
  /**
   * What waiting callers do if the computation fails. `"retry"`: they try in turn. `"fail"`: they reject with a
   * `SingleFlightError`. Callers that come later compute in any case.
   * @default "retry"
   */
  onFailure?: "retry" | "fail" | undefined;
  /**
   * Accepts only a result whose computation began after this call. However many callers want one, at most one computation is
   * under way, and one more follows. Callers without `fresh` still get the stored result meanwhile. `keep` should be at
   * least 2 s.
   * @default false
   */
  fresh?: boolean | undefined;
  /**
   * Accepts or refuses a stored result. One caller computes a refused result again, and no caller gets back a result that it
   * refused. Not called for a result that this caller computes itself.
   * @default every result will do
   */
  accept?: ((kept: Result) => boolean | Promise<boolean>) | undefined;
  /**
   * Whether all callers of one process with the same `locks` share one wait. Leave it off where requests of a Worker share
   * `locks`: a promise of one request never settles for another.
   * @default true over `ioredis` and `nodeRedis`, false elsewhere
   */
  share?: boolean | undefined;
}

/** The options that only a flight has, checked, with their defaults. */
export interface FlightSettings<Value, Result> {
  encode(value: Value): string | Promise<string>;
  decode(text: string): unknown;
  accept(stored: Result): boolean | Promise<boolean>;
  /** How long Redis stores this value, in milliseconds. */
  lifeOf(value: Value): number;
  readonly fresh: boolean;
  readonly share: boolean | undefined;
  /** Whether another caller's failure ends the wait. */
  readonly failing: boolean;
  /** The longest pause of a waiter, in milliseconds. */
  readonly pause: number;
}

export const FLIGHT_OPTIONS: readonly string[] = ["keep", "encode", "decode", "onFailure", "fresh", "accept", "share"];
const MONTH = 30 * 86_400_000;
/** The longest pause of a waiter that does not know how long Redis will store the result; `retry` has the same default. */
const PAUSE = 1000;

const toJson = (value: unknown): string => (value === undefined ? "" : JSON.stringify(value));
const fromJson = (text: string): unknown => (text === "" ? undefined : JSON.parse(text));

export function readFlight<Value, Result>(options: SingleFlightOptions<Value, Result>): FlightSettings<Value, Result> {
  const {
    keep,
    encode = toJson,
    decode = fromJson,
    onFailure = "retry",
    fresh = false,
    accept = () => true,
    share,
    ...others
  } = Object(options) as typeof options & AcquireOptions;
  if (onFailure !== "retry" && onFailure !== "fail") rejectOption("onFailure", onFailure, '"retry" or "fail"');
  for (const [option, value] of Object.entries({ encode, decode, accept }))
    if (typeof value !== "function") rejectOption(option, value, "a function");
  for (const [option, value] of Object.entries({ fresh, share: share ?? true }))
    if (typeof value !== "boolean") rejectOption(option, value, "a boolean");
  if (others.fence === false)
    throw new LockOptionsError(
      "singleFlight does not support fence: false, because it orders results by fencing token.",
    );
  if (others.fair === true)
    throw new LockOptionsError(
      "singleFlight does not support fair: true. It has no wait queue, because all callers get the same result.",
    );
  const failing = onFailure === "fail";
  const steady = typeof keep === "function" ? undefined : readKeep(keep);
  // A waiter must not sleep for as long as Redis stores the result.
  const pause = Math.min(steady === undefined ? PAUSE : (steady || MONTH) / 2, failing ? PAUSE : MONTH);
  const lifeOf = (value: Value) => steady ?? readLife((keep as (value: Value) => Duration)(value));
  return { encode, decode, accept, fresh, share, failing, lifeOf, pause };
}

/** The value is computed already, and may be a token that nobody gets twice: so this refuses as little as possible. */
function readLife(life: Duration): number {
  return Math.min(MONTH, readDuration("keep", typeof life === "number" ? Math.floor(life) : life, 0, Infinity));
}

function readKeep(keep: unknown): number {
  if (keep === undefined)
    throw new LockOptionsError('"keep" is required: how long to cache the result, such as "5m" (at most 30 days).');
  const bare = Number(typeof keep === "string" ? Number.NaN : keep);
  if (bare > 0 && bare < 1000) rejectOption("keep", keep, unambiguous(bare));
  return readDuration("keep", keep, 0, MONTH);
}
