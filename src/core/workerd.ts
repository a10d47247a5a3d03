declare const navigator: { userAgent?: string } | undefined;

interface WorkersModule {
  waitUntil(promise: Promise<unknown>): void;
}

/** Whether this is a Cloudflare Worker. It does not look for `WebSocketPair`, because tests in Node.js stub that. */
export function isWorkerd(): boolean {
  return typeof navigator !== "undefined" && navigator.userAgent === "Cloudflare-Workers";
}

/**
 * The default `waitUntil` in a Worker, which does nothing without Node.js compatibility. An import of the module would
 * fail elsewhere. It is looked up this late because the first use of `process` takes 3 ms of a free Worker's 10.
 */
export function waitUntilInWorkerd(promise: Promise<unknown>): void {
  const { process: nodeCompat } = globalThis as { process?: { getBuiltinModule?(name: string): unknown } };
  const workers = nodeCompat?.getBuiltinModule?.("cloudflare:workers") as WorkersModule | undefined;
  workers?.waitUntil(promise);
}
