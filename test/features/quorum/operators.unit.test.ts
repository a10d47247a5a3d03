import { expect, test } from "vitest";
import type { LockBackendError, LockSnapshot, Locks } from "../../../src/index.ts";
import { rejection } from "../../support/bench.ts";
import { holdersOf, quorumBench, treat } from "../../support/quorum-bench.ts";
import { DOWN } from "../../support/unit.ts";
import { BLACK_HOLE, type Call } from "../../support/wire.ts";

async function collect(locks: Locks): Promise<LockSnapshot[]> {
  const found: LockSnapshot[] = [];
  for await (const each of locks.list()) found.push(each);
  return found;
}

test("query says what a majority says, with the fence of the lease, and the time for which a majority has it", async () => {
  const all = quorumBench();
  for (const [index, member] of all.members.entries()) member.ahead = index * 10;
  const lease = await all.locks.acquire("x", { owner: "worker 7" });
  await all.clock.advance(1000);
  const holders = [{ owner: "worker 7", fence: lease.fence, remaining: 29_000 }];
  expect(await all.locks.query("x")).toEqual({ name: "x", held: true, kept: false, holders, remaining: 29_000 });
  await lease.release();
  expect(await all.locks.query("x")).toMatchObject({ held: false, remaining: 0, holders: [] });
});

test("where those that do not answer could outvote the others a query is an outage, never free", async () => {
  const all = quorumBench();
  await all.members[0]?.set("lock:x", "foreign", { nx: true, px: 30_000 });
  treat(all, undefined, DOWN, undefined);
  const error = await all.clock.runUntilSettled(rejection(all.locks.query("x")));
  expect(error).toMatchObject({ code: "BACKEND", errors: [{ position: 1 }] });
});

test("list has what a majority holds, also where the first store has none of it", async () => {
  const all = quorumBench();
  treat(all, DOWN);
  await all.locks.acquire("x");
  treat(all);
  await all.members[0]?.set("lock:y", "of a minority", { nx: true, px: 30_000 });
  expect(await collect(all.locks)).toMatchObject([{ name: "x", held: true }]);
});

test("list with a majority down rejects with what each store said, in our words", async () => {
  const all = quorumBench();
  treat(all, DOWN, undefined, { refuses: new Error("NOPERM this user has no permissions") });
  const error = (await all.clock.runUntilSettled(rejection(collect(all.locks)))) as LockBackendError;
  expect(error).toMatchObject({ code: "BACKEND", errors: [{ position: 0 }, { position: 2 }] });
  expect(error.message).toBe(
    'Could not list locks with prefix "lock:" on Redis: 2 of 3 servers failed: [0] connect ECONNREFUSED 127.0.0.1:6379; [2] NOPERM this user ' +
      "has no permissions. Grant this user ACL permissions for eval evalsha set get del pttl pexpire time scan @sortedset, on this key and on " +
      "fence.7t5:* queue.b0v5:* shared.nla:* and result.qdb:*.",
  );
});

test.each([
  ["hangs", BLACK_HOLE],
  ["refuses", DOWN],
])("forceRelease frees what a majority holds although one store %s", async (_, treatment) => {
  const all = quorumBench({ ttl: "2m" });
  const lease = await all.rival.acquire("x", { ttl: "2m" });
  treat(all, treatment);
  expect(await all.clock.runUntilSettled(all.locks.forceRelease("x"))).toBe(true);
  expect(holdersOf(all).slice(1)).toEqual(["", ""]);
  expect(await all.clock.runUntilSettled(all.locks.forceRelease("x"))).toBe(false);
  expect(await lease.verify()).toBe(false);
});

test("forceRelease goes on from what it took, when the lock changed hands, and leaves nothing of it", async () => {
  const all = quorumBench();
  const [, ...others] = all.members;
  for (const [index, member] of all.members.entries())
    await member.set("lock:x", `holder ${index}`, { nx: true, px: 600_000 });
  // Between its look and its take two stores go to another, which has let go when it looks again.
  treat(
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
