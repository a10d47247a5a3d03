import { expect, test } from "vitest";
import type { LockBackendError, LockSnapshot, Locks } from "../../src/index.ts";
import { rejection } from "../support/outcome.ts";
import { DOWN } from "../support/virtual/faults-and-timing.ts";
import { holdersOf, onlyForCommand, setTreatments, virtualQuorum } from "../support/virtual/quorum.ts";
import { BLACK_HOLE, type Call } from "../support/virtual/wire.ts";

async function collect(locks: Locks): Promise<LockSnapshot[]> {
  const found: LockSnapshot[] = [];
  for await (const each of locks.list()) found.push(each);
  return found;
}

test("query reports the majority's holder, with the lease's fencing token and the time that a majority has left", async () => {
  const all = virtualQuorum();
  for (const [index, member] of all.members.entries()) member.ahead = index * 10;
  const lease = await all.locks.acquire("x", { owner: "worker 7" });
  await all.clock.advance(1000);
  const holders = [{ owner: "worker 7", fence: lease.fence, remaining: 29_000 }];
  expect(await all.locks.query("x")).toEqual({ name: "x", held: true, kept: false, holders, remaining: 29_000 });
  await lease.release();
  expect(await all.locks.query("x")).toMatchObject({ held: false, remaining: 0, holders: [] });
});

test("query reports an outage, never a free lock, if the unavailable servers could change the result", async () => {
  const all = virtualQuorum();
  await all.members[0]?.set("lock:x", "foreign", { nx: true, px: 30_000 });
  setTreatments(all, undefined, DOWN, undefined);
  const error = await all.clock.runUntilSettled(rejection(all.locks.query("x")));
  expect(error).toMatchObject({ code: "BACKEND", errors: [{ position: 1 }] });
});

test("query rethrows a framework's control flow error without a retry, even if the other failure is temporary", async () => {
  const all = virtualQuorum();
  const controlFlow = Object.assign(new Error("Dynamic server usage"), { digest: "DYNAMIC_SERVER_USAGE" });
  setTreatments(all, { refuses: controlFlow }, DOWN);
  expect(await all.clock.runUntilSettled(rejection(all.locks.query("x")))).toBe(controlFlow);
  expect(all.wires.map(({ calls }) => calls.length)).toEqual([1, 1, 1]);
});

test("list returns the locks that a majority holds, even if the first server has none of them", async () => {
  const all = virtualQuorum();
  setTreatments(all, DOWN);
  await all.locks.acquire("x");
  setTreatments(all);
  await all.members[0]?.set("lock:y", "of a minority", { nx: true, px: 30_000 });
  expect(await collect(all.locks)).toMatchObject([{ name: "x", held: true }]);
});

test("list rejects with each server's error and a hint if a majority is down", async () => {
  const all = virtualQuorum();
  setTreatments(all, DOWN, undefined, { refuses: new Error("NOPERM this user has no permissions") });
  const error = (await all.clock.runUntilSettled(rejection(collect(all.locks)))) as LockBackendError;
  expect(error).toMatchObject({ code: "BACKEND", errors: [{ position: 0 }, { position: 2 }] });
  expect(error.message).toMatch(/"lock:".*2 of 3.*\[0\] connect ECONNREFUSED.*\[2\] NOPERM/);
  expect(error.message).toContain("eval evalsha set get del rename pttl pexpire time scan @sortedset");
  expect(error.message).toMatch(/fence\.7t5:\* queue\.b0v5:\* shared\.nla:\*.*result\.qdb:\*/);
});

test.each([
  ["hangs", BLACK_HOLE],
  ["refuses connections", DOWN],
])("forceRelease frees a lock held by a majority even if one server %s", async (_, treatment) => {
  const all = virtualQuorum({ ttl: "2m" });
  const lease = await all.rival.acquire("x", { ttl: "2m" });
  setTreatments(all, treatment);
  expect(await all.clock.runUntilSettled(all.locks.forceRelease("x"))).toBe(true);
  expect(holdersOf(all).slice(1)).toEqual(["", ""]);
  expect(await all.clock.runUntilSettled(all.locks.forceRelease("x"))).toBe(false);
  expect(await lease.verify()).toBe(false);
});

test("forceRelease continues from a partial takeover if the lock changes holders, and leaves nothing behind", async () => {
  const all = virtualQuorum();
  const [, ...others] = all.members;
  for (const [index, member] of all.members.entries())
    await member.set("lock:x", `holder ${index}`, { nx: true, px: 600_000 });
  // Between the query and the takeover, another caller acquires two servers. It has released them by the next query.
  setTreatments(
    all,
    undefined,
    ...others.map((member) => ({ command, nth }: Call) => {
      if (command === "force" || nth === 2) member.lose();
      if (command === "force") void member.set("lock:x", "another", { nx: true, px: 600_000 });
      return undefined;
    }),
  );
  expect(await all.locks.forceRelease("x")).toBe(true);
  expect(all.wires[0]?.sent("force")).toBe(2);
  await all.clock.advance(0);
  expect(holdersOf(all)).toEqual(["", "", ""]);
});

test("forceRelease frees a matching holder that arrived after it read the servers", async () => {
  const setup = virtualQuorum();
  const { clock, locks, rival, members } = setup;
  for (const [index, { data }] of members.entries()) await data.set("lock:x", `other ${index}`, { nx: true, px: 50 });
  const second = ({ command, nth }: Call) =>
    command === "quorum-query" && nth === 3 ? { requestDelay: 100 } : undefined;
  setTreatments(setup, second, second, second);

  const forcing = locks.forceRelease("x", { owner: "ann" });
  await clock.advance(60);
  await clock.runUntilSettled(rival.acquire("x", { owner: "ann" }));

  expect(await clock.runUntilSettled(forcing)).toBe(true);
  expect(holdersOf(setup)).toEqual(["", "", ""]);
});

test("query reports a key without an expiry", async () => {
  const setup = virtualQuorum();
  setTreatments(setup, ...Array(3).fill({ intercepted: ["held", -1, "", "=data"] }));
  expect(await setup.locks.query("x")).toMatchObject({ held: true, remaining: Infinity });
});

test("forceRelease frees the servers that it took, and spares a holder that has replaced the matching one", async () => {
  const all = virtualQuorum();
  const { clock, locks, rival } = all;
  const first = await rival.acquire("x", { owner: "ann" });
  const slowTakeover = onlyForCommand("force", { requestDelay: 100 });
  setTreatments(all, undefined, slowTakeover, slowTakeover);
  const forcing = locks.forceRelease("x", { owner: "ann" });
  await clock.advance(50);

  await first.release();
  const second = await rival.acquire("x", { owner: "bob" });
  await clock.runUntilSettled(forcing);
  await clock.advance(0);

  expect(holdersOf(all)).toEqual(["", second.token, second.token]);
});

test("list skips a server whose adapter cannot name its nodes", async () => {
  const all = virtualQuorum();
  await all.locks.acquire("x");

  all.wires[0]!.nodes = () => {
    throw new Error("The cluster is not connected");
  };

  expect(await collect(all.locks)).toMatchObject([{ name: "x", held: true }]);
});
