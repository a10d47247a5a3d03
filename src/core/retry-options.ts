import type { RetryOptions } from "../api/options.ts";
import { DEFAULT_RETRY } from "./backoff.ts";
import { DAY, hasUnit } from "./duration.ts";
import { checkRange, readDuration, readObject, rejectOption } from "./validation.ts";

/** The `retry` option with all of its fields, and delays in milliseconds. */
export type Retry = typeof DEFAULT_RETRY | ((attempt: number) => number);

/** Validates a `retry` option, and takes the fields that it omits from the inherited one. */
export function mergeRetry(inherited: Retry | undefined, retry: unknown): Retry {
  if (typeof retry === "function") return retry as Retry;

  const base = typeof inherited === "object" ? inherited : DEFAULT_RETRY;
  const given: RetryOptions = readObject(retry, "retry", Object.keys(DEFAULT_RETRY));
  const { factor = base.factor, jitter = base.jitter } = given;
  const givenMin = readDelay("retry.min", given.min);
  const givenMax = readDelay("retry.max", given.max);

  // An inherited bound yields to a given one.
  const min = givenMin ?? Math.min(base.min, givenMax ?? Infinity);
  const max = givenMax ?? Math.max(base.max, min);
  if (max < min) rejectOption("retry.max", given.max, `no shorter than "retry.min", so at least ${min} ms`);

  const mayBeCount = givenMin === undefined && max < Math.min(base.min, DEFAULT_RETRY.min);
  if (mayBeCount && !hasUnit(given.max)) {
    rejectOption("retry.max", given.max, `a delay such as "${max}ms" (to limit the attempts, use "maxAttempts")`);
  }

  return {
    min,
    max,
    factor: checkRange("retry.factor", factor, factor, 1, DAY, "a number"),
    jitter: checkRange("retry.jitter", jitter, jitter, 0, 1, "a number"),
  };
}

/** Unlike in other options, a number may be fractional. */
function readDelay(name: string, delay: unknown): number | undefined {
  if (delay === undefined) return undefined;
  if (typeof delay === "number") return checkRange(name, delay, delay, 0, DAY, "a number");
  return readDuration(name, delay, 0, DAY);
}
