import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, onTestFinished, test } from "vitest";
import type { AcquireOptions, Locks } from "../../../src/index.ts";
import { createDoublingVersion, expectTurnsWithoutLoss, SHARED_WORKLOADS } from "./doubled-releases.ts";
import { PAIRS, released, type Version } from "./versions.ts";

const QUORUM_WORKLOADS: AcquireOptions[] = [{}, { fence: false }];

/** Runs the release and this version side by side. `createLocksOf` must connect both to one backend. */
export function testRollingDeploy(
  backend: string,
  createLocksOf: (version: Version) => Locks,
  { isQuorum = false }: { isQuorum?: boolean } = {},
): void {
  const workloads = isQuorum ? QUORUM_WORKLOADS : SHARED_WORKLOADS;

  function openLocks(version: Version): Locks {
    const locks = createLocksOf(version);
    onTestFinished(() => locks.close());
    return locks.withOptions({ ttl: "1m", wait: "5m", commandTimeout: "30s" });
  }

  describe(`on ${backend}, with each release of this version doubled`, () => {
    test.for(workloads)("both versions take turns without a loss: %j", async (options) => {
      const pause = () => sleep(10);
      const both = [openLocks(createDoublingVersion(pause)), openLocks(released)];
      const name = `${backend}, doubled, ${crypto.randomUUID()}`;

      await expectTurnsWithoutLoss(both, { name, options, work: pause });
    });

    test("the receipt outlasts the holders of the release", async () => {
      const name = `${backend}, receipt`;
      const theirs = openLocks(released);
      let turns: Promise<unknown> | undefined;
      // A quorum calls this for each server.
      const between = () => (turns ??= theirs.request(name, (lease) => lease.extend("2m")));

      const lease = await openLocks(createDoublingVersion(between)).acquire(name);

      expect(await lease.release()).toBe(true);
    });
  });

  describe.each(PAIRS)(`on ${backend}, $holder and then $other`, ({ holder, ...versions }) => {
    const openBoth = () => [openLocks(versions.ours), openLocks(versions.theirs)] as const;
    const nameFor = (purpose: string) => `${backend}, ${holder}, ${purpose}`;

    test("exclude each other", async () => {
      const [ours, theirs] = openBoth();
      const name = nameFor("exclusion");
      const lease = await ours.acquire(name, { owner: "worker 7" });

      expect(await theirs.tryAcquire(name)).toBeNull();
      expect((await theirs.query(name)).holders).toMatchObject([{ owner: "worker 7", fence: lease.fence }]);
    });

    test("hand over a lease, whose release serves the waiters of both", async () => {
      const [ours, theirs] = openBoth();
      const name = nameFor("handover");
      const lease = await ours.acquire(name);
      const waiters = [ours, theirs].map((locks) => locks.request(name, ({ fence }) => fence));

      const restored = theirs.restore(JSON.parse(JSON.stringify(lease.handOver())));
      expect(await restored.verify()).toBe(true);
      await restored.extend("2m");
      expect(Math.ceil((await ours.query(name)).remaining / 60_000)).toBe(2);

      expect(await restored.release()).toBe(true);
      for (const fence of await Promise.all(waiters)) expect(fence).toBeGreaterThan(lease.fence);
    });

    if (!isQuorum) {
      test("hand over a multi-key lease", async () => {
        const [ours, theirs] = openBoth();
        const names = [nameFor("seat 1"), nameFor("seat 2")];
        const lease = await ours.acquire(names);
        for (const name of names) expect(await theirs.tryAcquire(name)).toBeNull();

        expect(await theirs.restore(lease.handOver()).release()).toBe(true);

        expect(await ours.tryAcquire(names)).not.toBeNull();
      });

      test("count the permits of a weighted lease, and hand it over", async () => {
        const [ours, theirs] = openBoth();
        const name = nameFor("weight");
        const heavy = await ours.acquire(name, { limit: 5, weight: 3, owner: "heavy" });
        expect((await theirs.query(name)).holders).toMatchObject([{ owner: "heavy", weight: 3 }]);
        expect(await theirs.tryAcquire(name, { limit: 5, weight: 3 })).toBeNull();

        expect(await theirs.restore(heavy.handOver()).release()).toBe(true);

        expect(await ours.tryAcquire(name, { limit: 5, weight: 5 })).not.toBeNull();
      });
    }

    test("run a scheduled job once", async () => {
      const [ours, theirs] = openBoth();
      const name = nameFor("job");
      const at = new Date(new Date().setMilliseconds(0));

      expect(await versions.ours.runScheduled(ours, name, { at, owner: "worker 7" }, () => {})).toBe(true);

      expect(await versions.theirs.runScheduled(theirs, name, { at }, () => {})).toBe(false);
      expect(await versions.theirs.lastRun(theirs, name)).toMatchObject({ owner: "worker 7" });
    });

    test("read each other's failed run, and finish it", async () => {
      const [ours, theirs] = openBoth();
      const name = nameFor("failed job");
      const at = new Date(new Date().setMilliseconds(0));
      const fail = () => Promise.reject(new Error("no report"));
      await expect(versions.ours.runScheduled(ours, name, { at }, fail)).rejects.toThrow("no report");

      const retry = versions.theirs.runScheduled(theirs, name, { at }, () => {});
      await expect(retry).rejects.toMatchObject({ code: "OPTIONS" });
      expect(await versions.theirs.runScheduled(theirs, name, { at, repeatable: true }, () => {})).toBe(true);

      expect(await versions.ours.runScheduled(ours, name, { at }, () => {})).toBe(false);
      expect(await versions.ours.lastRun(ours, name)).toMatchObject({ at, finishedAt: expect.any(Date) });
    });

    test("notice a forced release, and leave the next holder alone", async () => {
      const [ours, theirs] = openBoth();
      const name = nameFor("force");
      const stale = await ours.acquire(name);

      expect(await theirs.forceRelease(name)).toBe(true);
      const later = await theirs.acquire(name);

      expect(later.fence).toBeGreaterThan(stale.fence);
      await expect(stale.extend()).rejects.toMatchObject({ code: "LOST", reason: "taken" });
      expect([await stale.release(), await later.verify()]).toEqual([false, true]);
    });

    test("share a single-flight result", async () => {
      const [ours, theirs] = openBoth();
      const name = nameFor("result");

      await versions.ours.singleFlight(ours, name, { keep: "1m" }, () => ({ by: 1 }));

      expect(await versions.theirs.singleFlight(theirs, name, { keep: "1m" }, () => ({ by: 2 }))).toEqual({ by: 1 });
    });
  });
}
