// Describes an application's error for the log. It never prints the error object, which may carry a request's credentials.
import { isLockError } from "../api/errors.ts";
import { formatError, redactTokensAndSettings } from "../backend/redact.ts";

/** Each matches the start of something that may be a secret, which is kept, and then its rest, which is cut. */
const SECRET_PARTS = [
  // Drizzle's parameters. The search ends at the next start, so that it takes linear time.
  /(Failed query: (?:(?!Failed query: ).)*?params: ).*/s,
  /(:\/\/[^\s/?#&;]*[/?#&;])\S+/g,
  /([?&])[\w%.[\]-]+=\S*/g,
  /(\bCommand(?: failed| timed out| was|'s std)[^:\n]{0,80}: ).*/g,
  // How `JSON.parse` and Node.js quote their input.
  /(^Unexpected token '.', ).{1,80}(?= is not valid JSON)/s,
  /(\bReceived (?:type string \()?)'.*/s,
  // How each runtime's `fetch` and node-fetch reject a URL or a header.
  /(parse URL from |Invalid URL: |includes credentials: |API cannot load: ).*/s,
  /(\bHeaders\.\w+: |[Ii]nvalid header (?:name|value): |\bHeader \S+ has invalid value: ).*|^.*(?= is not a legal HTTP header)/s,
];

/** The source lines and the arguments in Prisma's validation error. No value in them has a raw line break. */
const PRISMA_ROW = /(` invocation)(?::| in)\n(?:(?!` invocation(?::| in)\n).)*?\}\)?\n\n/gs;
const COLOR = /\p{Cc}\[[\d;]*m/gu;

/** A stack frame that has a position, but not in a package, the runtime or a URL with a login. */
const APPLICATION_FRAME = /^ +(at(?!.*(?:node_modules|[ (](?:node|ext):|:\/\/[^\s/]*@)) .+:\d+:\d+\)?)$/gm;

/** A message can have any number of lines that resemble frames, but the real ones come last. */
const MAX_SEARCHED_FRAMES = 100;

/** Returns the error's message, its causes and the application's own stack frame. Never throws. */
export function describeError(error: unknown): string {
  try {
    return isLockError(error) ? error.message : `${describeWithCauses(error)} ${findFrame(error)}`.trim();
  } catch {
    return "an unreadable error";
  }
}

/** The stack starts with the message as it was at first. The application may have added to it since. */
function findFrame(error: unknown): string {
  const frames = Array.from(`${Object(error).stack}`.matchAll(APPLICATION_FRAME), ([, frame = ""]) => frame);
  return frames.slice(-MAX_SEARCHED_FRAMES).find((frame) => !messageOf(error).includes(frame)) ?? "";
}

function describeWithCauses(error: unknown, depth = 3): string {
  const { code, cause, errors, cmd, stderr } = Object(error);
  let text = messageOf(error);
  // A command can have several lines, and only `cmd` or `stderr` shows where its output begins.
  if (typeof cmd === "string") text = text.replace(`: ${cmd}`, ": …");
  text = formatError(cutRows(text) || error, 0);
  if (stderr !== undefined) {
    text = text.replace(/^(Command.*?\n).*/s, (_, line) => line + formatError(cutRows(`${stderr ?? ""}`)));
  }
  text = redactTokensAndSettings(text).replace("[object Object]", 'an object without a message (see "onError")');
  for (const part of SECRET_PARTS) text = text.replace(part, "$1…");
  if (code && !text.includes(formatError(code))) text += ` (code ${formatError(code)})`;

  const reason = cause ?? errors?.[0];
  return reason && depth > 0 ? `${shorten(text)} (cause: ${describeWithCauses(reason, depth - 1)})` : shorten(text);
}

function messageOf(error: unknown): string {
  const { message } = Object(error);
  return typeof message === "string" ? message : "";
}

/** Call this before any redaction, which could remove a row's end. */
const cutRows = (text: string): string => text.replace(COLOR, "").replace(PRISMA_ROW, "$1: … ");

/** Keeps the end too, because commands and ORMs give their reason last. Call this after all redaction. */
function shorten(text: string): string {
  return text.length > 1000 ? `${text.slice(0, 800)} … ${text.slice(-200)}` : text;
}
