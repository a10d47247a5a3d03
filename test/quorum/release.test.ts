import { describe, expect, test } from "vitest";
import { type Clock, createLocks, type Lease } from "../../src/index.ts";
import { quorum } from "../../src/quorum.ts";
import { rejection } from "../support/outcome.ts";
import { DOWN, LOADING, workerClient } from "../support/virtual/faults-and-timing.ts";
import { lockKeys } from "../support/virtual/locks.ts";
import {
  holdersOf,
  onlyForCommand,
  setTreatments,
  type VirtualQuorum,
  virtualQuorum,
} from "../support/virtual/quorum.ts";
import { BLACK_HOLE, type Call, LOST_REPLY, type Treatment, type Wire } from "../support/virtual/wire.ts";

const names = (count: number) => Array.from({ length: count }, (_, index) => `n${index}`);

/** Another caller holds these locks on two of the three servers, so only the third server grants them. */
async function outvoted(which = ["x"], options: object = {}): Promise<VirtualQuorum> {
  const all = virtualQuorum(options);
  for (const member of all.members.slice(0, 2))
    for (const name of which) await member.set(`lock:${name}`, "foreign", { nx: true, px: 600_000 });
  return all;
}

/**
 * The third server hangs for `until` ms while 70 outvoted locks are requested, which leaves more pending releases than
 * the client tracks.
 */
async function hungWithMore(until: number, options: object = {}): Promise<VirtualQuorum> {
  const all = await outvoted(names(70), options);
  const began = all.clock.monotonic();
  setTreatments(all, undefined, undefined, ({ at }) => ({ requestDelay: until - (at - began) }));
  for (const name of names(70)) expect(await all.locks.tryAcquire(name)).toBe(null);
  return all;
}

const given = ({ wires }: Pick<VirtualQuorum, "wires">) => wires.map((wire) => wire.sent("quorum-release"));

describe("the partial grants of a failed attempt are released", () => {
  test("before it ends, so that they do not block the next attempt", async () => {
    const all = await outvoted();
    setTreatments(
      all,
      { requestDelay: 5 },
      { requestDelay: 5 },
      onlyForCommand("quorum-release", { requestDelay: 30 }),
    );
    const began = all.clock.monotonic();
    expect(await all.clock.runUntilSettled(all.locks.tryAcquire("x"))).toBe(null);
    expect(all.clock.monotonic() - began).toBe(35);
    expect(holdersOf(all)).toEqual(["foreign", "foreign", ""]);
  });

  test.each<[string, Treatment, object]>([
    ["late", { requestDelay: 9000 }, {}],
    ["late, with fence: false", { requestDelay: 9000 }, { fence: false }],
    ["lost", LOST_REPLY, {}],
  ])("even if the response is %s", async (_, treatment, options) => {
    const all = await outvoted(["x"], options);
    setTreatments(all, undefined, undefined, onlyForCommand("quorum-acquire", treatment));
    expect(await all.locks.tryAcquire("x")).toBe(null);
    await all.clock.advance(treatment.requestDelay ?? 3000);
    expect(holdersOf(all)[2]).toBe("");
  });

  test("for any number of concurrent attempts", async () => {
    const all = await outvoted(names(300));
    setTreatments(all, { requestDelay: 5 }, { requestDelay: 5 }, { requestDelay: 5 });
    await all.clock.runUntilSettled(Promise.all(names(300).map((name) => all.locks.tryAcquire(name))));
    await all.clock.advance(10);
    expect(lockKeys(all.members[2]!.data)).toEqual([]);
  });

  test("only on servers that may have granted the lock", async () => {
    const all = await outvoted();
    setTreatments(all, undefined, undefined, LOADING);
    expect(await all.locks.tryAcquire("x")).toBe(null);
    await all.clock.advance(10_000);
    expect(given(all)).toEqual([0, 0, 0]);
  });
});

