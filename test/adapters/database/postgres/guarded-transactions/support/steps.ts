import type { PoolClient } from "pg";
import { afterEach, expect, onTestFinished } from "vitest";
import { database } from "../../../../../../adapters/database.ts";
import {
  type AcquireOptions,
  createLocks,
  type Lease,
  type Locks,
  type SharedLease,
} from "../../../../../../src/index.ts";
import type { GuardFixture, Level } from "./guard-fixture.ts";

/** The steps from which a test builds an order of events. */
export interface Steps {
  /** Begins a transaction, which is rolled back after the test. */
  begin(level?: Level): Promise<PoolClient>;
  guarded(lease: SharedLease, level?: Level): Promise<PoolClient>;
  someWaitFor(event: string): Promise<void>;
  locksOver(query: (text: string, values: string[]) => Promise<unknown>, table?: string): Locks;
  expired(options?: AcquireOptions): Promise<Lease>;
  nobodyGetsIt(): Promise<void>;
}

export const TAKERS: AcquireOptions[] = [{}, { fence: false }, { fair: true }, { mode: "shared" }, { limit: 2 }];

export const codeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => "passed",
    (error) => error.code,
  );

/** `getName` returns the name of the current test's lock. */
export function useSteps({ pool, store, locks, expire }: GuardFixture, getName: () => string): Steps {
  const opened: PoolClient[] = [];
  afterEach(() => Promise.all(opened.splice(0).map((tx) => tx.query("ROLLBACK").then(() => tx.release()))));

  async function begin(level: Level = "read committed"): Promise<PoolClient> {
    const tx = await pool.connect();
    opened.push(tx);
    await tx.query(`BEGIN ISOLATION LEVEL ${level}`);
    return tx;
  }

  return {
    begin,

    async guarded(lease, level) {
      const tx = await begin(level);
      await tx.query(store.guard(lease));
      return tx;
    },

    someWaitFor: (event) =>
      expect
        .poll(async () => (await pool.query("SELECT FROM pg_stat_activity WHERE wait_event = $1", [event])).rowCount, {
          message: `no connection waited for ${event}`,
        })
        .toBeTruthy(),

    locksOver(query, table) {
      const other = createLocks(database({ query }, { table }), { prefix: "lock:", ttl: "5m", commandTimeout: "30s" });
      onTestFinished(() => other.close({ grace: 0 }));
      return other;
    },

    async expired(options) {
      const lease = await locks.acquire(getName(), options);
      await expire(getName());
      return lease;
    },

    async nobodyGetsIt() {
      const name = getName();
      for (const options of TAKERS) expect(await locks.tryAcquire(name, options)).toBeNull();
      expect(await locks.tryAcquire([name, `${name}+`])).toBeNull();
    },
  };
}
