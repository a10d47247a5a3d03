declare const navigator: { userAgent?: string } | undefined;

/** Whether this is a Cloudflare Worker. It does not look for `WebSocketPair`, because tests in Node.js stub that. */
export function isWorkerd(): boolean {
  return typeof navigator !== "undefined" && navigator.userAgent === "Cloudflare-Workers";
}
