// A browser reads one cookie from each Set-Cookie header, so those must never be joined like other headers.

/** Ponyfills, and workerd with an old compatibility date, may lack `getSetCookie`. */
interface AnyHeaders {
  getSetCookie?(): string[] | undefined;
  getAll?(name: string): string[];
  forEach(callback: (value: string | string[], name: string) => void): void;
}

/** A comma before a name and `=`, unlike the comma in an expiry date. A valid value has no comma. */
const BETWEEN_COOKIES = /, (?=[^\s,;=]+=)/;

/** Restores the cookies of `original` if they were joined in `copy`, which happens to those of a ponyfill. */
export function separateCookies(original: Headers, copy: Headers): void {
  // A test's stub of a response may have a plain object or an array as its headers, or none.
  if (typeof original?.get !== "function" || typeof original.forEach !== "function") return;

  const cookies = readCookies(original);
  if (cookies.length <= readCookies(copy).length) return;

  copy.delete("set-cookie");
  for (const cookie of cookies) copy.append("set-cookie", cookie);
}

/** Ponyfills differ in which method keeps the cookies apart, and some have a `getSetCookie` that misses them. */
function readCookies(headers: AnyHeaders): string[] {
  const iterated: string[] = [];
  headers.forEach((value, name) => {
    if (name.toLowerCase() === "set-cookie") iterated.push(...[value].flat());
  });

  const listed = headers.getSetCookie?.() ?? headers.getAll?.("set-cookie");
  if (!listed) return iterated.flatMap((joined) => joined.split(BETWEEN_COOKIES));
  return listed.length > iterated.length ? [...listed] : iterated;
}
