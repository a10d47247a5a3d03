import { classifyRedis } from "../../src/backend/redis-errors.ts";

/** A shorter token, such as "local", can be part of an error's own words. */
const MIN_RANDOM_LENGTH = 12;

/** Removes the REST token from text in which a server or a custom `fetch` may have echoed it. */
export function redactToken(text: string, token: string): string {
  if (token === "") return text;

  const spellings = [token, encodeURIComponent(token)].map((spelling) => spelling.replace(/\W/g, "\\$&")).join("|");
  if (token.length >= MIN_RANDOM_LENGTH) return text.replace(new RegExp(spellings, "g"), "<secret>");

  const word = new RegExp(`(?<![A-Za-z])(?:${spellings})(?![A-Za-z])`, "g");
  const redacted = text.replace(word, "<secret>");
  if (hasSameDiagnosis(text, redacted)) return redacted;

  // The one word that identifies the error, as in "ERR invalid password", would be there with any other token too.
  for (const { index: keptIndex } of text.matchAll(word)) {
    const candidate = text.replace(word, (match, index) => (index === keptIndex ? match : "<secret>"));
    if (hasSameDiagnosis(text, candidate)) return candidate;
  }
  return redacted;
}

function hasSameDiagnosis(text: string, redacted: string): boolean {
  const before = classifyRedis(text);
  const after = classifyRedis(redacted);
  return before.hint === after.hint && before.situation === after.situation;
}
