import { describe, expect, test } from "vitest";
import type { Lease } from "../../src/index.ts";
import { rejection } from "../support/outcome.ts";
import { DOWN, LOADING, workerClient } from "../support/virtual/faults-and-timing.ts";
import {
  fenceCounters,
  holdersOf,
  onlyForCommand,
  setTreatments,
  type VirtualQuorum,
  type VirtualQuorumOptions,
  virtualQuorum,
} from "../support/virtual/quorum.ts";
import { BLACK_HOLE, LOST_REPLY } from "../support/virtual/wire.ts";

/** Deletes the lock on these servers, and makes another caller hold it there. */
async function take({ members }: VirtualQuorum, ...stores: number[]): Promise<void> {
  for (const store of stores) {
    await members[store]?.remove("x");
    await members[store]?.set("lock:x", "another", { nx: true, px: 60_000 });
  }
}

describe("a lease is renewed", () => {
  test("for the time that a majority has left, counted from before the first request", async () => {
    const all = virtualQuorum({ ttl: "3s", over: { timeout: "2s" } });
    const lease = await all.locks.acquire("x", { renew: false });
    setTreatments(all, undefined, DOWN, onlyForCommand("quorum-extend", { requestDelay: 1000 }));
    await all.clock.advance(1000);
    await all.clock.runUntilSettled(lease.extend("10s"));
    expect(lease.remaining()).toBeCloseTo(10_000 * 0.99 - 2 - 1000, 0);
  });

  test("by a bare majority, even if another caller holds the other servers", async () => {
    const all = virtualQuorum({ ttl: "3s", renew: true });
    const lease = await all.locks.acquire("x");
    await take(all, 1);
    await all.clock.advance(9000);
    expect(lease.held).toBe(true);
    expect(holdersOf(all)).toEqual([lease.token, "another", lease.token]);
    expect(all.wires[1]?.sent("quorum-repair")).toBe(0);
    expect(await lease.release()).toBe(true);
    expect(holdersOf(all)).toEqual(["", "another", ""]);
  });
});

describe("a lease is lost", () => {
  test.each<[string, (all: VirtualQuorum) => unknown, string]>([
    ["taken by force on one server and deleted on another", ({ members }) => members[0]?.force("x", 60_000), "taken"],
    ["held by another caller on one server and deleted on another", (all) => take(all, 0), "taken"],
    ["deleted on two servers", ({ members }) => members[0]?.remove("x"), "deleted"],
  ])("with the right reason if it is %s", async (_, happens, reason) => {
    const all = virtualQuorum({ ttl: "3s", renew: true });
    const lease = await all.locks.acquire("x");
    await happens(all);
    await all.members[1]?.remove("x");
    await all.clock.advance(1000);
    expect(lease.signal.reason).toMatchObject({ code: "LOST", reason });
  });

  test("as soon as a majority is impossible, even if the other servers hang", async () => {
    const all = virtualQuorum({ ttl: "3s", renew: true, stores: 5 });
    const lease = await all.locks.acquire("x");
    await take(all, 0, 1, 2);
    setTreatments(all, undefined, undefined, undefined, BLACK_HOLE, BLACK_HOLE);
    await all.clock.advance(1000);
    expect(lease.signal.reason).toMatchObject({ reason: "taken" });
  });

  test("only at its deadline if a majority is unavailable, and each failed renewal names the servers", async () => {
    const all = virtualQuorum({ ttl: "3s", renew: true });
    const lease = await all.locks.acquire("x");
    setTreatments(all, DOWN, BLACK_HOLE);
    await all.clock.advance(2942);
    expect(lease.held).toBe(true);
    await all.clock.advance(1);
    expect(lease.signal.reason).toMatchObject({ reason: "unreachable" });
    const failed = all.events.filter(({ type }) => type === "failed");
    expect(failed.length).toBeGreaterThanOrEqual(2);
    for (const { error } of failed) expect(error).toMatchObject({ errors: [{ position: 0 }, { position: 1 }] });
  });

  test("even if a single server has extended it", async () => {
    const all = virtualQuorum({ ttl: "3s" });
    const lease = await all.locks.acquire("x");
    setTreatments(all, undefined, DOWN, DOWN);
    const failed = rejection(lease.extend("1m"));
    await all.clock.advance(2970);
    expect(lease.held).toBe(false);
    expect(await all.rival.tryAcquire("x")).toBe(null);
    await all.clock.advance(32);
    expect(await failed).toMatchObject({ code: "BACKEND" });
    expect(await all.rival.tryAcquire("x")).not.toBe(null);
  });
});

