// Some runtimes resend a POST whose pooled connection closes, even after the server has executed it.

interface Globals {
  Bun?: { version?: string };
  Deno?: unknown;
  /** Only a browser has one of these, but it may also have Node.js's globals, as in Electron. */
  document?: unknown;
  importScripts?: unknown;
  WebSocketPair?: unknown;
  EdgeRuntime?: unknown;
  process?: { versions?: { node?: string } };
}

/** Deno resends every request whose body is not a stream or a `Blob`. */
export const isDeno = (): boolean => !!(globalThis as Globals).Deno;

/** Whether the global `fetch` is known to send a request with a string body only once. */
export function fetchSendsOnce(): boolean {
  const { Bun, document, importScripts, WebSocketPair, EdgeRuntime, process: host } = globalThis as Globals;
  if (isDeno() || document || importScripts) return false;
  if (Bun) return !/^(0|1\.[0-3])\./.test(Bun.version ?? "0.");
  return !!(WebSocketPair || EdgeRuntime || host?.versions?.node);
}
