// `forceRelease` on a quorum, with the interleavings under "Other quorum operations" in
// docs/internals/quorum-and-replicas.md.
import { describe, expect, test } from "vitest";
import type { HolderCondition, LocksOptions } from "../../src/index.ts";
import { outcome, rejection } from "../support/outcome.ts";
import { DOWN } from "../support/virtual/faults-and-timing.ts";
import { fenceCounters, holdersOf, onlyForCommand, setTreatments, virtualQuorum } from "../support/virtual/quorum.ts";
import { BLACK_HOLE, type Call, LOST_REPLY, type Treatment, type Wire } from "../support/virtual/wire.ts";

const DISAGREEMENT = { code: "BACKEND", message: expect.stringMatching(/disagree about the fencing token.*"owner"/) };

const OUTAGES = [
  ["refuses connections", DOWN],
  ["hangs", BLACK_HOLE],
] as const;

describe.each([3, 5, 31])("forceRelease on %i servers, of which a bare majority has the fencing token,", (stores) => {
  async function setUp(options: LocksOptions = {}) {
    const all = virtualQuorum({ stores, ...options });
    const lease = await all.rival.acquire("x", { owner: "job", ttl: "10m" });
    const { fence } = lease;
    expect(fenceCounters(all).lastIndexOf(fence)).toBe((stores - 1) / 2);

    const force = (holder: HolderCondition) => all.clock.runUntilSettled(all.locks.forceRelease("x", holder));
    return { all, lease, fence, force };
  }

  test.each([
    ["is reset", { throws: new Error("ECONNRESET") }],
    ["times out", LOST_REPLY],
  ])("frees the lock if any one query %s", async (_, treatment) => {
    for (const owner of [undefined, "job"]) {
      for (const lostQuery of [1, 2, 3]) {
        const { all, lease, fence, force } = await setUp();
        setTreatments(all, ({ command, nth }) => (command === "quorum-query" && nth === lostQuery ? treatment : {}));

        expect(await force({ owner, fence }), `query ${lostQuery}`).toBe(true);
        expect(await lease.verify()).toBe(false);
      }
    }
  });

  test("needs no time for a retry if only the first query fails", async () => {
    const { all, fence, force } = await setUp({ commandTimeout: 40 });
    setTreatments(all, ({ command, nth }) => (command === "quorum-query" && nth === 1 ? DOWN : {}));

    expect(await force({ fence })).toBe(true);
  });

  test("attempts no takeover if the holder releases the lock while another server hangs", async () => {
    const { all, lease, fence, force } = await setUp();
    all.wires.at(-1)!.treat = () => BLACK_HOLE;
    all.clock.timer(200, () => void lease.release());

    expect(await force({ fence })).toBe(false);
    expect(all.wires[1]?.sent("force")).toBe(0);
  });

  test.each(OUTAGES)("rejects while one of them %s, and its advice works", async (_, treatment) => {
    const { all, lease, fence, force } = await setUp();
    setTreatments(all, treatment, ...all.wires.map(() => ({ responseDelay: 20 })));

    expect(await rejection(force({ fence }))).toMatchObject(DISAGREEMENT);
    expect(await lease.verify()).toBe(true);
    expect(await force({ owner: "job" })).toBe(true);
  });

  test.each(OUTAGES)("still rules out other holders while one of them %s", async (_, treatment) => {
    const { all, fence, force } = await setUp();
    setTreatments(all, treatment);

    expect(await force({ fence: fence - 1 })).toBe(false);
    expect(await force({ fence, owner: "other" })).toBe(false);
    const { holders } = await all.clock.runUntilSettled(all.locks.query("x"));
    expect(holders).toMatchObject([{ owner: "job", fence: undefined }]);
  });

  test("rejects after one of them has lost the lock, until a renewal restores it", async () => {
    const { all, lease, fence, force } = await setUp();
    all.members[0]!.lose();
    expect(await rejection(force({ fence }))).toMatchObject(DISAGREEMENT);

    await lease.extend();
    await all.clock.advance(0);
    expect(await force({ fence })).toBe(true);
  });

  test("does not report success if it only took the lock from one of them", async () => {
    const { all, lease, fence, force } = await setUp();
    setTreatments(all, undefined, ...all.wires.map(() => onlyForCommand("force", DOWN)));

    expect(await rejection(force({ fence }))).toMatchObject(DISAGREEMENT);
    expect(await lease.verify()).toBe(true);
  });
});

test("forceRelease never frees a later holder that has the earlier fencing token on a minority", async () => {
  const all = virtualQuorum();
  for (const member of all.members) member.ahead = 0;
  setTreatments(all, DOWN);
  const earlier = await all.locks.acquire("x");
  await earlier.release();

  setTreatments(all, onlyForCommand("quorum-raise", DOWN));
  const later = await all.locks.acquire("x");
  expect(fenceCounters(all)).toEqual([earlier.fence, later.fence, later.fence]);

  const force = () => all.clock.runUntilSettled(all.locks.forceRelease("x", { fence: earlier.fence }));
  expect(await force()).toBe(false);
  setTreatments(all, undefined, undefined, DOWN);
  expect(await rejection(force())).toMatchObject(DISAGREEMENT);
  expect(await later.verify()).toBe(true);
});

