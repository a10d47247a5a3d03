// A call that does not wait still retries a split vote, because nobody holds the lock.
import { describe, expect, test } from "vitest";
import type { LockEvent } from "../../../src/index.ts";
import { rejection } from "../../support/outcome.ts";
import { DOWN } from "../../support/virtual/faults-and-timing.ts";
import { holdersOf, setTreatments, type VirtualQuorum, virtualQuorum } from "../../support/virtual/quorum.ts";
import { BLACK_HOLE } from "../../support/virtual/wire.ts";

const tokenOf = (letter: string) => `t${letter.repeat(22)}`;
const [A, B] = ["a", "b"].map(tokenOf) as [string, string];

/** A quorum whose servers have these values for the lock. */
async function withValues(...values: string[]): Promise<VirtualQuorum> {
  const world = virtualQuorum({ stores: values.length });
  for (const [index, value] of values.entries()) {
    if (value) await world.members[index]?.set("lock:x", value, { nx: true, px: 600_000 });
  }
  return world;
}

const attemptsOf = ({ wires }: VirtualQuorum) => wires[0]?.sent("quorum-acquire");
const failuresOf = ({ events }: VirtualQuorum): LockEvent[] => events.filter(({ type }) => type === "failed");

describe("while the votes stay split, a single attempt", () => {
  test("gives up after four attempts, reports it, and leaves no vote behind", async () => {
    const world = await withValues("", A, B);

    expect(await world.clock.runUntilSettled(world.locks.tryAcquire("x"))).toBe(null);
    expect(attemptsOf(world)).toBe(4);
    expect(failuresOf(world)).toMatchObject([
      { during: "acquire", attempts: 4, error: { message: expect.stringContaining("votes were split") } },
    ]);
    expect(holdersOf(world)).toEqual(["", A, B]);
  });

  test("stops at maxAttempts, and reports it", async () => {
    const world = await withValues("", A, B);

    expect(await world.locks.tryAcquire("x", { maxAttempts: 1 })).toBe(null);
    expect(failuresOf(world)).toHaveLength(1);
  });

  test("ends within the command timeout, even if a server hangs", async () => {
    const world = await withValues("", A, "");
    setTreatments(world, undefined, undefined, BLACK_HOLE);
    const startedAt = world.clock.monotonic();

    expect(await world.clock.runUntilSettled(world.locks.tryAcquire("x"))).toBe(null);
    expect(world.clock.monotonic() - startedAt).toBeLessThanOrEqual(5000);
    expect(failuresOf(world).at(-1)?.error?.message).toContain("votes were split");
  });

  test.each(["signal", "close()"])("is ended by %s", async (how) => {
    const world = await withValues("", A, B);
    const controller = new AbortController();
    const call = rejection(world.locks.tryAcquire("x", { signal: controller.signal }));
    await world.clock.advance(1);

    if (how === "signal") controller.abort();
    else await world.locks.close();

    expect(await call).toMatchObject({ name: how === "signal" ? "AbortError" : "LockClosedError" });
    await world.clock.advance("10s");
    expect(attemptsOf(world)).toBe(1);
  });

  test("reports an outage, and not a held lock, if the majority then fails", async () => {
    const world = await withValues("", A, B);
    const call = rejection(world.locks.tryAcquire("x"));
    await world.clock.advance(1);
    setTreatments(world, DOWN, DOWN);

    expect(await world.clock.runUntilSettled(call)).toMatchObject({ code: "BACKEND" });
  });
});
