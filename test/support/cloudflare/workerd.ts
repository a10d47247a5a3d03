// Starts workerd, through Miniflare, for the tests and the benchmarks.
import {
  convertV4MiniflareOptions,
  Miniflare,
  type V4MiniflareOptions,
  type V4SharedOptions,
  type V4WorkerOptions,
} from "miniflare";

/** The compatibility date in the manual and the examples. Cloudflare's Vite and Vitest plugins must accept it too. */
export const DOCUMENTED_DATE = "2026-12-15";

/** The latest compatibility date that the installed workerd supports. */
export const LATEST_DATE = "2026-12-25";

/** Turns off Node's modules and globals, which a Worker has by default from the compatibility date 2026-08-04. */
export const WITHOUT_NODE: string[] = ["no_nodejs_compat", "no_nodejs_compat_v2"];

/** Bypasses Miniflare's proxy Worker, so that ours notices when a client disconnects. Use `unsafeGetDirectURL()`. */
export const DIRECT_SOCKET: Pick<V4WorkerOptions, "unsafeDirectSockets"> = {
  unsafeDirectSockets: [{ host: "127.0.0.1", port: 0 }],
};

/** Discards the output of workerd, which logs each failure that a test causes on purpose. */
export const QUIET: Pick<V4SharedOptions, "handleStructuredLogs"> = { handleStructuredLogs(): void {} };

interface SingleModuleWorker {
  modules: { type: "ESModule"; path: string; contents: string }[];
  compatibilityDate: string;
}

/** The options for a Worker that consists of this module. */
export function workerOptionsFor(contents: string, compatibilityDate: string = DOCUMENTED_DATE): SingleModuleWorker {
  return { modules: [{ type: "ESModule", path: "index.mjs", contents }], compatibilityDate };
}

/** Starts workerd without contacting Cloudflare. The caller must dispose of it. */
export function startWorkerd(options: V4MiniflareOptions): Miniflare {
  return new Miniflare(convertV4MiniflareOptions({ ...options, cf: false }));
}
