// Progress on a quorum: single attempts that start together, over networks with random latencies. When up to 30 of them
// meet a free lock on a healthy majority, one must get it.
import { expect, test } from "vitest";
import { DOWN } from "../../../support/virtual/faults-and-timing.ts";
import { holdersOf, virtualQuorum } from "../../../support/virtual/quorum.ts";
import { BLACK_HOLE, type Treatment } from "../../../support/virtual/wire.ts";
import { randomOf } from "../world/random.ts";

/** `fault` is what happens to the requests to a minority of the servers. Resolves to whether the votes were split. */
async function simulate(seed: number, fault: Treatment | undefined): Promise<boolean> {
  const random = randomOf(seed, "split votes");
  const stores = random.pick([3, 3, 5]);
  const faultyCount = fault ? random.whole(1, (stores - 1) / 2) : 0;
  const longestLatency = random.pick([2, 10, 60]);
  const world = virtualQuorum({ stores, fence: random.chance(0.8), ttl: random.pick(["10s", "30s", "5m"]) });

  const callers = Array.from({ length: random.pick([2, 3, 3, 5, 30]) }, () => world.client());
  for (const { wires } of callers) {
    for (const [index, wire] of wires.entries()) {
      const latency = random.between(0, longestLatency);
      const oneWay = () => latency * random.between(0.8, 1.2);
      wire.treat = () => (index < faultyCount ? fault : { requestDelay: oneWay(), responseDelay: oneWay() });
    }
  }

  const calls = callers.map(({ locks }) => locks.tryAcquire("x"));
  const leases = (await world.clock.runUntilSettled(Promise.all(calls))).filter((lease) => lease !== null);

  await world.clock.advance("5s");
  const tokens = ["", ...leases.map(({ token }) => token)];
  expect(tokens, `seed ${seed} left a vote behind`).toEqual(expect.arrayContaining(holdersOf(world)));
  expect(leases, `the holders with seed ${seed}`).toHaveLength(1);
  return callers.some(({ wires }) => Number(wires[0]?.sent("quorum-acquire")) > 1);
}

/** Registers the tests, each with this many runs. */
export function testSplitVotes(seeds: number): void {
  test.each<[string, Treatment | undefined]>([
    ["is healthy too", undefined],
    ["refuses connections", DOWN],
    ["hangs", BLACK_HOLE],
    ["is slow", { requestDelay: 200, responseDelay: 200 }],
  ])("one of several single attempts gets a free lock on a healthy majority, while the rest %s", async (_, fault) => {
    let splitRuns = 0;
    for (let seed = 1; seed <= seeds; seed++) splitRuns += Number(await simulate(seed, fault));
    expect(splitRuns).toBeGreaterThan(seeds / 10);
  });
}
