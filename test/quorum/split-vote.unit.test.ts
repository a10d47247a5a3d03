import { describe, expect, test } from "vitest";
import type { LockEvent, Locks } from "../../src/index.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { outcome } from "../support/outcome.ts";
import { DOWN } from "../support/virtual/faults-and-timing.ts";
import {
  createQuorumWithValues,
  type Member,
  setTreatments,
  type VirtualQuorum,
  virtualQuorum,
} from "../support/virtual/quorum.ts";
import { BLACK_HOLE, type Treatment } from "../support/virtual/wire.ts";

const tokenOf = (letter: string) => `t${letter.repeat(22)}`;
const [A, B, C] = ["a", "b", "c"].map(tokenOf) as [string, string, string];

const attemptsOf = ({ wires }: VirtualQuorum) => wires[0]?.sent("quorum-acquire");
const failuresOf = ({ events }: VirtualQuorum): LockEvent[] => events.filter(({ type }) => type === "failed");

type Start = (locks: Locks, job: () => number) => Promise<unknown>;

describe.each<[string, Start]>([
  ["skipIfHeld", (locks, job) => locks.request("x", { skipIfHeld: true, minHold: "50s" }, job)],
  ["ifAvailable", (locks, job) => locks.request("x", { ifAvailable: true, minHold: "50s" }, (lease) => lease && job())],
  ["tryAcquire", (locks, job) => locks.tryAcquire("x").then((lease) => lease && job())],
  ["wait: 0", (locks, job) => locks.acquire("x", { wait: 0 }).then(job)],
  ["singleFlight", (locks, job) => singleFlight(locks, "x", { keep: "1m", wait: 0 }, job)],
])("with %s, one of three instances runs the job", (_, start) => {
  test.each<[string, Treatment, Treatment]>([
    ["each gets the vote of its own zone", {}, { requestDelay: 2 }],
    ["each learns of its own vote last", { responseDelay: 9 }, { requestDelay: 2 }],
  ])("if %s", async (_, near, far) => {
    const world = virtualQuorum();
    let runs = 0;
    const calls = [0, 1, 2].map((zone) => {
      const instance = world.client();
      const only =
        (index: number) =>
        ({ command }: { command: string }) =>
          command === "quorum-acquire" ? (index === zone ? near : far) : undefined;
      setTreatments(instance, only(0), only(1), only(2));
      return outcome(start(instance.locks, () => ++runs));
    });
    await world.clock.runUntilSettled(Promise.all(calls));

    expect(runs).toBe(1);
    expect(failuresOf(world)).toEqual([]);
  });
});

test.each([
  ["has every server", [A, A, A], 3],
  ["has a bare majority", ["", A, A], 4],
  ["is being released with minHold", ["", A, `.${A}`], 4],
  ["shares the servers with a contender", [B, A, A], 3],
  ["is another library", ["", "redlock", "redlock"], 4],
])("a single attempt neither sleeps nor repeats if the holder %s", async (_, values, requests) => {
  const world = await createQuorumWithValues(...values);

  // Nothing advances the clock.
  expect(await world.locks.tryAcquire("x")).toBe(null);
  expect(world.wires.flatMap(({ calls }) => calls)).toHaveLength(requests);
  expect(world.events.map(({ type }) => type)).toEqual(["waiting"]);
});

test("a caller that got no vote leaves the lock to those that did", async () => {
  const world = await createQuorumWithValues(A, B, C);

  expect(await world.locks.tryAcquire("x")).toBe(null);
  expect(world.wires.flatMap(({ calls }) => calls)).toHaveLength(3);
});

test("a minHold that is left on one server is not taken for a holder while all servers respond", async () => {
  const world = await createQuorumWithValues("", B, `.${A}`);

  expect(await world.clock.runUntilSettled(world.locks.tryAcquire("x"))).toBe(null);
  expect(attemptsOf(world)).toBe(4);
});

test.each([
  { stores: 3, down: [] },
  { stores: 5, down: [DOWN] },
])("a job runs although one of $stores servers missed the forceRelease of its minHold", async ({ stores, down }) => {
  const world = virtualQuorum({ stores, minHold: "1h" });
  let runs = 0;
  const runJob = ({ locks }: { locks: Locks }) => locks.request("x", { skipIfHeld: true }, () => runs++);
  await world.clock.runUntilSettled(runJob(world));

  setTreatments(world, BLACK_HOLE);
  await world.clock.runUntilSettled(world.locks.forceRelease("x"));
  await world.clock.advance("1m");

  // Each instance is the first to reach some of the free servers.
  const [first, second] = [world.client(), world.client()];
  const [near, far] = [{ requestDelay: 1 }, { requestDelay: 2 }];
  setTreatments(first, near, ...down, near, far, near);
  setTreatments(second, near, ...down, far, near, far);
  await world.clock.runUntilSettled(Promise.all([first, second].map(runJob)));

  expect(runs).toBe(2);
});

