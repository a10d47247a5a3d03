// Next.js patches `fetch`. With `fetchCache = "force-cache"`, and during hot reload, it answers a request from its cache
// despite `no-store`, so every request also has to be unique.

export const nonce = (): string => Math.random().toString(36).slice(2, 10);

/** The option is feature-detected because Workers from before November 2024 throw on it, and jsdom has no `Request`. */
export function noStore(): { cache?: "no-store" } {
  return "cache" in (globalThis.Request?.prototype ?? {}) ? { cache: "no-store" } : {};
}

/** Makes a request unique with a private-use language tag, because CORS allows this header and servers ignore it. */
export const uniqueHeader = (): Record<string, string> => ({ "accept-language": `x-${nonce()}` });

/** Makes a statement unique, for drivers that do not let us add a header. */
export const uniqueSql = (text: string): string => `${text} /* ${nonce()} */`;