test("a late vote is released even if a later attempt had the same token", async () => {
  const all = virtualQuorum();
  // If the votes' timer is late, the command timeout ends the attempt before it has released anything.
  const timer: Clock["timer"] = (ms, callback) => all.clock.timer(ms > 0 && ms < 1000 ? ms + 50 : ms, callback);
  const locks = createLocks(quorum(all.wires), { clock: { ...all.clock, timer }, fence: false, onEvent() {} });
  const firstVote = (treatment: Treatment) => (call: Call) =>
    call.command === "quorum-acquire" && call.nth === 1 ? treatment : undefined;
  setTreatments(all, firstVote(BLACK_HOLE), firstVote(BLACK_HOLE), firstVote({ requestDelay: 8000 }));

  await all.clock.runUntilSettled(locks.request("x", { commandTimeout: 1000 }, () => {}));
  await all.clock.advance(8000);

  const votes = all.wires[2]?.calls.filter(({ command }) => command === "quorum-acquire");
  expect(votes?.map(({ token }) => token)).toEqual([votes?.[0]?.token, votes?.[0]?.token]);
  expect(holdersOf(all)).toEqual(["", "", ""]);
});

describe("pending releases for a server that is down", () => {
  test("are retried for 64 tokens at a time, and the rest are left to expire", async () => {
    const all = virtualQuorum();
    setTreatments(all, BLACK_HOLE);
    const leases = await Promise.all(names(200).map((name) => all.locks.acquire(name)));
    await Promise.all(leases.map((lease) => lease.release()));
    const [first = 0] = given(all);
    await all.clock.advance(3000);
    expect(given(all)[0]).toBe(first + 64);
    await all.clock.advance(60_000);
    expect(all.clock.pending.count).toBe(0);
  });

  test.each([6000, 45_000])("are all completed if the server resumes after %i ms", async (ms) => {
    const all = await hungWithMore(ms, { fence: false });
    await all.clock.advance(ms + 1000);
    expect(lockKeys(all.members[2]!.data)).toEqual([]);
    await all.clock.advance(120_000);
    expect(all.clock.pending.count).toBe(0);
  });

  test("are not sent for the locks that the server turns out not to have granted", async () => {
    const all = await hungWithMore(6000);
    for (const name of names(70)) await all.members[2]?.set(`lock:${name}`, "foreign", { nx: true, px: 600_000 });

    await all.clock.advance(10_000);

    const releases = all.wires[2]?.calls.filter(({ command }) => command === "quorum-release");
    expect(new Set(releases?.map(({ token }) => token)).size).toBe(64);
  });

  test("stay limited to 64 tokens if the server is still down after a whole TTL", async () => {
    const all = virtualQuorum();
    const leases = await Promise.all(names(70).map((name) => all.locks.acquire(name, { ttl: "10m" })));
    const short = await all.locks.acquire("short", { ttl: "10s" });
    setTreatments(all, BLACK_HOLE);
    await Promise.all(leases.map((lease) => lease.release()));
    await all.clock.advance(6000);

    await short.release();
    await all.clock.advance(20_000);

    const releases = all.wires[0]?.calls.filter(({ command }) => command === "quorum-release");
    expect(releases?.filter(({ token }) => token === short.token)).toHaveLength(1);
  });

  test("delay close by at most one command timeout, and are not sent afterward", async () => {
    const all = await hungWithMore(20_000);
    await all.clock.advance(4000);
    const began = all.clock.monotonic();
    await all.clock.runUntilSettled(all.locks.close());
    expect(all.clock.monotonic() - began).toBeLessThanOrEqual(5000);
    const sent = all.wires[2]?.calls.length;
    await all.clock.advance(60_000);
    expect([all.wires[2]?.calls.length, all.clock.pending.count]).toEqual([sent, 0]);
  });

  test("stop counting toward the limit if their Worker request ended and dropped its timers and promises", async () => {
    const all = await outvoted();
    const { wires, locks, endRequest } = workerClient(all);
    setTreatments({ wires }, undefined, undefined, BLACK_HOLE);
    const leases = await Promise.all(names(70).map((name) => locks.acquire(name)));
    await Promise.all(leases.map((lease) => lease.release()));
    await all.clock.advance(3000);
    await endRequest(120_000);
    setTreatments({ wires }, undefined, undefined, onlyForCommand("quorum-acquire", LOST_REPLY));
    expect(await locks.tryAcquire("x")).toBe(null);
    await all.clock.advance(3000);
    expect(holdersOf(all)[2]).toBe("");
  });
});