test("a leftover minHold token does not win the tie-break between two callers", async () => {
  // No random token sorts before this one.
  const world = await createQuorumWithValues(`.${tokenOf("-")}`, "", "");
  const [first, second] = [world.client(), world.client()];
  const [near, far] = [{ requestDelay: 1 }, { requestDelay: 2 }];
  setTreatments(first, near, near, far);
  setTreatments(second, near, far, near);

  const calls = [first, second].map(({ locks }) => locks.tryAcquire("x"));
  const leases = await world.clock.runUntilSettled(Promise.all(calls));

  expect(leases.filter((lease) => lease !== null)).toHaveLength(1);
});

test("a release with minHold that has reached one server counts together with the holder's other servers", async () => {
  const world = await createQuorumWithValues("", "", "", A, `.${A}`);
  setTreatments(world, undefined, DOWN);

  expect(await world.clock.runUntilSettled(world.locks.tryAcquire("x"))).toBe(null);
  expect(attemptsOf(world)).toBe(1);
});

test("another library's value that starts with a dot is not taken for a holder", async () => {
  const world = await createQuorumWithValues("", "", ".hidden");
  setTreatments(world, undefined, DOWN);

  expect(await world.clock.runUntilSettled(world.locks.tryAcquire("x"))).toBe(null);
  expect(attemptsOf(world)).toBe(4);
});

test.each([0, 1000])("a retry does not outlast the minHold of a job that takes %i ms", async (duration) => {
  const world = virtualQuorum({ minHold: "2s" });
  const [first, second] = [world.client(), world.client()];
  setTreatments(first, undefined, undefined, BLACK_HOLE);
  setTreatments(second, BLACK_HOLE);
  let runs = 0;
  const job = () => new Promise<void>((resolve) => world.clock.timer(duration, resolve)).then(() => runs++);

  const calls = [first.locks.request("x", { skipIfHeld: true }, job)];
  await world.clock.advance(100);
  calls.push(second.locks.request("x", { skipIfHeld: true }, job));
  await world.clock.runUntilSettled(Promise.all(calls));

  expect(runs).toBe(1);
  expect(failuresOf(world).filter(({ error }) => error?.message.includes("split"))).toEqual([]);
});

describe("a single attempt waits for the vote that completes its majority", () => {
  test.each([
    { commandTimeout: 250, roundTrip: 120 },
    { commandTimeout: 500, roundTrip: 240 },
    { commandTimeout: 1000, roundTrip: 390 },
    { commandTimeout: 5000, roundTrip: 1200 },
  ])("from $roundTrip ms away, with a commandTimeout of $commandTimeout", async ({ commandTimeout, roundTrip }) => {
    const world = await createQuorumWithValues(A, "", "");
    setTreatments(world, undefined, undefined, { responseDelay: roundTrip });

    expect(await world.clock.runUntilSettled(world.locks.tryAcquire("x", { commandTimeout }))).not.toBe(null);
  });

  test("for as long as it can, if a server that has just restarted cannot vote", async () => {
    const world = virtualQuorum();
    Object.assign(world.members[0] as Member, { run: () => ["restarted", 1] });
    setTreatments(world, undefined, undefined, { responseDelay: 1500 });

    expect(await world.clock.runUntilSettled(world.locks.tryAcquire("x"))).not.toBe(null);
  });
});

describe.each([100, 300, 500, 5000])("with a commandTimeout of %i, a split vote is retried", (commandTimeout) => {
  test.each<[string, Treatment]>([
    ["is silent", BLACK_HOLE],
    ["responds just too late", { requestDelay: Math.max(commandTimeout / 4, Math.min(400, commandTimeout / 2)) + 2 }],
  ])("although a server %s", async (_, third) => {
    const world = virtualQuorum({ commandTimeout });
    const [first, second] = [world.client(), world.client()];
    setTreatments(first, { responseDelay: 3 }, { requestDelay: 1 }, third);
    setTreatments(second, { requestDelay: 1 }, { responseDelay: 3 }, third);

    const calls = [first, second].map(({ locks }) => locks.tryAcquire("x"));
    const leases = await world.clock.runUntilSettled(Promise.all(calls));
    expect(leases.filter((lease) => lease !== null)).toHaveLength(1);
  });
});
