// How a campaign uses the options and the backend of its locks.
import { once } from "node:events";
import { expect, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type Lease, type Locks, type LocksOptions } from "../../src/index.ts";
import { type LeaderOptions, lead } from "../../src/leader.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { rejection } from "../support/outcome.ts";
import { DOWN } from "../support/virtual/faults-and-timing.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { setTreatments, virtualQuorum } from "../support/virtual/quorum.ts";
import { BLACK_HOLE, LOST_REPLY, type Treatment } from "../support/virtual/wire.ts";

const callback = () => {};
const service = { start() {}, stop() {} };

test.each([
  ["an option that would end the wait", ["x", { skipIfHeld: true }, callback], "skipIfHeld"],
  ["options after the callback", ["x", callback, {}], "Options go before"],
  ["a missing callback", ["x", {}], "callback"],
  ["a missing name", [callback], "callback"],
  ["a service without stop", ["x", { start() {} }], "stop()"],
  ["a service without start", ["x", {}, { stop() {} }], "start()"],
  ["options after the service", ["x", service, { ttl: "1m" }], "Options go before"],
  ["options inside the service", ["x", { ttl: "1m", ...service }], "{ ttl }"],
  ["an onError that is no function", ["x", { onError: "log" }, callback], "onError"],
  ["a pollInterval of 0", ["x", { pollInterval: 0 }, callback], "pollInterval"],
  ["a pollInterval that may be in seconds", ["x", { pollInterval: 60 }, callback], '"60s"'],
  ["an invalid commandTimeout", ["x", { commandTimeout: "soon" }, callback], "commandTimeout"],
  ["maxHold", ["x", { maxHold: Infinity }, callback], "without a time limit"],
  ["wait", ["x", { wait: Infinity }, callback], "without a time limit"],
  ["maxOutage", ["x", { maxOutage: Infinity }, callback], "without a time limit"],
])("rejects %s before any request", async (_, args, hint) => {
  const { locks, network } = virtualLocks();

  const error = await rejection(Reflect.apply(lead, undefined, [locks, ...args]));

  expect(error).toMatchObject({ code: "OPTIONS", message: expect.stringContaining(hint) });
  expect(network.calls).toEqual([]);
});

test("commandTimeout decides when a lost request is repeated", async () => {
  const { locks, clock, network } = virtualLocks();
  const onElected = vi.fn();
  network.treat = () => BLACK_HOLE;
  void lead(locks, "x", { commandTimeout: "1s" }, onElected);
  await clock.advance(900);

  network.treat = () => undefined;
  await clock.advance(500);

  expect(onElected).toHaveBeenCalledOnce();
});

const SLOW = { ttl: "5m", pollInterval: "1m" };

function election(wakeups = true) {
  const clock = virtualClock();
  const store = memory({ clock, wakeups });

  async function join(options: LeaderOptions, defaults?: LocksOptions) {
    const [requests, callback] = [vi.fn(store.eval), vi.fn()];
    const locks = createLocks({ ...store, eval: requests }, { clock, ...defaults });
    void lead(locks, "x", options, callback);
    await clock.advance(10);
    return { locks, requests, callback };
  }
  return { clock, join };
}

test.each([
  { wakeups: true, fair: undefined },
  { wakeups: false, fair: undefined },
  { wakeups: false, fair: true },
])("a standby polls once per interval, and takes over within one: %j", async ({ wakeups, fair }) => {
  const { clock, join } = election(wakeups);
  const leader = await join(SLOW, { fair });
  const standby = await join(SLOW, { fair });
  await clock.advance("1h");
  expect(standby.requests.mock.calls.length).toBeLessThan(90);
  // A poll from the wait queue bills four times as many commands.
  expect(standby.requests.mock.calls.filter(([script]) => script.includes("ZADD"))).toHaveLength(0);

  await leader.locks.close();
  await clock.advance(60_000);

  expect(standby.callback).toHaveBeenCalledOnce();
});

test("a standby with only the instance's retry still queues, and overtakes one that polls", async () => {
  const { clock, join } = election();
  const leader = await join(SLOW);
  const polling = await join(SLOW);
  const queued = await join({}, { ttl: "5m", retry: { min: 60_000 } });
  await clock.advance("5m");

  await leader.locks.close();
  await clock.advance(10);
  expect(queued.callback).toHaveBeenCalledOnce();

  await clock.advance("5m");
  expect(polling.callback).not.toHaveBeenCalled();
});

test("an interval below a second does not grow", async () => {
  const { clock, join } = election();
  await join({});
  const standby = await join({ pollInterval: "200ms" });

  await clock.advance("1m");

  expect(standby.requests.mock.calls.length).toBeGreaterThanOrEqual(300);
});

test("a failed request at startup is retried within seconds", async () => {
  const { locks, clock, network } = virtualLocks();
  const callback = vi.fn();
  network.treat = () => DOWN;
  void lead(locks, "x", SLOW, callback);
  await clock.advance(100);

  network.treat = () => undefined;
  await clock.advance(1500);

  expect(callback).toHaveBeenCalledOnce();
});

test("a leader that steps down makes way for a standby that polls", async () => {
  const { clock, join } = election();
  const leader = await join({ pollInterval: "1m" });
  const standby = await join({ pollInterval: "1m" });
  await clock.advance("5m");
  standby.requests.mockClear();
  while (standby.requests.mock.calls.length === 0) await clock.advance(100);

  await leader.callback.mock.lastCall?.[0].release();
  await clock.advance("1m");

  expect(standby.callback).toHaveBeenCalledOnce();
});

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
