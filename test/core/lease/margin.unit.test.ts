// A leader's lease ends a margin before its lock, so that it has time to stop.
import { expect, test } from "vitest";
import type { Lease, Locks } from "../../../src/index.ts";
import { lead } from "../../../src/leader.ts";
import { DOWN } from "../../support/virtual/faults-and-timing.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";
import { BLACK_HOLE, LOST_REPLY } from "../../support/virtual/wire.ts";

/** A candidate whose callback returns immediately. */
function candidate(locks: Locks, name = "x") {
  const stop = new AbortController();
  const terms: Lease[] = [];
  const ended = lead(locks, name, { signal: stop.signal }, (lease) => terms.push(lease));
  return { stop, terms, ended };
}

test("a leader that is cut off has 4 seconds to stop before the next one starts", async () => {
  const { locks, rival, clock, network, events } = virtualLocks();
  const first = candidate(locks);
  await clock.advance(1);
  const second = candidate(rival);

  network.treat = () => BLACK_HOLE;
  await clock.advance(25_950);
  expect(first.terms[0]?.signal.reason).toMatchObject({ code: "LOST", reason: "unreachable" });
  expect(events.map(({ type }) => type)).toContain("lost");

  await clock.advance(4000);
  expect(second.terms).toEqual([]);
  await clock.advance(100);
  expect(second.terms).toHaveLength(1);
});

test("a leader that is cut off after a renewal has the same time to stop", async () => {
  const { locks, clock, network } = virtualLocks();
  const { terms } = candidate(locks);
  await clock.advance(10_001);

  network.treat = () => BLACK_HOLE;
  await clock.advance(25_000);
  expect(terms[0]?.signal.aborted).toBe(false);

  await clock.advance(950);
  expect(terms[0]?.signal.aborted).toBe(true);
});

test("a saved signal aborts at the margin, although nothing reads the lease", async () => {
  const { locks, clock, network } = virtualLocks();
  const { terms } = candidate(locks);
  await clock.advance(1);
  const signal = terms[0]?.signal;

  network.treat = () => BLACK_HOLE;
  await clock.advance(25_000);
  expect(signal?.aborted).toBe(false);

  await clock.advance(950);
  expect(signal?.aborted).toBe(true);
});

test("reading the signal finds the margin after the event loop was blocked", async () => {
  const { locks, clock } = virtualLocks();
  const { terms } = candidate(locks);
  await clock.advance(1);

  clock.block(26_000);

  expect(terms[0]?.signal.aborted).toBe(true);
});

test("a leader survives an outage of half its TTL that begins just before a renewal", async () => {
  const { locks, clock, network } = virtualLocks();
  const { terms } = candidate(locks);
  await clock.advance(9990);

  network.treat = () => ({ refuses: new Error("ECONNREFUSED") });
  await clock.advance(15_000);
  network.treat = () => ({ responseDelay: 200 });
  await clock.advance(60_000);

  expect(terms.map(({ held }) => held)).toEqual([true]);
});

test.each(Object.entries({ DOWN, BLACK_HOLE, LOST_REPLY }))(
  "a leader survives an outage of a third of its TTL, whenever it begins: %s",
  async (_, fault) => {
    for (let beginsAt = 490; beginsAt < 11_000; beginsAt += 500) {
      const { locks, clock, network } = virtualLocks();
      const { terms } = candidate(locks);
      await clock.advance(beginsAt);

      network.treat = () => fault;
      await clock.advance(10_000);
      // The client has to reconnect.
      network.treat = () => ({ requestDelay: 2000 });
      await clock.advance(60_000);

      expect(
        terms.map(({ held }) => held),
        `from ${beginsAt} ms`,
      ).toEqual([true]);
    }
  },
);

test("a leader whose grant arrives within its margin does not start, and is elected again", async () => {
  const { clock, locks, network } = virtualLocks();
  network.treat = ({ at }) => (at === network.calls[0]?.at ? { responseDelay: 2620 } : undefined);
  const terms: boolean[] = [];

  const leading = lead(locks, "x", { ttl: "3s" }, ({ held }) => terms.push(held));
  await clock.advance(2700);
  expect(terms).toEqual([]);
  await clock.advance(1000);
  expect(terms).toEqual([true]);
  await clock.runUntilSettled(Promise.all([locks.close(), leading]));
});
