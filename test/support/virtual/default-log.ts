import { onTestFinished, vi } from "vitest";
import { type VirtualClock, virtualClock } from "../../../src/testing/virtual-clock.ts";

const DAY = 86_400_000;

let capturesStarted = 0;

/** Collects what the default log prints during this test about names that start with "logged", on the returned clock. */
export function captureDefaultLog(): { clock: VirtualClock; lines: string[] } {
  // The whole process shares the rate limit, so each test gets a time of its own.
  const clock = virtualClock();
  clock.jumpWall(-++capturesStarted * DAY);

  const lines: string[] = [];
  // Another file's retries may still be printing.
  const spy = vi.spyOn(console, "error").mockImplementation((line) => {
    if (/"(logged[^"]*|…)"/.test(line)) lines.push(line);
  });
  onTestFinished(() => spy.mockRestore());
  return { clock, lines };
}
