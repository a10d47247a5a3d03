// A real PostgreSQL server on a fake clock, for tests whose outcome must not depend on the speed of the machine.
import { setImmediate } from "node:timers/promises";
import type { Pool, QueryConfig } from "pg";
import { onTestFinished, vi } from "vitest";
import { NOW_MICROS, STATEMENT_START_MS } from "../../../../../adapters/database/postgres/sql.ts";

interface VirtualPool {
  pool: Pool;
  /** Advances the clock until `work` settles. */
  runToEnd<T>(work: Promise<T>): Promise<T>;
}

/** Fakes the timers until the test ends. Each statement takes `roundTrip` milliseconds, and sees the fake time. */
export function inVirtualTime(pool: Pool, { roundTrip }: { roundTrip: number }): VirtualPool {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance", "Date"] });
  onTestFinished(() => void vi.useRealTimers());

  const query = pool.query.bind(pool);
  const responses: Promise<unknown>[] = [];
  pool.query = (async ({ text, values }: QueryConfig) => {
    await new Promise((resolve) => setTimeout(resolve, roundTrip));
    const now = Date.now();
    const response = query(
      text.replaceAll(NOW_MICROS, `${now * 1000}::bigint`).replaceAll(STATEMENT_START_MS, `${now}::bigint`),
      values,
    );
    responses.push(response);
    return response;
  }) as never;

  async function runToEnd<T>(work: Promise<T>): Promise<T> {
    let hasEnded = false;
    void Promise.allSettled([work]).then(() => {
      hasEnded = true;
    });

    while (!hasEnded) {
      // The asynchronous form would yield after each timer, which is too slow for thousands of calls.
      vi.advanceTimersByTime(roundTrip);
      await setImmediate();
      await Promise.allSettled(responses.splice(0));
    }
    return work;
  }
  return { pool, runToEnd };
}
