import { setTimeout as sleep } from "node:timers/promises";
import type { Pool, PoolClient } from "pg";
import { database } from "../../../../../../adapters/database.ts";
import { createLocks, isLockError } from "../../../../../../src/index.ts";
import { poolAt } from "../../../../../support/drivers/postgres.ts";
import type { Level } from "./guard-fixture.ts";

export interface Counts {
  committed: number;
  /** Commits after the lease had expired. */
  late: number;
  /** Transactions that the guard rejected. */
  refused: number;
  /**
   * Transactions that PostgreSQL aborted because two holders wrote concurrently. At the stricter isolation levels,
   * these replace some lost updates.
   */
  conflicts: number;
  /** Transactions that the idle timeout terminated, which happens on a busy machine. */
  cut: number;
  lost: number;
}

const TTL = 100;

/** Four callers increment one counter, and often outlast their TTL before or during the transaction. */
export async function staleHolders(
  url: string,
  isolation: Level,
  isGuarded: boolean,
  isEnough: (counts: Counts) => boolean,
): Promise<Counts> {
  const counts = { committed: 0, late: 0, refused: 0, conflicts: 0, cut: 0, lost: 0 };
  const name = `counter_${crypto.randomUUID().slice(0, 8)}`;
  const pool = poolAt(url);
  // The server counts the commits, because a client whose connection dropped may not know whether it committed.
  await pool.query(`CREATE TABLE ${name} AS SELECT 0 AS value, 0 AS writes`);
  const read = async (db: Pool | PoolClient) => (await db.query(`SELECT * FROM ${name}`)).rows[0];

  async function unguarded(work: (tx: PoolClient) => Promise<void>): Promise<void> {
    const tx = await pool.connect();
    await tx.query(`BEGIN ISOLATION LEVEL ${isolation}`);
    await work(tx).finally(() => tx.query("COMMIT").finally(() => tx.release()));
  }

  async function caller(): Promise<void> {
    const own = poolAt(url, 1);
    const store = database(own, { wakeups: false });
    const locks = createLocks(store, { ttl: `${TTL}ms`, renew: false, commandTimeout: "30s" });
    const delay = () => (Math.random() < 0.3 ? Math.random() * 2.5 * TTL : 0);
    while (!isEnough(counts)) {
      await sleep(Math.random() * 30);
      // On a busy machine the lock may expire before the reply arrives.
      const lease = await locks.tryAcquire(name).catch(() => null);
      if (!lease) continue;
      // No isolation level protects what was read before the transaction.
      const before = Math.random() < 0.5 && (await read(pool));
      await sleep(delay());
      async function work(tx: PoolClient): Promise<void> {
        const { value } = before || (await read(tx));
        await tx.query("SELECT pg_sleep($1)", [delay() / 1000]);
        await tx.query(`UPDATE ${name} SET value = $1, writes = writes + 1`, [value + 1]);
      }
      try {
        await (isGuarded ? store.transaction(pool, lease, work, { isolation }) : unguarded(work));
        counts.committed++;
        if (!lease.held) counts.late++;
      } catch (error) {
        if (isLockError(error, "LOST")) counts.refused++;
        else if (Object(error).code === "40001") counts.conflicts++;
        else if (/lost its connection|idle-in-transaction|not queryable|terminated|ECONNRESET|EPIPE/.test(`${error}`))
          counts.cut++;
        else throw error;
      }
      // On a busy machine the reply may take longer than the TTL, which frees the lock anyway.
      await lease.release().catch((error) => isLockError(error, "BACKEND") || Promise.reject(error));
    }
    await locks.close();
    await own.end();
  }

  await Promise.all(Array.from({ length: 4 }, caller));
  const { value, writes } = await read(pool);
  await pool.end();
  return { ...counts, lost: writes - value };
}
