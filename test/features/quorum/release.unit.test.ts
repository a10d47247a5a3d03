import { describe, expect, test } from "vitest";
import { lockKeys, rejection } from "../../support/bench.ts";
import { noUnhandledRejections } from "../../support/outcome.ts";
import { holdersOf, only, type QuorumBench, quorumBench, treat } from "../../support/quorum-bench.ts";
import { LOADING, worker } from "../../support/unit.ts";
import { BLACK_HOLE, LOST_REPLY, type Treatment } from "../../support/wire.ts";

noUnhandledRejections();

const names = (count: number) => Array.from({ length: count }, (_, index) => `n${index}`);

/** Somebody else has these names in two stores of three: whoever asks for one is granted it by the third alone. */
async function outvoted(which = ["x"], options: object = {}): Promise<QuorumBench> {
  const all = quorumBench(options);
  for (const member of all.members.slice(0, 2))
    for (const name of which) await member.set(`lock:${name}`, "foreign", { nx: true, px: 600_000 });
  return all;
}

/** The third store hangs until then, and 70 such names were asked for: it has more to be told than is remembered. */
async function hungWithMore(until: number, options: object = {}): Promise<QuorumBench> {
  const all = await outvoted(names(70), options);
  const began = all.clock.monotonic();
  treat(all, undefined, undefined, ({ at }) => ({ arrives: until - (at - began) }));
  for (const name of names(70)) expect(await all.locks.tryAcquire(name)).toBe(null);
  return all;
}

const given = ({ wires }: Pick<QuorumBench, "wires">) => wires.map((wire) => wire.sent("quorum-release"));

describe("what a refused attempt was granted is given back", () => {
  test("before it ends, so that a next one does not meet it", async () => {
    const all = await outvoted();
    treat(all, { arrives: 5 }, { arrives: 5 }, only("quorum-release", { arrives: 30 }));
    const began = all.clock.monotonic();
    expect(await all.clock.runUntilSettled(all.locks.tryAcquire("x"))).toBe(null);
    expect(all.clock.monotonic() - began).toBe(35);
    expect(holdersOf(all)).toEqual(["foreign", "foreign", ""]);
  });

  test.each<[string, Treatment, object]>([
    ["late", { arrives: 9000 }, {}],
    ["late, without a fence", { arrives: 9000 }, { fence: false }],
    ["lost", LOST_REPLY, {}],
  ])("though the answer is %s", async (_, treatment, options) => {
    const all = await outvoted(["x"], options);
    treat(all, undefined, undefined, only("quorum-acquire", treatment));
    expect(await all.locks.tryAcquire("x")).toBe(null);
    await all.clock.advance(treatment.arrives ?? 3000);
    expect(holdersOf(all)[2]).toBe("");
  });

  test("of any number of attempts at a time", async () => {
    const all = await outvoted(names(300));
    treat(all, { arrives: 5 }, { arrives: 5 }, { arrives: 5 });
    await all.clock.runUntilSettled(Promise.all(names(300).map((name) => all.locks.tryAcquire(name))));
    await all.clock.advance(10);
    expect(lockKeys(all.members[2]!.data)).toEqual([]);
  });

  test("and not where nothing was granted", async () => {
    const all = await outvoted();
    treat(all, undefined, undefined, LOADING);
    expect(await all.locks.tryAcquire("x")).toBe(null);
    await all.clock.advance(10_000);
    expect(given(all)).toEqual([0, 0, 0]);
  });
});

describe("what is lost with a store that is down", () => {
  test("is limited: it is told of 64 tokens at a time, and its ttl frees the rest", async () => {
    const all = quorumBench();
    treat(all, BLACK_HOLE);
    const leases = await Promise.all(names(200).map((name) => all.locks.acquire(name)));
    await Promise.all(leases.map((lease) => lease.release()));
    const [first = 0] = given(all);
    await all.clock.advance(3000);
    expect(given(all)[0]).toBe(first + 64);
    await all.clock.advance(60_000);
    expect(all.clock.pending.count).toBe(0);
  });

  test.each([6000, 45_000])("the rest is given back when the store goes on after %i ms", async (ms) => {
    const all = await hungWithMore(ms, { fence: false });
    await all.clock.advance(ms - 1000);
    expect(lockKeys(all.members[2]!.data)).toEqual([]);
    await all.clock.advance(120_000);
    expect(all.clock.pending.count).toBe(0);
  });

  test("close waits no longer than for one command, and nothing is sent afterwards", async () => {
    const all = await hungWithMore(20_000);
    await all.clock.advance(4000);
    const began = all.clock.monotonic();
    await all.clock.runUntilSettled(all.locks.close());
    expect(all.clock.monotonic() - began).toBeLessThanOrEqual(5000);
    const sent = all.wires[2]?.calls.length;
    await all.clock.advance(60_000);
    expect([all.wires[2]?.calls.length, all.clock.pending.count]).toEqual([sent, 0]);
  });

  test("does not count for ever, when a Worker's request took its timers and promises with it", async () => {
    const all = await outvoted();
    const { wires, locks, endRequest } = worker(all);
    treat({ wires }, undefined, undefined, BLACK_HOLE);
    const leases = await Promise.all(names(70).map((name) => locks.acquire(name)));
    await Promise.all(leases.map((lease) => lease.release()));
    await all.clock.advance(3000);
    await endRequest(120_000);
    treat({ wires }, undefined, undefined, only("quorum-acquire", LOST_REPLY));
    expect(await locks.tryAcquire("x")).toBe(null);
    await all.clock.advance(3000);
    expect(holdersOf(all)[2]).toBe("");
  });
});

