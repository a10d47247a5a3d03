/**
 * The fetch option that stops Next.js from caching the response. It is feature-detected because Workers from before
 * November 2024 throw on it, and jsdom has no `Request`.
 */
export function noStore(): { cache?: "no-store" } {
  return "cache" in (globalThis.Request?.prototype ?? {}) ? { cache: "no-store" } : {};
}