test("a release does not wait for slow servers, and passes only unfinished work to waitUntil", async () => {
  const handed: Promise<unknown>[] = [];
  const all = virtualQuorum({ waitUntil: (promise) => void handed.push(promise) });
  const quick = await all.locks.acquire("x");
  await all.clock.advance(0);
  const handedBefore = handed.length;
  expect(await quick.release()).toBe(true);
  await all.clock.advance(0);
  expect(handed.length - handedBefore).toBeLessThanOrEqual(1);
  setTreatments(all, onlyForCommand("quorum-release", { requestDelay: 400 }));
  const lease = await all.locks.acquire("x");
  const began = all.clock.monotonic();
  expect(await lease.release()).toBe(true);
  expect(all.clock.monotonic()).toBe(began);
  expect(holdersOf(all)).toEqual([lease.token, "", ""]);
  await all.clock.runUntilSettled(Promise.all(handed));
  expect(holdersOf(all)).toEqual(["", "", ""]);
});

test("a server's confirmed release still counts if the server loses its data before the retry", async () => {
  const all = virtualQuorum({ over: { quorum: 3 } });
  const lease = await all.locks.acquire("x");
  setTreatments(all, undefined, ({ command, nth }) =>
    command === "quorum-release" && nth === 1 ? LOST_REPLY : undefined,
  );
  const released = lease.release();
  await all.clock.advance(50);
  all.members[0]?.lose();
  expect(await all.clock.runUntilSettled(released)).toBe(true);
  expect(given(all)).toEqual([2, 2, 2]);
});

describe("close", () => {
  test.each<[string, Treatment]>([
    ["no server responds", BLACK_HOLE],
    ["every response is lost", LOST_REPLY],
    ["every response is late", { responseDelay: 7000 }],
  ])("finishes within a few command timeouts even if %s", async (_, treatment) => {
    const all = virtualQuorum({ ttl: "10s", renew: true });
    const lease = await all.locks.acquire("x");
    setTreatments(all, treatment, treatment, treatment);
    const waiting = rejection(all.locks.acquire("y"));
    await all.clock.advance(4000);
    const began = all.clock.monotonic();
    await all.clock.runUntilSettled(all.locks.close());
    expect(all.clock.monotonic() - began).toBeLessThanOrEqual(15_000);
    expect(await waiting).toMatchObject({ code: "CLOSED" });
    expect(lease.signal.reason).toMatchObject({ reason: "closed" });
    // Wait for the late responses to arrive.
    await all.clock.advance(20_000);
    expect(all.clock.pending.count).toBe(0);
  });

  test("waits until a slow server's grant has been released", async () => {
    const all = await outvoted();
    setTreatments(all, undefined, undefined, onlyForCommand("quorum-acquire", { responseDelay: 500 }));
    expect(await all.locks.tryAcquire("x")).toBe(null);
    await all.clock.runUntilSettled(all.locks.close());
    expect(holdersOf(all)).toEqual(["foreign", "foreign", ""]);
    expect(all.clock.pending.count).toBe(0);
  });

  test("finishes even if work from an ended Worker request never settles", async () => {
    const all = await outvoted();
    const { wires, locks, endRequest } = workerClient(all);
    setTreatments({ wires }, undefined, undefined, BLACK_HOLE);
    expect(await locks.tryAcquire("x")).toBe(null);
    await endRequest(120_000);
    await all.clock.runUntilSettled(locks.close());
    expect(given({ wires })).toEqual([0, 0, 1]);
  });
});

