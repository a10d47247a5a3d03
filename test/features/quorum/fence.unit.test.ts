import { expect, test } from "vitest";
import { counters, holdersOf, only, quorumBench, treat } from "../../support/quorum-bench.ts";
import { DOWN } from "../../support/unit.ts";

test("a fence is larger than one of a fast clock, although its majority does not reach that store", async () => {
  const all = quorumBench();
  all.members[0]!.ahead = 3_600_000;
  treat(all, undefined, undefined, DOWN);
  const first = await all.locks.acquire("x");
  expect(counters(all)).toEqual([first.fence, first.fence, 0]);
  await first.release();
  treat(all, DOWN);
  expect((await all.locks.acquire("x")).fence).toBeGreaterThan(first.fence);
});

test("query says the same fence, although a store voted after it was decided, with a larger counter", async () => {
  const all = quorumBench();
  all.members[0]!.ahead = 60_000;
  treat(all, only("quorum-acquire", { arrives: 5 }));
  const lease = await all.locks.acquire("x");
  await all.clock.advance(5);
  const [late, ...others] = counters(all);
  expect(others).toEqual([lease.fence, lease.fence]);
  expect(late).toBeGreaterThan(lease.fence);
  expect((await all.rival.query("x")).holders[0]?.fence).toBe(lease.fence);
});

test("a lease that was handed over has what a majority has left, and its new holder repairs it with its fence", async () => {
  const all = quorumBench({ ttl: "3s" });
  treat(all, DOWN);
  const lease = await all.locks.acquire("x");
  await all.clock.advance(1000);
  const other = all.client().locks.restore(lease.handOver());
  expect(other.held).toBe(false);
  expect(await other.verify()).toBe(true);
  expect(other.remaining()).toBeCloseTo(2000 * 0.99 - 2, 0);
  await other.extend();
  await all.clock.advance(0);
  expect(other.fence).toBe(lease.fence);
  expect(counters(all)).toEqual([lease.fence, lease.fence, lease.fence]);
});

test("a fence that is written back late changes nothing of a later grant", async () => {
  const all = quorumBench();
  // All three grant, the first as the last, and the others agree; it gets the fence much later, twice.
  treat(all, ({ command }) => (command === "quorum-acquire" ? { arrives: 1 } : { arrives: 10_000, twice: true }));
  const first = await all.locks.acquire("x");
  await all.clock.advance(1);
  treat(all);
  await first.release();
  const second = await all.rival.acquire("x");
  const before = counters(all);
  await all.clock.advance(10_000);
  expect(all.wires[0]?.sent("quorum-raise")).toBe(1);
  expect(counters(all)).toEqual(before);
  expect(holdersOf(all)).toEqual([second.token, second.token, second.token]);
});

test.each([1, 3])("one round is enough where a majority has the same counter already: %i stores", async (stores) => {
  const all = quorumBench({ stores });
  for (const member of all.members) member.ahead = 0;
  await all.locks.acquire("x");
  for (const { calls } of all.wires) expect(calls.map(({ command }) => command)).toEqual(["quorum-acquire"]);
});
