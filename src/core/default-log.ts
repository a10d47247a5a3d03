// Prints failures and losses for an instance without `onEvent`.
import type { Clock } from "../api/clock.ts";
import type { LockEvent } from "../api/events.ts";
import { redact } from "../backend/redact.ts";
import { withErrorsIgnored } from "./ignore-errors.ts";

/** The minimum time between two lines of one kind, in milliseconds. */
const LOG_INTERVAL = 10_000;

/** Letters that run into capitals or digits, or too many of them, may be the start of a secret. */
const LEADING_WORD = /^[A-Za-z][a-z]{0,19}(?![A-Za-z\d])/;

/** Without a leading word, a name is recognized by this many of its first characters. */
const RECOGNIZED_LENGTH = 6;

/** On the wall clock. All instances share it, because a Worker may create one for each request. */
const printedAtByKind = /* @__PURE__ */ new Map<string, number>();

export function logEvent({ name, error, reason, during }: LockEvent, clock: Clock): void {
  if (!error) return;
  if (reason === "closed") return;

  const kind = reason ?? during;
  const now = clock.now();
  // The wall clock may have been set back.
  if (Math.abs(now - (printedAtByKind.get(kind) ?? -Infinity)) < LOG_INTERVAL) return;
  printedAtByKind.set(kind, now);

  const line = shortenName(error.message, name).replace(/\s+/g, " ");
  // biome-ignore lint/suspicious/noConsole: without `onEvent`, nobody else would report it.
  withErrorsIgnored(() => console.error(`holdfast: ${line}`))();
}

/** Leaves only the name's leading word wherever it occurs, because the rest may be a secret. */
function shortenName(message: string, name: string): string {
  const [word = ""] = LEADING_WORD.exec(name) ?? [];
  if (word === name) return message;

  const shortName = `${word}…`;
  const spellings = [JSON.stringify(name).slice(1, -1), name].flatMap((spelling) => [spelling, redact(spelling)]);
  let text = message;
  for (const spelling of spellings) text = text.replaceAll(spelling, shortName);

  // The backend's part of the message may have truncated the name, or escaped it in another way.
  const startLength = word ? word.length + 1 : RECOGNIZED_LENGTH;
  const endings = spellings.map((spelling) => spelling.slice(startLength));
  const [before, ...rests] = text.split(name.slice(0, startLength));
  return [before, ...rests.map((rest) => removeEnding(rest, endings))].join(shortName);
}

/** Removes as much of a name's ending as `text` starts with, which may include quotes, and then all up to the next quote. */
function removeEnding(text: string, endings: string[]): string {
  const matched = Math.max(...endings.map((ending) => measureCommonStart(text, ending)));
  return text.slice(matched).replace(/^[^'"]*/, "");
}

function measureCommonStart(first: string, second: string): number {
  let length = 0;
  while (length < first.length && first[length] === second[length]) length++;
  return length;
}
