import { once } from "node:events";
import { expect, test } from "vitest";
import type { Lease, Locks } from "../../src/index.ts";
import { lead } from "../../src/leader.ts";
import { DOWN } from "../support/virtual/faults-and-timing.ts";
import { setTreatments, virtualQuorum } from "../support/virtual/quorum.ts";
import { BLACK_HOLE, LOST_REPLY, type Treatment } from "../support/virtual/wire.ts";

const TTL = 30_000;
/** What the manual allows with that TTL. */
const TIME_TO_STOP = 4000;
const FAULTS: [string, Treatment][] = Object.entries({ DOWN, BLACK_HOLE, LOST_REPLY });

interface Term {
  lease: Lease;
  startedAt: number;
  stoppedAt?: number;
}

/** Starts a leader and a standby, each with its own network, and records the terms of both. */
async function startElection() {
  const { clock, client } = virtualQuorum();
  const [leader, standby] = [client(), client()];
  const terms: Term[] = [];

  function join(locks: Locks): void {
    void lead(locks, "x", async (lease) => {
      const term: Term = { lease, startedAt: clock.monotonic() };
      terms.push(term);

      await once(lease.signal, "abort");
      await new Promise<void>((resolve) => clock.timer(TIME_TO_STOP, resolve));
      term.stoppedAt = clock.monotonic();
    });
  }

  join(leader.locks);
  await clock.advance(1);
  join(standby.locks);
  await clock.advance(1000);

  /** Sets how each server treats both candidates. */
  function setServers(...treatments: (Treatment | undefined)[]): void {
    for (const each of [leader, standby]) setTreatments(each, ...treatments);
  }

  return { clock, leader, terms, setServers };
}

const heldIn = (terms: Term[]): boolean[] => terms.map(({ lease }) => lease.held);

test.each(FAULTS)("a leader stays while a minority is unavailable: %s", async (_, fault) => {
  const { clock, terms, setServers } = await startElection();

  setServers(fault);
  await clock.advance(2 * TTL);

  expect(heldIn(terms)).toEqual([true]);
});

test.each(FAULTS)("a leader hands over while a minority is unavailable: %s", async (_, fault) => {
  const { clock, leader, terms, setServers } = await startElection();
  setServers(fault);

  void leader.locks.close({ grace: "10s" });
  await clock.advance(10_000);

  const [before, after] = terms as [Term, Term];
  expect(heldIn(terms)).toEqual([false, true]);
  expect(before.stoppedAt).toBeLessThanOrEqual(after.startedAt);
});

test.each(FAULTS)("nobody leads without a majority, and one candidate does once it is back: %s", async (_, fault) => {
  const { clock, terms, setServers } = await startElection();

  setServers(fault, fault);
  await clock.advance(4 * TTL);
  expect(heldIn(terms)).toEqual([false]);

  setServers();
  await clock.advance(2 * TTL);

  const [before, after] = terms as [Term, Term];
  expect(heldIn(terms)).toEqual([false, true]);
  expect(after.lease.fence).toBeGreaterThan(before.lease.fence);
});

test.each(FAULTS)("a leader that loses the majority stops before the next one starts: %s", async (_, fault) => {
  const { clock, leader, terms } = await startElection();

  setTreatments(leader, fault, fault);
  await clock.advance(2 * TTL);

  const [before, after] = terms as [Term, Term];
  expect(heldIn(terms)).toEqual([false, true]);
  expect(before.stoppedAt).toBeLessThanOrEqual(after.startedAt);
});
