import { setImmediate } from "node:timers/promises";
import { expect, onTestFinished, vi } from "vitest";
import { database } from "../../../../../adapters/database.ts";
import { poolAt } from "../../../../support/drivers/postgres.ts";
import { patientLocks } from "../../../../support/stores/intercept.ts";
import { isShared } from "./busy-client.ts";

const NAMES = Array.from({ length: 60 }, (_, index) => `counter ${index}`);
const ROUNDS = 2;

/**
 * Lets two pools increment the same counters under their locks, in opposite orders and with shared statements. Resolves
 * to the names that have lost an update.
 */
export async function findLostUpdates(url: string): Promise<string[]> {
  const counters = new Map<string, number>();
  async function increment(name: string): Promise<void> {
    const count = counters.get(name) ?? 0;
    await setImmediate();
    counters.set(name, count + 1);
  }

  async function runProcess(names: string[]): Promise<void> {
    const pool = poolAt(url, 2);
    onTestFinished(() => pool.end());
    const query = vi.spyOn(pool, "query");
    const locks = patientLocks(database(pool, { wakeups: false }));

    for (let round = 0; round < ROUNDS; round++) {
      await Promise.all(names.map((name) => locks.request(name, () => increment(name))));
    }
    expect(query.mock.calls.some(([statement]) => isShared(Object(statement).text))).toBe(true);
  }

  await Promise.all([runProcess(NAMES), runProcess([...NAMES].reverse())]);
  return NAMES.filter((name) => counters.get(name) !== 2 * ROUNDS);
}
