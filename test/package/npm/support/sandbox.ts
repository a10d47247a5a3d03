import { createContext, runInContext } from "node:vm";

/** Globals that platforms add to the language. */
const PLATFORM =
  "AbortController AbortSignal Blob Buffer Bun Deno Event EventTarget Headers MessageChannel Request Response " +
  "TextDecoder TextEncoder URL WebSocket addEventListener atob btoa caches clearInterval clearTimeout console crypto document " +
  "exports fetch global importScripts location module navigator performance postMessage process queueMicrotask require " +
  "scheduler self setImmediate setInterval setTimeout structuredClone window";

/** Built-ins that Workers do not allow at import time. */
const REFUSED = "Date.now = Math.random = () => { throw new Error('time or randomness was touched at import'); };";

interface Evaluated {
  exports: Record<string, unknown>;
  /** The platform globals that the script accessed. */
  touched: string[];
  /** The globals that the script created. */
  left: string[];
}

/** Evaluates a script in a context that has only the language's built-ins. */
export function evaluate(code: string): Evaluated {
  const context = createContext({});
  runInContext(`delete globalThis.console; ${REFUSED}`, context);
  const touched: string[] = [];
  for (const name of PLATFORM.split(" ")) {
    const get = (): undefined => void touched.push(name);
    Object.defineProperty(context, name, { get, configurable: true });
  }
  const before = new Set(Object.getOwnPropertyNames(context));
  runInContext(code, context, { timeout: 10_000 });
  const left = Object.getOwnPropertyNames(context).filter((name) => !before.has(name));
  return { exports: runInContext("bundle", context), touched, left };
}

/** Runs a script's `main()` in a context that has only the globals common to all supported platforms. */
export async function perform(code: string): Promise<unknown> {
  const { AbortController, TextEncoder, btoa, clearTimeout, crypto, performance, setTimeout } = globalThis;
  // Return a number, as browsers and Workers do, so that there is no `unref` method.
  const timer = (callback: () => void, ms: number): number => setTimeout(callback, ms)[Symbol.toPrimitive]();
  const platform = { AbortController, TextEncoder, btoa, clearTimeout, crypto, performance, setTimeout: timer };
  return runInContext(`${code}; bundle.main()`, createContext(platform));
}
