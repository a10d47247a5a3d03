import { afterAll, describe, expect, test } from "vitest";
import { database } from "../../../../../adapters/database.ts";
import { createLocks, type Lease } from "../../../../../src/index.ts";
import { failsWith } from "../../../../support/outcome.ts";
import type { StandbyPair } from "./standby.ts";

const HOUR_IN_MICROSECONDS = 3_600_000_000;

/** What an asynchronous failover does to guards and fencing tokens. The tests share one failover, but no lock. */
export async function testFailoverLimits(pair: StandbyPair): Promise<void> {
  const { query, standby, stallReplication, failOver, stop } = pair;
  const store = database({ query }, { wakeups: false });
  const locks = createLocks(store, { ttl: "10m", wait: "1m", commandTimeout: "30s", renew: false });
  afterAll(() => locks.close({ grace: 0 }).finally(stop));

  /** Leaves the row of a free lock as it is after the clock was set back by an hour. */
  async function setClockBack({ fence }: Lease): Promise<void> {
    await query(
      `UPDATE holdfast.locks SET fence = $2::text::bigint, version = $2::text::bigint, state = replace(state, $1, $2)
       WHERE fence = $1::text::bigint`,
      [`${fence}`, `${fence + HOUR_IN_MICROSECONDS}`],
    );
  }

  await locks.request("right clock", () => {});
  await setClockBack(await locks.request("clock set back", (lease) => lease));
  const replicated = {
    exclusive: await locks.acquire("released"),
    semaphore: await locks.acquire("semaphore", { limit: 2 }),
    reader: await locks.acquire("read-write", { mode: "shared" }),
  };

  await stallReplication();
  await replicated.exclusive.release();
  await replicated.semaphore.release();
  await replicated.reader.release();
  const lost = {
    rightClock: await locks.acquire("right clock"),
    clockSetBack: await locks.acquire("clock set back"),
    semaphore: await locks.acquire("semaphore", { limit: 2 }),
    writer: await locks.acquire("read-write"),
  };
  await failOver();

  const guarded = (lease: Lease) => store.transaction(standby, lease, () => "committed");

  describe("after an asynchronous failover", () => {
    test("a release that the standby has missed is undone", async () => {
      expect(await locks.query("released")).toMatchObject({ holders: [{ fence: replicated.exclusive.fence }] });
    });

    test("the guard rejects a lost lease", async () => {
      await failsWith("LOST", guarded(lost.rightClock));

      await locks.acquire("right clock");
      await failsWith("LOST", guarded(lost.rightClock));
    });

    test("the guard accepts two leases at once if the clock was set back", async () => {
      const current = await locks.acquire("clock set back");

      expect(current.fence).toBe(lost.clockSetBack.fence);
      expect(await store.transaction(standby, current, () => guarded(lost.clockSetBack))).toBe("committed");
    });

    test("a semaphore's fencing token goes backward", async () => {
      const { fence } = await locks.acquire("semaphore", { limit: 2 });

      expect(fence).toBe(replicated.semaphore.fence);
      expect(fence).toBeLessThan(lost.semaphore.fence);
    });

    test("a reader gets a lower fencing token than an earlier writer", async () => {
      const { fence } = await locks.acquire("read-write", { mode: "shared" });

      expect(fence).toBe(replicated.reader.fence);
      expect(fence).toBeLessThan(lost.writer.fence);
    });
  });
}
