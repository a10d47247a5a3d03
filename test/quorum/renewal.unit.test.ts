import { describe, expect, test } from "vitest";
import { rejection } from "../support/outcome.ts";
import { DOWN, LOADING } from "../support/virtual/faults-and-timing.ts";
import {
  holdersOf,
  onlyForCommand,
  setTreatments,
  type VirtualQuorum,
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
