import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import type { AcquireOptions } from "../../../src/index.ts";
import { poolAt } from "../../support/drivers/postgres.ts";
import { released, today, type Version } from "./versions.ts";

export const WORKLOADS: [string, AcquireOptions][] = [
  ["queued", {}],
  ["fair", { fair: true }],
  ["polling", { fair: false }],
  ["a semaphore", { limit: 2 }],
];

/**
 * Clients of the release and of this version take turns on one lock, until each has had `turns`. The holders of an exclusive
 * lock increment a counter in guarded transactions, without a row lock.
 */
export async function shareTable(url: string, options: AcquireOptions, clients: number, turns: number): Promise<void> {
  const name = `counter_${crypto.randomUUID().slice(0, 8)}`;
  const { limit = 1 } = options;
  const db = poolAt(url);
  await db.query(`CREATE TABLE ${name} AS SELECT 0 AS value`);
  const fences: number[] = [];
  let [holders, mostHolders] = [0, 0];

  async function compete(version: Version): Promise<void> {
    const pool = poolAt(url, 2);
    const store = version.database(pool);
    const locks = version.createLocks(store, { wait: "100s", commandTimeout: "30s" });
    for (let turn = 0; turn < turns; turn++) {
      await locks.request(name, options, async (lease) => {
        mostHolders = Math.max(mostHolders, ++holders);
        fences.push(lease.fence);
        await lease.extend("1m");
        if (limit === 1)
          await store.transaction(db, lease, async (tx) => {
            const [{ value }] = (await tx.query(`TABLE ${name}`)).rows;
            await tx.query(`UPDATE ${name} SET value = $1`, [value + 1]);
          });
        holders--;
      });
      // Leaves the lock free at times, so that the fast path takes part.
      await sleep(Math.random() * 20 * clients);
    }
    await locks.close();
    await pool.end();
  }

  await Promise.all(Array.from({ length: clients }, (_, index) => compete(index % 2 ? released : today)));
  const { rows } = await db.query(`TABLE ${name}`).finally(() => db.end());
  expect(mostHolders).toBeLessThanOrEqual(limit);
  if (limit > 1) return;
  expect(rows).toEqual([{ value: clients * turns }]);
  expect(fences).toEqual([...new Set(fences)].sort((a, b) => a - b));
}
