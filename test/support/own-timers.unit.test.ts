import { expect, test, vi } from "vitest";
import { withOwnFakeTimers } from "./own-timers.ts";

test("the fake clock has the test's timer, but not one that earlier work sets meanwhile", async () => {
  const realSetTimeout = setTimeout;
  // This callback only runs once the fake clock is installed.
  const earlierWork = Promise.resolve().then(() => ({ timer: setTimeout(() => {}, 60_000) }));

  await withOwnFakeTimers(async () => {
    const { timer } = await earlierWork;
    setTimeout(() => {}, 60_000);

    const count = vi.getTimerCount();
    clearTimeout(timer);
    expect(count).toBe(1);
  });

  expect(setTimeout).toBe(realSetTimeout);
});