describe("a release", () => {
  test("is retried if a majority does not respond, and returns true once it does", async () => {
    const all = virtualQuorum({ ttl: "10s" });
    const lease = await all.locks.acquire("x");
    setTreatments(all, DOWN, LOST_REPLY, undefined);
    const released = lease.release();
    await all.clock.advance(2000);
    setTreatments(all);
    expect(await all.clock.runUntilSettled(released)).toBe(true);
    expect(holdersOf(all)).toEqual(["", "", ""]);
    expect(await lease.release()).toBe(true);
  });

  test("returns false if a majority was taken by force, and true if only a minority was", async () => {
    const all = virtualQuorum();
    for (const forced of [1, 2]) {
      const lease = await all.locks.acquire("x");
      for (const member of all.members.slice(0, forced)) await member.force("x", 1000);
      expect(await lease.release()).toBe(forced === 1);
      await all.clock.advance(1001);
    }
  });

  test("rejects with each server's error if none responds before the deadline", async () => {
    const all = virtualQuorum({ ttl: "3s" });
    const lease = await all.locks.acquire("x");
    setTreatments(all, BLACK_HOLE, DOWN, BLACK_HOLE);
    const error = await all.clock.runUntilSettled(rejection(lease.release()));
    expect(error).toMatchObject({ code: "BACKEND", errors: [{ position: 0 }, { position: 1 }, { position: 2 }] });
    await all.clock.advance(10_000);
    expect(all.clock.pending.count).toBe(0);
  });
});

test("a server whose release is retried honors minHold like the others", async () => {
  const all = virtualQuorum({ minHold: "60s" });
  const lease = await all.locks.acquire("x");
  setTreatments(all, ({ command, nth }) => (command === "quorum-release" && nth === 1 ? LOADING : undefined));
  expect(await lease.release()).toBe(true);
  await all.clock.advance(5000);
  expect(all.wires[0]?.sent("quorum-release")).toBeGreaterThan(1);
  expect(holdersOf(all)).toEqual(Array(3).fill(`.${lease.token}`));
  await all.clock.advance(56_000);
  expect(holdersOf(all)).toEqual(["", "", ""]);
});

const repairs = ({ wires }: VirtualQuorum) => wires.map((wire) => wire.sent("quorum-repair"));

/** Creates a lease that is missing from the first server, which was down during the acquisition and is now back up. */
async function withoutFirst(options: VirtualQuorumOptions): Promise<{ all: VirtualQuorum; lease: Lease }> {
  const all = virtualQuorum(options);
  setTreatments(all, DOWN);
  const lease = await all.locks.acquire("x");
  setTreatments(all);
  return { all, lease };
}

test.each([true, false])("a renewal restores the lock on a server that was down (fence: %s)", async (fence) => {
  const { all, lease } = await withoutFirst({ ttl: "3s", renew: true, fence });
  await all.clock.advance(999);
  expect(holdersOf(all)).toEqual(["", lease.token, lease.token]);
  await all.clock.advance(1);
  expect(holdersOf(all)).toEqual([lease.token, lease.token, lease.token]);
  expect(fenceCounters(all)).toEqual(Array(3).fill(fence ? lease.fence : 0));
});

describe("the lock is not restored on a server", () => {
  test("if the lease has lost its majority", async () => {
    const all = virtualQuorum({ ttl: "3s", renew: true });
    const lease = await all.locks.acquire("x");
    for (const member of all.members.slice(0, 2)) member.lose();
    await all.clock.advance(1000);
    expect(lease.signal.reason).toMatchObject({ code: "LOST", reason: "deleted" });
    expect(holdersOf(all)).toEqual(["", "", lease.token]);
    expect(repairs(all)).toEqual([0, 0, 0]);
  });

  test("if the lease had expired by the time the server responded", async () => {
    const all = virtualQuorum({ ttl: "3s", renew: true });
    const lease = await all.locks.acquire("x");
    all.members[0]?.lose();
    setTreatments(all, ...[20, 10, 10].map((responseDelay) => onlyForCommand("quorum-extend", { responseDelay })));
    await all.clock.advance(1005);
    all.clock.block(2000);
    await all.clock.advance(100);
    expect(lease.signal.reason).toMatchObject({ code: "LOST", reason: "expired" });
    expect(repairs(all)).toEqual([0, 0, 0]);
  });

  test("if its response is older than the TTL, although the lease has been renewed since", async () => {
    const { all, lease } = await withoutFirst({ ttl: "3s" });
    setTreatments(all, ({ nth }) => (nth === 1 ? { responseDelay: 3500 } : DOWN));
    await lease.extend();

    await all.clock.advance(2000);
    await lease.extend();
    await all.clock.advance(1600);

    expect(lease.held).toBe(true);
    expect(repairs(all)).toEqual([0, 0, 0]);
  });

  test("where it was taken by force", async () => {
    const all = virtualQuorum({ ttl: "3s", renew: true });
    const lease = await all.locks.acquire("x");
    await all.members[0]?.force("x", 500);
    await all.clock.advance(2000);
    expect(holdersOf(all)).toEqual(["", lease.token, lease.token]);
  });

  test("after the release, even if the server had already reported the lock missing", async () => {
    const { all, lease } = await withoutFirst({ fence: false });
    setTreatments(all, onlyForCommand("quorum-extend", { responseDelay: 200 }));
    await lease.extend();
    expect(await lease.release()).toBe(true);
    await all.clock.advance(1000);
    expect(repairs(all)).toEqual([0, 0, 0]);
    expect(holdersOf(all)).toEqual(["", "", ""]);
  });
});

