import { ID } from "../protocol/token.ts";

/** Removes lock tokens, URL credentials and bearer tokens from a string. */
export function redact(text: string): string {
  return text
    .replace(new RegExp(`${ID}(?![\\w-])`, "g"), "<token>")
    .replace(/(:\/\/)[^\s"']*@|(Bearer )[^\s"']+/gi, "$1$2<secret>@");
}

/** How many characters of a backend's error a message shows. Servers and clients may repeat the whole request. */
const MAX_SHOWN = 1000;

/** Call this after all redaction, because part of a secret would not be recognized. */
export function truncate(text: string): string {
  return text.length > MAX_SHOWN ? `${text.slice(0, MAX_SHOWN)}… (${text.length} characters)` : text;
}

/**
 * Formats an error and its causes as one string. It is redacted because clients put whole commands in their messages.
 */
export function describe(thrown: unknown, depth = 3): string {
  try {
    const { message, code, cause, errors } = Object(thrown);
    const why = cause ?? errors?.[0];
    // @upstash/redis appends the whole command, including the script.
    const text = `${message || code || thrown}`.replace(/, command was:[\s\S]*/, "");
    return redact(text) + (why && depth ? `: ${describe(why, depth - 1)}` : "");
  } catch {
    return "an unreadable error";
  }
}
