import type { Pool } from "pg";
import { type DatabaseTransport, database } from "../../../../../../adapters/database.ts";
import { createLocks, type Locks } from "../../../../../../src/index.ts";
import { poolAt } from "../../../../../support/drivers/postgres.ts";

export const LEVELS = ["read committed", "repeatable read", "serializable"] as const;
export type Level = (typeof LEVELS)[number];

/** Locks that expire only when a test says so, and a separate pool for the application. */
export interface GuardFixture {
  pool: Pool;
  store: DatabaseTransport;
  locks: Locks;
  /**
   * Expires the lock on the server. A short TTL would not work, because the TTL is also the idle timeout, which a busy
   * machine would exceed.
   */
  expire(name: string): Promise<unknown>;
  close(): Promise<unknown>;
}

export function guardFixture(url: string): GuardFixture {
  const [pool, own] = [poolAt(url), poolAt(url, 2)];
  const store = database(own);
  const locks = createLocks(store, { prefix: "lock:", ttl: "5m", wait: "1m", commandTimeout: "30s", renew: false });
  const expire = `UPDATE holdfast.locks
    SET version = version + 1, expires = 0, state = jsonb_set(state::jsonb, '{"",1}', '0') WHERE key = 'lock:' || $1`;
  return {
    pool,
    store,
    locks,
    expire: (name) => pool.query(expire, [name]),
    close: () => locks.close({ grace: 0 }).then(() => Promise.all([pool.end(), own.end()])),
  };
}