test.each([
  ["while the votes are in flight", { requestDelay: 100 }, 50],
  ["while the fencing token is being stored", { responseDelay: 100 }, 150],
  ["while partial grants are being released", { requestDelay: 100 }, 150],
])("an abort %s rejects immediately and leaves nothing locked", async (what, slow, at) => {
  const all = virtualQuorum();
  if (what.includes("being released"))
    for (const member of all.members.slice(0, 2)) await member.set("lock:x", "foreign", { nx: true, px: 1 });
  setTreatments(all, slow, slow, slow);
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

test("a wait keeps the process alive, but renewals and cleanups do not", async () => {
  const all = virtualQuorum({ renew: true });
  const lives = async (seconds: number, expected: boolean) => {
    for (let second = 0; second < seconds; second++) {
      expect(all.clock.pending.referenced > 0, `after ${second} s`).toBe(expected);
      await all.clock.advance(1000);
    }
    expect(all.clock.pending.referenced).toBe(0);
  };
  setTreatments(all, BLACK_HOLE, BLACK_HOLE);
  const waiting = rejection(all.locks.acquire("x", { wait: "20s" }));
  await lives(20, true);
  expect(await waiting).toMatchObject({ code: "BACKEND" });

  setTreatments(all, BLACK_HOLE);
  const lease = await all.locks.acquire("y");
  await lives(40, false);
  expect(await lease.release()).toBe(true);
  await lives(1, false);
});

test.each([false, true])("a forced release is reported on a much-used lock, with a waiter: %s", async (hasWaiter) => {
  const { clock, client, rival } = virtualQuorum();
  async function acquireWithout(server: number): Promise<Lease> {
    const { wires, locks } = client();
    const network = wires[server] as Wire;
    network.treat = () => LOADING;
    const lease = await clock.runUntilSettled(locks.acquire("x"));
    network.treat = () => undefined;
    return lease;
  }
  // A full record cannot tell a token that it never had from one that it has forgotten.
  for (let turn = 0; turn < 8; turn++) await clock.runUntilSettled(rival.request("x", () => {}));

  const stale = await acquireWithout(2);
  await clock.runUntilSettled(rival.forceRelease("x"));
  await acquireWithout(1);
  if (hasWaiter) await rejection(clock.runUntilSettled(rival.acquire("x", { wait: "3s" })));

  expect(await clock.runUntilSettled(stale.release())).toBe(false);
});

test("releases still succeed once the servers forget their oldest tokens", async () => {
  const { rival } = virtualQuorum();
  for (let count = 0; count < 1005; count++) expect(await (await rival.acquire("x")).release()).toBe(true);
});

test("a release waits for a slow server that can still complete a majority of confirmations", async () => {
  const all = virtualQuorum();
  const lease = await all.locks.acquire("x");
  await all.members[0]?.remove("x");
  setTreatments(all, undefined, undefined, onlyForCommand("quorum-release", { requestDelay: 100 }));

  expect(await all.clock.runUntilSettled(lease.release())).toBe(true);

  expect(holdersOf(all)).toEqual(["", "", ""]);
});

test("a release that continues in the background does not keep the process alive", async () => {
  const all = virtualQuorum();
  await all.clock.runUntilSettled(all.locks.request("x", () => setTreatments(all, BLACK_HOLE, BLACK_HOLE)));
  // The attempt that was in flight still has the caller's timer.
  await all.clock.advance(5000);

  for (let second = 0; second < 20; second++) {
    expect(all.clock.pending.referenced, `after ${second} s`).toBe(0);
    await all.clock.advance(1000);
  }
});

test("only the first of two restored copies of a lease releases it, as on one server", async () => {
  const { locks } = virtualQuorum();
  const serialized = (await locks.acquire("x")).handOver();

  expect(await locks.restore(serialized).release()).toBe(true);
  expect(await locks.restore(serialized).release()).toBe(false);
});

test("a restored copy that completes a failed release counts the server that was already freed", async () => {
  const all = virtualQuorum();
  const serialized = (await all.locks.acquire("x")).handOver();
  const release = () => all.clock.runUntilSettled(all.locks.restore(serialized).release());
  setTreatments(all, DOWN, DOWN);
  await expect(release()).rejects.toMatchObject({ code: "BACKEND" });

  setTreatments(all, DOWN);
  expect(await release()).toBe(true);
});
