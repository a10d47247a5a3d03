import { LockOptionsError } from "../api/errors.ts";
import type { AcquireOptions, Duration, WaitUntil } from "../api/options.ts";
import { DEFAULT_RETRY } from "../core/backoff.ts";
import type { Internals } from "../core/context.ts";
import { type Settings, SOLE_HOLDER } from "../core/settings.ts";
import { readDuration, readObject, rejectIfSeconds, rejectUnsupported } from "../core/validation.ts";
import { type FlightSettings, MONTH, readFlightOptions, readKeep } from "./options.ts";

/** Options for `cached`. A duration is in milliseconds or a string such as `"5m"`. */
export interface CachedOptions<Value, Result> {
  /** How long a result is fresh, from the start of its computation. With `stale`, from 0 (no cache) to 30 days. */
  keep: Duration;
  /**
   * How much longer callers receive the result immediately, while one of them refreshes it in the background.
   * @default 0
   */
  stale?: Duration | undefined;
  /**
   * Serializes the computed value to the string that is stored, so encrypt any secrets here.
   * @default `JSON.stringify`, except that it throws for a `Response` with a status of 400 or above
   */
  encode?: ((value: Value) => string | Promise<string>) | undefined;
  /**
   * Deserializes that string for every caller. If it throws on a stored result, the call treats that as a miss.
   * @default `JSON.parse`
   */
  decode?: ((text: string) => Result | Promise<Result>) | undefined;
  /**
   * How long a crashed computation delays the others. Work that blocks the event loop for longer is not stored.
   * @default "5s"
   */
  ttl?: Duration | undefined;
  /**
   * How long a computation may take, and at least `ttl`. After that, it continues unstored, and another caller computes.
   * @default "1m"
   */
  maxHold?: Duration | undefined;
  /**
   * How long a call retries while the backend is unavailable, before it computes without the lock.
   * @default "2s"
   */
  maxOutage?: Duration | undefined;
  /**
   * Receives a promise for the call and for its refresh, so that a serverless runtime finishes them after the response.
   * @default the instance's `waitUntil`
   */
  waitUntil?: WaitUntil | undefined;
}

/** The validated options of `cached`. Durations are in milliseconds. */
export interface CacheSettings<Value, Result> {
  readonly keep: number;
  readonly stale: number;
  readonly maxHold: number;
  readonly flight: FlightSettings<Value, Result>;
  /** Not validated yet, because that needs an open instance. */
  readonly lockOptions: AcquireOptions;
}

const CACHE_OPTIONS = ["keep", "stale", "encode", "decode", "ttl", "maxHold", "maxOutage", "waitUntil"];
const USE_SINGLE_FLIGHT = "Use singleFlight() for that.";

const WHY_LOST: Settings["whyLost"] = {
  expired: 'it expired. Increase "ttl", or avoid blocking the event loop',
  "max-hold": 'the work took longer than "maxHold". Give it a timeout, or increase "maxHold"',
};

export function readCacheOptions<Value, Result>(options: CachedOptions<Value, Result>): CacheSettings<Value, Result> {
  rejectUnsupported("cached", options, ["accept", "fresh"], USE_SINGLE_FLIGHT);
  const given = readObject(options ?? {}, "options", CACHE_OPTIONS) as typeof options;
  if (typeof given.keep === "function") {
    throw new LockOptionsError(`cached() does not support a function as "keep". ${USE_SINGLE_FLIGHT}`);
  }

  const { encode, decode, ttl = 5000, maxHold = 60_000, maxOutage = 2000, waitUntil } = given;
  const keep = readKeep(given.keep);
  rejectIfSeconds("stale", given.stale);
  const stale = readDuration("stale", given.stale ?? 0, 0, MONTH - keep);
  return {
    keep,
    stale,
    maxHold: readDuration("maxHold", maxHold, 1, Infinity),
    flight: readFlightOptions({ keep: `${keep + stale}ms`, encode, decode, onFailure: "fail" }),
    lockOptions: { ...SOLE_HOLDER, fence: true, ttl, maxHold, maxOutage, waitUntil },
  };
}

/** The wait outlasts one computation that hangs, a crash and one more computation. Throws after `close`. */
export function resolveCacheSettings({ settingsFor }: Internals, lockOptions: AcquireOptions): Settings {
  const settings = settingsFor(lockOptions, { heldBy: "callback" });
  const wait = 2 * settings.maxHold + settings.ttl;
  return { ...settings, wait, maxAttempts: Infinity, retry: DEFAULT_RETRY, signal: undefined, whyLost: WHY_LOST };
}
