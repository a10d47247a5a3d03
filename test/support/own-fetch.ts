// Test files share a process, so an earlier test's background retry can reach a later test's stub of `fetch`.
import { AsyncLocalStorage } from "node:async_hooks";

/** Replaces the global `fetch` with a stub for the requests that `work` causes. All others go to the real one. */
export async function withOwnFetch<T>(stub: typeof fetch, work: () => Promise<T>): Promise<T> {
  const isInWork = new AsyncLocalStorage<boolean>();
  const realFetch = fetch;

  globalThis.fetch = (...request) => (isInWork.getStore() ? stub(...request) : realFetch(...request));
  try {
    return await isInWork.run(true, work);
  } finally {
    globalThis.fetch = realFetch;
    isInWork.disable();
  }
}