describe("a delayed repair", () => {
  test.each([
    ["in time is applied", 1940, true],
    ["after the majority may have expired is ignored", 2100, false],
    ["much later is ignored", 60_000, false],
  ])("that arrives %s", async (_, requestDelay, repaired) => {
    const { all, lease } = await withoutFirst({ ttl: "2s", renew: false });
    setTreatments(all, onlyForCommand("quorum-repair", { requestDelay }));
    await lease.extend();
    await all.clock.advance(requestDelay + 1);
    expect(repairs(all)).toEqual([1, 0, 0]);
    expect(holdersOf(all)[0] === lease.token).toBe(repaired);
    expect(lease.held).toBe(repaired);
  });

  test("does not undo the release on a server where the lock had been deleted", async () => {
    const all = virtualQuorum({ ttl: "6s" });
    const lease = await all.locks.acquire("x");
    setTreatments(all, onlyForCommand("quorum-repair", { requestDelay: 2000 }));
    await all.members[0]?.remove("x");
    await lease.extend();
    await all.clock.advance(0);
    expect(await lease.release()).toBe(true);
    await all.clock.advance(2000);
    expect(all.wires[0]?.calls.map(({ command }) => command).slice(-2)).toEqual(["quorum-repair", "quorum-release"]);
    expect(holdersOf(all)).toEqual(["", "", ""]);
  });

  test.each([true, false])(
    "completes before the release is sent to a server that never had the lock (fence: %s)",
    async (fence) => {
      const { all, lease } = await withoutFirst({ ttl: "6s", fence });
      setTreatments(all, onlyForCommand("quorum-repair", { requestDelay: 300 }));
      await lease.extend();
      await all.clock.advance(0);
      expect(await lease.release()).toBe(true);
      expect(all.wires.map((wire) => wire.sent("quorum-release"))).toEqual([0, 1, 1]);
      await all.clock.advance(300);
      expect(all.wires.map((wire) => wire.sent("quorum-release"))).toEqual([1, 1, 1]);
      expect(holdersOf(all)).toEqual(["", "", ""]);
    },
  );

  test("is released again if the release has overtaken it and no record refuses it", async () => {
    const { all, lease } = await withoutFirst({ ttl: "6s", fence: false });
    setTreatments(all, onlyForCommand("quorum-repair", { requestDelay: 2000 }));
    await lease.extend();
    await all.clock.advance(0);
    expect(await lease.release()).toBe(true);
    await all.clock.advance(2000);
    expect(holdersOf(all)).toEqual(["", "", ""]);
  });

  test("does not block a release forever if its Worker request has ended", async () => {
    const all = virtualQuorum({ ttl: "60s" });
    const { wires, locks, endRequest } = workerClient(all);
    setTreatments({ wires }, DOWN);
    const lease = await locks.acquire("x");
    setTreatments({ wires }, onlyForCommand("quorum-repair", BLACK_HOLE));
    await lease.extend();
    await all.clock.advance(0);
    const serialized = lease.handOver();
    await endRequest(10_000);
    setTreatments({ wires });
    expect(await all.clock.runUntilSettled(locks.restore(serialized).release())).toBe(true);
    await all.clock.advance(100);
    expect(wires[0]?.sent("quorum-release")).toBe(1);
  });
});

test("close waits for a repair in flight, and leaves no key", async () => {
  const setup = virtualQuorum();
  const { clock, locks, members } = setup;
  const lease = await locks.acquire("x");

  members[2]?.lose();
  setTreatments(setup, undefined, undefined, onlyForCommand("quorum-repair", { requestDelay: 100 }));
  await lease.extend("30s");
  await clock.advance(1);
  lease.signal.addEventListener("abort", () => lease.release());
  await clock.runUntilSettled(locks.close());
  await clock.advance(200);

  expect(holdersOf(setup)).toEqual(["", "", ""]);
});

test("a release waits for a repair in flight, although an earlier one has finished", async () => {
  const { all, lease } = await withoutFirst({ fence: false });
  const slowRepairs = [{ ...DOWN, requestDelay: 100 }, { requestDelay: 300 }];
  setTreatments(all, ({ command, nth }) => (command === "quorum-repair" ? slowRepairs[nth - 1] : undefined));
  await lease.extend();
  await lease.extend();
  await all.clock.advance(200);

  await lease.release();
  await all.clock.advance(200);

  expect(repairs(all)).toEqual([2, 0, 0]);
  expect(holdersOf(all)).toEqual(["", "", ""]);
});
