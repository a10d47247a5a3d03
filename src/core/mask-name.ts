// Hides the part of a lock's name that may be a secret, such as a token or an email address.

/** Up to 15 letters, or several such words in camel case. Other capitals suggest a random code. */
const WORD = /^[A-Za-z][a-z]{0,14}([A-Z][a-z]{1,14})*$/;

/** Random letters can pass for camel case, but real names have few short words in a row. */
const RANDOM_LETTERS = /([A-Z][a-z]){3}[A-Z]/;

/** Separators, and then everything up to the next punctuation or space. */
const NEXT_PART = /[ #./:_{|}-]*([\dA-Za-z\x80-\uffff]+)/gy;

/** The `://` of a URL, which a login may follow, or the start of a segment that contains an `@`. */
const ADDRESS = /:\/\/|(^|:)[^:]*(@|%40)/;

/** A character that a backend has escaped, which may be any of the name's. */
const ESCAPE = /\\(x[\da-f]{2}|u[\da-f]{4}|[a-z])|%[\da-f]{2}/gi;

/** Beyond ASCII, each character counts as a word, so that a `…` cannot become the end of a truncated one. */
const BACKEND_WORD = /[\dA-Za-z]+|[\x80-\uffff]/g;

/** Returns the start of a name that consists of ordinary words. */
function readLeadingWords(name: string): string {
  const beforeAddress = name.slice(0, ADDRESS.exec(name)?.index);

  let words = "";
  for (const [part, word = ""] of beforeAddress.matchAll(NEXT_PART)) {
    if (!WORD.test(word) || RANDOM_LETTERS.test(word)) break;
    words += part;
  }
  return words;
}

/** Returns what a log may show of a name, such as `cron:report` or `invoice…`. */
export function shortenName(name: string): string {
  const words = readLeadingWords(name);
  return words === name ? name : `${words}…`;
}

/** Shortens the name that a message quotes, and masks the rest of that name in `backendText`, which follows it. */
export function maskName(message: string, name: string, backendText = ""): string {
  const hidden = name.slice(readLeadingWords(name).length);
  if (!hidden) return message;

  const quotedName = JSON.stringify(name);
  const nameEnd = message.indexOf(quotedName) + quotedName.length;
  // The backend's text could also occur within the name.
  const rest = message.slice(nameEnd).replace(backendText, (text) => maskWords(text, hidden));
  return (message.slice(0, nameEnd) + rest).replaceAll(quotedName, `"${shortenName(name)}"`);
}

/** Compares only the end of each word, because a backend may truncate a key, and a prefix may run into its first word. */
function maskWords(text: string, hidden: string): string {
  return text
    .replace(ESCAPE, "…")
    .replace(BACKEND_WORD, (word) => (hidden.includes(word.slice(-4)) ? "…" : word))
    .replace(/…+/g, "…");
}
