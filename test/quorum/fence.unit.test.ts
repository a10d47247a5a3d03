import { expect, test } from "vitest";
import { DOWN } from "../support/virtual/faults-and-timing.ts";
import { fenceCounters, holdersOf, onlyForCommand, setTreatments, virtualQuorum } from "../support/virtual/quorum.ts";

test("a fencing token exceeds an earlier one from a server with a fast clock, even if that server is down", async () => {
  const all = virtualQuorum();
  all.members[0]!.ahead = 3_600_000;
  setTreatments(all, undefined, undefined, DOWN);
  const first = await all.locks.acquire("x");
  expect(fenceCounters(all)).toEqual([first.fence, first.fence, 0]);
  await first.release();
  setTreatments(all, DOWN);
  expect((await all.locks.acquire("x")).fence).toBeGreaterThan(first.fence);
});

test("query reports the lease's fencing token, even if a server voted late with a larger counter", async () => {
  const all = virtualQuorum();
  all.members[0]!.ahead = 60_000;
  setTreatments(all, onlyForCommand("quorum-acquire", { requestDelay: 5 }));
  const lease = await all.locks.acquire("x");
  await all.clock.advance(5);
  const [late, ...others] = fenceCounters(all);
  expect(others).toEqual([lease.fence, lease.fence]);
  expect(late).toBeGreaterThan(lease.fence);
  expect((await all.rival.query("x")).holders[0]?.fence).toBe(lease.fence);
});

test("a restored lease has the time that a majority has left, and repairs the lock with its fencing token", async () => {
  const all = virtualQuorum({ ttl: "3s" });
  setTreatments(all, DOWN);
  const lease = await all.locks.acquire("x", { renew: false });
  await all.clock.advance(1000);
  const other = all.client().locks.restore(lease.handOver());
  expect(other.held).toBe(false);
  expect(await other.verify()).toBe(true);
  expect(other.remaining()).toBeCloseTo(2000 * 0.99 - 2, 0);
  await other.extend();
  await all.clock.advance(0);
  expect(other.fence).toBe(lease.fence);
  expect(fenceCounters(all)).toEqual([lease.fence, lease.fence, lease.fence]);
});

test("a delayed write of a fencing token does not affect a later acquisition", async () => {
  const all = virtualQuorum();
  // All three servers grant. The first one grants last, and receives the agreed fencing token much later, twice.
  setTreatments(all, ({ command }) =>
    command === "quorum-acquire" ? { requestDelay: 1 } : { requestDelay: 10_000, twice: true },
  );
  const first = await all.locks.acquire("x");
  await all.clock.advance(1);
  setTreatments(all);
  await first.release();
  const second = await all.rival.acquire("x");
  const before = fenceCounters(all);
  await all.clock.advance(10_000);
  expect(all.wires[0]?.sent("quorum-raise")).toBe(1);
  expect(fenceCounters(all)).toEqual(before);
  expect(holdersOf(all)).toEqual([second.token, second.token, second.token]);
});

test.each([1, 3])("one round is enough if a majority already has the same counter: %i servers", async (stores) => {
  const all = virtualQuorum({ stores });
  for (const member of all.members) member.ahead = 0;
  await all.locks.acquire("x");
  for (const { calls } of all.wires) expect(calls.map(({ command }) => command)).toEqual(["quorum-acquire"]);
});
