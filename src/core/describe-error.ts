// Describes an application's error for the log. It never prints the error object, which may carry a request's credentials.
import { isLockError } from "../api/errors.ts";
import { formatError, redactTokensAndSettings, truncate } from "../backend/redact.ts";

/** Each matches the start of something that may be a secret, which is kept, and then its rest, which is cut. */
const SECRET_PARTS = [
  /(:\/\/[^\s/?#&;]*[/?#&;])\S+/g,
  /([?&])[\w%.[\]-]+=\S*/g,
  /(\bCommand(?: failed| timed out| was|'s std)[^:\n]{0,80}: ).*/g,
  // How `JSON.parse` and Node.js quote their input.
  /(^Unexpected token '.', ).{1,80}(?= is not valid JSON)/s,
  /(\bReceived (?:type string \()?)'.*/s,
  // A query's parameters, and then how each runtime's `fetch` and node-fetch reject a URL or a header.
  /(\bparams: |parse URL from |Invalid URL: |includes credentials: |API cannot load: ).*/s,
  /(\bHeaders\.\w+: |[Ii]nvalid (?:header name|(?:header )?value): ).*|^.*(?= is not a legal HTTP header)/s,
];

/** A stack frame that has a position, but not in a package or the runtime. */
const APPLICATION_FRAME = /^ +(at(?!.*(?:node_modules|[ (](?:node|ext):)) .+:\d+\)?)$/m;

/** Returns the error's message, its causes and the application's own stack frame. */
export function describeError(error: unknown): string {
  const [, frame = ""] = APPLICATION_FRAME.exec(`${Object(error).stack}`) ?? [];
  const reason = isLockError(error) ? error.message : `${describeWithCauses(error)} ${frame}`;
  return reason.trim();
}

function describeWithCauses(error: unknown, depth = 3): string {
  const { message, code, cause, errors, cmd, stderr } = Object(error);
  // A command can have several lines, and only `cmd` or `stderr` shows where its output begins.
  let text = formatError(typeof cmd === "string" ? `${message}`.replace(`: ${cmd}`, ": …") : error, 0);
  if (stderr !== undefined) text = text.replace(/^(Command.*?\n).*/s, (_, line) => line + formatError(stderr ?? ""));
  text = redactTokensAndSettings(text).replace("[object Object]", 'an object without a message (see "onError")');
  for (const part of SECRET_PARTS) text = text.replace(part, "$1…");
  if (code && !text.includes(formatError(code))) text += ` (code ${formatError(code)})`;

  const reason = cause ?? errors?.[0];
  return reason && depth > 0 ? `${truncate(text)} (cause: ${describeWithCauses(reason, depth - 1)})` : truncate(text);
}
