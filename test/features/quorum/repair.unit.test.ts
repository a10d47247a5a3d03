import { describe, expect, test } from "vitest";
import type { Lease } from "../../../src/index.ts";
import {
  counters,
  holdersOf,
  only,
  type QuorumBench,
  type QuorumBenchOptions,
  quorumBench,
  treat,
} from "../../support/quorum-bench.ts";
import { DOWN, worker } from "../../support/unit.ts";
import { BLACK_HOLE } from "../../support/wire.ts";

const repairs = ({ wires }: QuorumBench) => wires.map((wire) => wire.sent("quorum-repair"));

/** A lease that the first store does not have: it was down when it was granted, and is up again. */
async function withoutFirst(options: QuorumBenchOptions): Promise<{ all: QuorumBench; lease: Lease }> {
  const all = quorumBench(options);
  treat(all, DOWN);
  const lease = await all.locks.acquire("x");
  treat(all);
  return { all, lease };
}

test.each([true, false])("renewal gives the lock to a store that was down (fence: %s)", async (fence) => {
  const { all, lease } = await withoutFirst({ ttl: "3s", renew: true, fence });
  await all.clock.advance(999);
  expect(holdersOf(all)).toEqual(["", lease.token, lease.token]);
  await all.clock.advance(1);
  expect(holdersOf(all)).toEqual([lease.token, lease.token, lease.token]);
  expect(counters(all)).toEqual(Array(3).fill(fence ? lease.fence : 0));
});

describe("nothing is given back to a store", () => {
  test("by a lease that no majority holds any more", async () => {
    const all = quorumBench({ ttl: "3s", renew: true });
    const lease = await all.locks.acquire("x");
    for (const member of all.members.slice(0, 2)) member.lose();
    await all.clock.advance(1000);
    expect(lease.signal.reason).toMatchObject({ code: "LOST", reason: "deleted" });
    expect(holdersOf(all)).toEqual(["", "", lease.token]);
    expect(repairs(all)).toEqual([0, 0, 0]);
  });

  test("by one that was over when the store answered", async () => {
    const all = quorumBench({ ttl: "3s", renew: true });
    const lease = await all.locks.acquire("x");
    all.members[0]?.lose();
    treat(all, ...[20, 10, 10].map((answers) => only("quorum-extend", { answers })));
    await all.clock.advance(1005);
    all.clock.block(2000);
    await all.clock.advance(100);
    expect(lease.signal.reason).toMatchObject({ code: "LOST", reason: "expired" });
    expect(repairs(all)).toEqual([0, 0, 0]);
  });

  test("where it was taken by force", async () => {
    const all = quorumBench({ ttl: "3s", renew: true });
    const lease = await all.locks.acquire("x");
    await all.members[0]?.force("x", 500);
    await all.clock.advance(2000);
    expect(holdersOf(all)).toEqual(["", lease.token, lease.token]);
  });

  test("after the release, though it said before that that the lock was gone", async () => {
    const { all, lease } = await withoutFirst({ fence: false });
    treat(all, only("quorum-extend", { answers: 200 }));
    await lease.extend();
    expect(await lease.release()).toBe(true);
    await all.clock.advance(1000);
    expect(repairs(all)).toEqual([0, 0, 0]);
    expect(holdersOf(all)).toEqual(["", "", ""]);
  });
});

describe("a repair that is late", () => {
  test.each([
    ["in time", 1940, true],
    ["after what the majority holds for certain", 2100, false],
    ["long after", 60_000, false],
  ])("arrives %s", async (_, arrives, repaired) => {
    const { all, lease } = await withoutFirst({ ttl: "2s" });
    treat(all, only("quorum-repair", { arrives }));
    await lease.extend();
    await all.clock.advance(arrives + 1);
    expect(repairs(all)).toEqual([1, 0, 0]);
    expect(holdersOf(all)[0] === lease.token).toBe(repaired);
    expect(lease.held).toBe(repaired);
  });

  test("does not undo the release of a store that had it until it was deleted", async () => {
    const all = quorumBench({ ttl: "6s" });
    const lease = await all.locks.acquire("x");
    treat(all, only("quorum-repair", { arrives: 2000 }));
    await all.members[0]?.remove("x");
    await lease.extend();
    await all.clock.advance(0);
    expect(await lease.release()).toBe(true);
    await all.clock.advance(2000);
    expect(all.wires[0]?.calls.map(({ command }) => command).slice(-2)).toEqual(["quorum-repair", "quorum-release"]);
    expect(holdersOf(all)).toEqual(["", "", ""]);
  });

  test.each([true, false])("is waited for by the release of the store that never had it (fence: %s)", async (fence) => {
    const { all, lease } = await withoutFirst({ ttl: "6s", fence });
    treat(all, only("quorum-repair", { arrives: 300 }));
    await lease.extend();
    await all.clock.advance(0);
    expect(await lease.release()).toBe(true);
    expect(all.wires.map((wire) => wire.sent("quorum-release"))).toEqual([0, 1, 1]);
    await all.clock.advance(300);
    expect(all.wires.map((wire) => wire.sent("quorum-release"))).toEqual([1, 1, 1]);
    expect(holdersOf(all)).toEqual(["", "", ""]);
  });

  test("does not hold up a release for ever, when a Worker's request took it with it", async () => {
    const all = quorumBench({ ttl: "60s" });
    const { wires, locks, endRequest } = worker(all);
    treat({ wires }, DOWN);
    const lease = await locks.acquire("x");
    treat({ wires }, only("quorum-repair", BLACK_HOLE));
    await lease.extend();
    await all.clock.advance(0);
    const serialized = lease.handOver();
    await endRequest(10_000);
    treat({ wires });
    expect(await all.clock.runUntilSettled(locks.restore(serialized).release())).toBe(true);
    await all.clock.advance(100);
    expect(wires[0]?.sent("quorum-release")).toBe(1);
  });
});