test("a release does not wait for the slow, and hands to waitUntil only what is still under way", async () => {
  const handed: Promise<unknown>[] = [];
  const all = quorumBench({ waitUntil: (promise) => void handed.push(promise) });
  const quick = await all.locks.acquire("x");
  await all.clock.advance(0);
  expect(await quick.release()).toBe(true);
  await all.clock.advance(0);
  expect(handed.length).toBeLessThanOrEqual(1);
  treat(all, only("quorum-release", { arrives: 400 }));
  const lease = await all.locks.acquire("x");
  const began = all.clock.monotonic();
  expect(await lease.release()).toBe(true);
  expect(all.clock.monotonic()).toBe(began);
  expect(holdersOf(all)).toEqual([lease.token, "", ""]);
  await all.clock.runUntilSettled(Promise.all(handed));
  expect(holdersOf(all)).toEqual(["", "", ""]);
});

test("what a store said it had freed counts, though it forgets that before it is asked again", async () => {
  const all = quorumBench({ over: { quorum: 3 } });
  const lease = await all.locks.acquire("x");
  treat(all, undefined, ({ command, nth }) => (command === "quorum-release" && nth === 1 ? LOST_REPLY : undefined));
  const released = lease.release();
  await all.clock.advance(50);
  all.members[0]?.lose();
  expect(await all.clock.runUntilSettled(released)).toBe(true);
  expect(given(all)).toEqual([2, 2, 2]);
});

describe("close", () => {
  test.each<[string, Treatment]>([
    ["nobody answers", BLACK_HOLE],
    ["every answer is lost", LOST_REPLY],
    ["every answer is late", { answers: 7000 }],
  ])("ends in the time of some commands although %s", async (_, treatment) => {
    const all = quorumBench({ ttl: "10s", renew: true });
    const lease = await all.locks.acquire("x");
    treat(all, treatment, treatment, treatment);
    const waiting = rejection(all.locks.acquire("y"));
    await all.clock.advance(4000);
    const began = all.clock.monotonic();
    await all.clock.runUntilSettled(all.locks.close());
    expect(all.clock.monotonic() - began).toBeLessThanOrEqual(15_000);
    expect(await waiting).toMatchObject({ code: "CLOSED" });
    expect(lease.signal.reason).toMatchObject({ reason: "closed" });
    // What is late is here.
    await all.clock.advance(20_000);
    expect(all.clock.pending.count).toBe(0);
  });

  test("waits for the give-back of a straggler that is under way", async () => {
    const all = await outvoted();
    treat(all, undefined, undefined, only("quorum-acquire", { answers: 500 }));
    expect(await all.locks.tryAcquire("x")).toBe(null);
    await all.clock.runUntilSettled(all.locks.close());
    expect(holdersOf(all)).toEqual(["foreign", "foreign", ""]);
    expect(all.clock.pending.count).toBe(0);
  });

  test("ends, although what a Worker's request has begun never does", async () => {
    const all = await outvoted();
    const { wires, locks, endRequest } = worker(all);
    treat({ wires }, undefined, undefined, BLACK_HOLE);
    expect(await locks.tryAcquire("x")).toBe(null);
    await endRequest(120_000);
    await all.clock.runUntilSettled(locks.close());
    expect(given({ wires })).toEqual([0, 0, 1]);
  });
});

test.each([
  ["while the votes are under way", { arrives: 100 }, 50],
  ["while the fence is being agreed on", { answers: 100 }, 150],
  ["while what was granted is given back", { arrives: 100 }, 150],
])("an abort %s rejects at once, and leaves nothing locked", async (what, slow, at) => {
  const all = quorumBench();
  if (what.includes("given back"))
    for (const member of all.members.slice(0, 2)) await member.set("lock:x", "foreign", { nx: true, px: 1 });
  treat(all, slow, slow, slow);
  const controller = new AbortController();
  const waiting = rejection(all.locks.acquire("x", { signal: controller.signal }));
  await all.clock.advance(at);
  const reason = new Error("enough");
  controller.abort(reason);
  expect(await waiting).toBe(reason);
  await all.clock.advance(1000);
  expect(holdersOf(all)).toEqual(["", "", ""]);
  await all.clock.advance(60_000);
  expect(all.wires.map((wire) => wire.sent("quorum-acquire"))).toEqual([1, 1, 1]);
  expect(all.clock.pending.count).toBe(0);
});

test("a process does not end while it waits for a lock, and may while a lease is renewed and clean-ups go on", async () => {
  const all = quorumBench({ renew: true });
  const lives = async (seconds: number, expected: boolean) => {
    for (let second = 0; second < seconds; second++) {
      expect(all.clock.pending.referenced > 0, `after ${second} s`).toBe(expected);
      await all.clock.advance(1000);
    }
    expect(all.clock.pending.referenced).toBe(0);
  };
  treat(all, BLACK_HOLE, BLACK_HOLE);
  const waiting = rejection(all.locks.acquire("x", { wait: "20s" }));
  await lives(20, true);
  expect(await waiting).toMatchObject({ code: "BACKEND" });

  treat(all, BLACK_HOLE);
  const lease = await all.locks.acquire("y");
  await lives(40, false);
  expect(await lease.release()).toBe(true);
  await lives(1, false);
});