// With a TTL of a minute, a server's timeout is as long as the whole of forceRelease.

const roundTrip = (ms: number): Treatment => ({ requestDelay: ms / 2, responseDelay: ms / 2 });
const NEAR = roundTrip(20);

/** A quorum whose lock is held on the servers that are not `DOWN` in `treatments`. */
async function heldLock(options: LocksOptions, ...treatments: (Treatment | undefined)[]) {
  const quorum = virtualQuorum(options);
  const holder = quorum.client();
  setTreatments(holder, ...treatments);
  const lease = await holder.locks.acquire("x", { owner: "job", ttl: "10m" });
  return { quorum, lease, settle: quorum.clock.runUntilSettled.bind(quorum.clock) };
}

describe.each([{ ttl: "1m" }, { commandTimeout: "2s" }])("with %j and one server that hangs", (options) => {
  test.each(["no condition", "owner", "fence"] as const)("forceRelease with %s frees the lock", async (kind) => {
    const { quorum, lease, settle } = await heldLock(options);
    const condition = { "no condition": undefined, owner: { owner: "job" }, fence: { fence: lease.fence } }[kind];
    setTreatments(quorum, NEAR, NEAR, BLACK_HOLE);

    const { locks } = quorum;
    expect(await settle(condition ? locks.forceRelease("x", condition) : locks.forceRelease("x"))).toBe(true);
    expect(await settle(locks.tryAcquire("x"))).toMatchObject({ held: true });
  });

  test("forceRelease leaves another owner's lock alone", async () => {
    const { quorum, lease, settle } = await heldLock(options);
    setTreatments(quorum, NEAR, NEAR, BLACK_HOLE);

    expect(await settle(quorum.locks.forceRelease("x", { owner: "other" }))).toBe(false);
    expect(await lease.verify()).toBe(true);
  });

  test("forceRelease frees a lock whose bare majority includes that server", async () => {
    const { quorum, settle } = await heldLock(options, DOWN);
    setTreatments(quorum, NEAR, NEAR, BLACK_HOLE);

    expect(await settle(quorum.locks.forceRelease("x"))).toBe(true);
    expect(holdersOf(quorum).slice(0, 2)).toEqual(["", ""]);
  });
});

describe("on a quorum that is merely slow", () => {
  test("forceRelease also frees the lock on a server that it stopped waiting for", async () => {
    const { quorum, settle } = await heldLock({ ttl: "1m" });
    setTreatments(quorum, NEAR, NEAR, roundTrip(3500));

    expect(await settle(quorum.locks.forceRelease("x"))).toBe(true);
    await quorum.clock.advance(10_000);
    expect(holdersOf(quorum)).toEqual(["", "", ""]);
  });

  test("forceRelease releases again if its release overtakes the takeover", async () => {
    const { quorum, settle } = await heldLock({});
    const delays: Partial<Record<Call["command"], number>> = { "quorum-query": Infinity, force: 500 };
    (quorum.wires[2] as Wire).treat = ({ command }) => ({ requestDelay: delays[command] ?? 0 });

    expect(await settle(quorum.locks.forceRelease("x"))).toBe(true);
    await quorum.clock.advance(1000);
    expect(holdersOf(quorum)).toEqual(["", "", ""]);
  });

  test("forceRelease waits for every server if the majority is too slow for another round", async () => {
    const { quorum, settle } = await heldLock({ ttl: "1m" }, undefined, undefined, DOWN);
    setTreatments(quorum, NEAR, roundTrip(2000), roundTrip(3500));

    expect(await settle(quorum.locks.forceRelease("x"))).toBe(true);
  });

  test("forceRelease frees a lock on servers that all need most of the timeout", async () => {
    const { quorum, settle } = await heldLock({ ttl: "1m" });
    setTreatments(quorum, roundTrip(4000), roundTrip(4000), roundTrip(4000));

    expect(await settle(quorum.locks.forceRelease("free"))).toBe(false);
    await settle(outcome(quorum.locks.forceRelease("x")));
    await quorum.clock.advance(20_000);
    expect(holdersOf(quorum)).toEqual(["", "", ""]);
  });

  test("forceRelease leaves no timer behind", async () => {
    const { quorum, settle } = await heldLock({ ttl: "1m" });
    setTreatments(quorum, NEAR, NEAR, NEAR);

    await settle(quorum.locks.forceRelease("x"));
    await quorum.clock.advance(100);
    expect(quorum.clock.pending.referenced).toBe(0);
  });
});
