import { parseDuration } from "../src/core/duration.ts";
import { usageError } from "./exits.ts";

/** Converts a CLI duration to a library option. */
export function durationOption(text: string): number | string {
  return /^(forever|infinity)$/i.test(text.trim()) ? Infinity : text;
}

/** Parses a duration that the library does not validate into milliseconds. */
export function parseMilliseconds(what: string, text: string, min: number, max: number): number {
  const ms = Math.round(parseDuration(text));
  if (ms >= min && ms <= max) return ms;
  throw usageError(
    `invalid ${what} ${JSON.stringify(text)}: expected a duration from ${min}ms to ${max / 3_600_000}h, such as "250ms", "30s" or "5m".`,
  );
}
