import { usage } from "./exits.ts";

// The library does not export its parser. A property test keeps the two in agreement.
const UNITS: readonly (readonly [spellings: RegExp, ms: number])[] = [
  [/^(|ms|msecs?|milliseconds?)$/i, 1],
  [/^(s|secs?|seconds?)$/i, 1000],
  [/^m$|^(mins?|minutes?)$/i, 60_000],
  [/^(h|hrs?|hours?)$/i, 3_600_000],
  [/^(d|days?)$/i, 86_400_000],
  [/^(w|weeks?)$/i, 604_800_000],
];

/** Converts a CLI duration to a library option. */
export function durationOption(text: string): number | string {
  return /^(forever|infinity)$/i.test(text.trim()) ? Infinity : text;
}

/** Parses a duration that the library does not validate into milliseconds. */
export function parseMilliseconds(what: string, text: string, min: number, max: number): number {
  const [, digits, unit = ""] = /^(\d+|\d*\.\d+) *([a-z]*)$/i.exec(text.trim()) ?? [];
  const [, size = Number.NaN] = UNITS.find(([spellings]) => unit !== "M" && spellings.test(unit)) ?? [];
  const ms = Math.round(Number(digits) * size);
  if (ms >= min && ms <= max) return ms;
  throw usage(
    `invalid ${what} ${JSON.stringify(text)}: expected a duration from ${min}ms to ${max / 3_600_000}h, such as "250ms", "30s" or "5m".`,
  );
}
