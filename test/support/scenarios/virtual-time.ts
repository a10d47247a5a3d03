import { vi } from "vitest";

/** Advances Vitest's fake timers until a test of the suite has ended. */
export async function inVirtualTime(run: () => Promise<void>): Promise<void> {
  let isDone = false;
  const running = run().finally(() => {
    isDone = true;
  });
  running.catch(() => {});
  while (!isDone) await vi.advanceTimersByTimeAsync(100);
  await running;
}
