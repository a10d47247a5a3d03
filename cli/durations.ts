import { DAY, isCommonSeconds, parseDuration } from "../src/core/duration.ts";
import { usageError } from "./exits.ts";

/** Whether this is a small number without a unit, which may have been meant as seconds. */
export function isAmbiguous(text: string): boolean {
  const bare = Number(text);
  return bare > 0 && bare < 1000;
}

function rejectIfAmbiguous(flag: string, text: string): void {
  if (!isAmbiguous(text) && !isCommonSeconds(text)) return;
  const bare = Number(text);
  throw usageError(`${flag} ${bare} is ambiguous. Write ${bare}s for seconds, or ${bare}ms for milliseconds.`);
}

export function durationOption(flag: string, text: string): number | string {
  rejectIfAmbiguous(flag, text);
  return /^(forever|infinity)$/i.test(text.trim()) ? Infinity : text;
}

/** Parses a duration that the library does not validate into milliseconds. */
export function parseMilliseconds(flag: string, text: string, min: number, max: number): number {
  rejectIfAmbiguous(flag, text);
  return parseInRange(flag, text, min, max);
}

/** Accepts any bare number, because a timeout that is too short fails loudly. */
export function parseTimeout(text: string): number {
  return parseInRange("--timeout", text, 1, DAY);
}

function parseInRange(flag: string, text: string, min: number, max: number): number {
  const ms = Math.round(parseDuration(text));
  if (ms >= min && ms <= max) return ms;
  throw usageError(
    `invalid ${flag} ${JSON.stringify(text)}: expected a duration from ${min}ms to ${max / 3_600_000}h, such as "250ms", "30s" or "5m".`,
  );
}
