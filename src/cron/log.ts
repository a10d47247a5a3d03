// What `schedule` prints without `onError`. It never prints the error object, which may carry a request's credentials.
import { isLockError } from "../api/errors.ts";
import { formatError, truncate } from "../backend/redact.ts";
import { printMessage } from "../core/default-log.ts";

/** Each matches the start of something that may be a secret, which is kept, and then its rest, which is cut. */
const SECRET_PARTS = [
  /(:\/\/[^\s/?#]*[/?#])\S+/g,
  /(\?)[\w%.[\]-]+=\S*/g,
  /(\bCommand (?:failed|timed out|was)[^:\n]{0,80}: ).*/g,
  /(\bparams: ).*/s,
  // How each runtime's `fetch` rejects a URL or a header.
  /(parse URL from |Invalid URL: |includes credentials: |\bHeaders\.\w+: |[Ii]nvalid (?:header )?value: ).*/s,
];

/** A stack frame that has a position, but not in a package or the runtime. */
const APPLICATION_FRAME = /^ +(at(?!.*(?:node_modules|[ (](?:node|ext):)) .+:\d+\)?)$/m;

/** The name is not masked, because it comes from the application's code, and not from a request. */
export function logError(name: string, error: unknown): void {
  const [, frame = ""] = APPLICATION_FRAME.exec(`${Object(error).stack}`) ?? [];
  const reason = isLockError(error) ? error.message : `${describeError(error)} ${frame}`;
  printMessage(`Scheduled job ${JSON.stringify(name)} failed: ${reason.trim()}`);
}

function describeError(error: unknown, depth = 3): string {
  const { code, cause, errors, stderr } = Object(error);
  let text = formatError(error, 0).replace("[object Object]", 'an object without a message, which "onError" would get');
  // A command can have several lines, and only `stderr` shows where its output begins.
  if (stderr !== undefined) text = text.replace(/(?<=^Command .*\n).*/s, () => formatError(stderr ?? ""));
  for (const part of SECRET_PARTS) text = text.replace(part, "$1…");
  if (code && !text.includes(formatError(code))) text += ` (code ${formatError(code)})`;

  const reason = cause ?? errors?.[0];
  return reason && depth > 0 ? `${truncate(text)} (cause: ${describeError(reason, depth - 1)})` : truncate(text);
}
