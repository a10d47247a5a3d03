import { setTimeout as sleep } from "node:timers/promises";
import type { Redis } from "ioredis";

/**
 * The job that must run only once per scheduled time. This stand-in counts how
 * often it ran.
 */
export async function makeReport(
  redis: Redis,
  tick: string,
  signal: AbortSignal,
): Promise<void> {
  await redis.incr(`report:${tick}`);
  await sleep(50, undefined, { signal });
}
