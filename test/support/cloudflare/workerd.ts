// Starts workerd, through Miniflare, for the tests and the benchmarks.
import type { Readable } from "node:stream";
import { Miniflare, type MiniflareOptions, type SharedOptions, type WorkerOptions } from "miniflare";

/** The compatibility date in the manual and the examples. */
export const MANUAL_DATE = "2026-07-01";

/** The latest compatibility date that the installed workerd supports. */
export const LATEST_DATE = "2026-07-30";

/** Bypasses Miniflare's proxy Worker, so that ours notices when a client disconnects. Use `unsafeGetDirectURL()`. */
export const DIRECT_SOCKET: Pick<WorkerOptions, "unsafeDirectSockets"> = {
  unsafeDirectSockets: [{ host: "127.0.0.1", port: 0 }],
};

/** Discards the output of workerd, which logs each failure that a test causes on purpose. */
export const QUIET: Pick<SharedOptions, "handleRuntimeStdio"> = {
  handleRuntimeStdio(...streams: Readable[]): void {
    for (const stream of streams) stream.resume();
  },
};

interface SingleModuleWorker {
  modules: { type: "ESModule"; path: string; contents: string }[];
  compatibilityDate: string;
}

/** The options for a Worker that consists of this module. */
export function workerOf(contents: string, compatibilityDate: string = MANUAL_DATE): SingleModuleWorker {
  return { modules: [{ type: "ESModule", path: "index.mjs", contents }], compatibilityDate };
}

/** Starts workerd without contacting Cloudflare. The caller must dispose of it. */
export function startWorkerd(options: MiniflareOptions): Miniflare {
  return new Miniflare({ ...options, cf: false });
}
