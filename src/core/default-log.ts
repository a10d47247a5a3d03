// Prints failures and losses for an instance without `onEvent`.
import type { Clock } from "../api/clock.ts";
import type { LockEvent } from "../api/events.ts";
import { withErrorsIgnored } from "./ignore-errors.ts";
import { maskName, shortenName } from "./mask-name.ts";

/** The minimum time between two lines with the same kind and shown name, in milliseconds. */
const LOG_INTERVAL = 10_000;

/** How many names of one kind are printed per interval, so that an outage cannot print a line for every user. */
const MAX_NAMES_PER_KIND = 100;

/** When each shown name was printed, on the wall clock. All instances share it, because a Worker may create one for each request. */
const recentNamesByKind = /* @__PURE__ */ new Map<string, Map<string, number>>();

interface Line {
  /** One of a fixed set of words, such as the reason of a loss. */
  kind: string;
  /** The lock's name, which `message` must quote with `JSON.stringify`. */
  name: string;
  message: string;
  /** The part of `message` that a backend wrote. It follows the quoted name. */
  backendText?: string | undefined;
}

export function logEvent({ name, error, reason, during }: LockEvent, clock: Clock): void {
  if (!error) return;
  if (reason === "closed") return;

  const backendText = error.code === "BACKEND" ? (error.cause as Error).message : undefined;
  printLine({ kind: reason ?? during, name, message: error.message, backendText }, clock);
}

/** Prints a message without the part of the name that may be a secret, unless such a line was printed recently. */
export function printLine({ kind, name, message, backendText }: Line, clock: Clock): void {
  const now = clock.now();
  const recentNames = refreshRecentNames(kind, now);
  const shortName = shortenName(name);
  if (recentNames.has(shortName)) return;
  if (recentNames.size >= MAX_NAMES_PER_KIND) return;
  recentNames.set(shortName, now);

  printMessage(maskName(message, name, backendText));
}

/** Prints a message on one line. */
export function printMessage(message: string): void {
  // biome-ignore lint/suspicious/noConsole: without `onEvent`, nobody else would report it.
  withErrorsIgnored(() => console.error(`holdfast: ${message.replace(/\s+/g, " ")}`))();
}

/** Forgets the names of this kind that may be printed again, and returns the others. */
function refreshRecentNames(kind: string, now: number): Map<string, number> {
  const recentNames = recentNamesByKind.get(kind) ?? new Map<string, number>();
  recentNamesByKind.set(kind, recentNames);

  for (const [name, printedAt] of recentNames) {
    // The wall clock may have been set back.
    if (Math.abs(now - printedAt) >= LOG_INTERVAL) recentNames.delete(name);
  }
  return recentNames;
}
