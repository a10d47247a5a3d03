// With a TTL of a minute, a server's timeout is as long as the whole of forceRelease.
import { describe, expect, test } from "vitest";
import type { LocksOptions } from "../../src/index.ts";
import { outcome } from "../support/outcome.ts";
import { DOWN } from "../support/virtual/faults-and-timing.ts";
import { holdersOf, setTreatments, virtualQuorum } from "../support/virtual/quorum.ts";
import { BLACK_HOLE, type Call, type Treatment, type Wire } from "../support/virtual/wire.ts";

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
