// Test files share a process, so an earlier file's background retry can set its next timer on a later test's fake clock.
import { AsyncLocalStorage } from "node:async_hooks";
import { vi } from "vitest";

/**
 * Runs a test with fake timers, but leaves the timeouts of all other work on the real clock, so that
 * `vi.getTimerCount()` only counts the test's own. For a whole file, call it in `aroundEach`.
 */
export async function withOwnFakeTimers(
  runTest: () => Promise<void>,
  options?: Parameters<typeof vi.useFakeTimers>[0],
): Promise<void> {
  const isInTest = new AsyncLocalStorage<boolean>();
  const realSetTimeout = setTimeout;

  vi.useFakeTimers(options);
  globalThis.setTimeout = new Proxy(setTimeout, {
    apply: (fakeSetTimeout, self, args) =>
      Reflect.apply(isInTest.getStore() ? fakeSetTimeout : realSetTimeout, self, args),
  });
  try {
    await isInTest.run(true, runTest);
  } finally {
    vi.useRealTimers();
  }
}
