import { describe, expect, onTestFinished, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { locked } from "../../../src/decorators.ts";
import { createLocks, LockBackendError, type LockEvent, type Locks } from "../../../src/index.ts";
import { quorum } from "../../../src/quorum.ts";
import { respond } from "../../../src/respond.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { failsWith, rejection } from "../../support/outcome.ts";
import { DOWN } from "../../support/virtual/faults-and-timing.ts";
import { lockKeys, virtualLocks } from "../../support/virtual/locks.ts";
import { createQuorumWithValues, holdersOf, setTreatments, type VirtualQuorum } from "../../support/virtual/quorum.ts";
import { BLACK_HOLE } from "../../support/virtual/wire.ts";

const SKIP = { skipIfHeld: true };

type Skipping = (locks: Locks, work: () => Promise<string>) => Promise<string | undefined>;

describe.each<[string, Skipping]>([
  ["request", (locks, work) => locks.request("job", SKIP, work)],
  ["request with a wait", (locks, work) => locks.request("job", { ...SKIP, wait: "1h" }, work)],
  ["request with ifAvailable", (locks, work) => locks.request("job", { ...SKIP, ifAvailable: true } as never, work)],
  ["a multi-key request", (locks, work) => locks.request(["a", "job"], SKIP, work)],
  ["a semaphore", (locks, work) => locks.request("job", { ...SKIP, limit: 2 }, work)],
  ["wrap", (locks, work) => locks.wrap(work, { name: "job", ...SKIP })()],
  ["@locked", (locks, work) => Object(locked({ name: "job", locks, ...SKIP })).call(null, work, { kind: "method" })()],
])("%s", (_, call) => {
  test("skips the work while the lock is held", async () => {
    const { locks, rival, store } = virtualLocks();
    const work = vi.fn(async () => "done");
    await rival.acquire("job");

    const result = await call(locks, work);

    expect(result).toBeUndefined();
    expect(work).not.toHaveBeenCalled();
    expect(lockKeys(store)).toEqual(["lock:job"]);
  });

  test("runs the work once the lock is free", async () => {
    const { locks, rival } = virtualLocks();
    const work = async () => "done";
    const holder = await rival.acquire("job");
    await call(locks, work);

    await holder.release();

    expect(await call(locks, work)).toBe("done");
  });

  test("renews the lock", async () => {
    const { clock, locks } = virtualLocks({ ttl: "1s" });
    const work = () => new Promise<string>((resolve) => clock.timer(5000, () => resolve("done")));

    expect(await clock.runUntilSettled(call(locks, work))).toBe("done");
  });

  test("rejects in an outage", async () => {
    const { clock, locks, network } = virtualLocks();
    network.treat = () => ({ refuses: new Error("LOADING") });

    const error = await clock.runUntilSettled(rejection(call(locks, async () => "done")));

    expect(error).toBeInstanceOf(LockBackendError);
  });
});

test("a quorum skips the work while the lock is held", async () => {
  const locks = createLocks(quorum([memory(), memory(), memory()], { maxTtl: "1m" }));
  onTestFinished(() => locks.close());

  const result = await locks.request("job", SKIP, async () => ({
    nested: await locks.request("job", SKIP, () => "ran"),
  }));

  expect(result).toStrictEqual({ nested: undefined });
});

test("skipIfHeld: false waits", async () => {
  const { clock, locks, rival } = virtualLocks();
  await rival.acquire("job", { ttl: "2s" });

  expect(await clock.runUntilSettled(locks.request("job", { skipIfHeld: false }, () => "done"))).toBe("done");
});

test.each<[string, (locks: Locks, options: never) => Promise<unknown>, string]>([
  ["acquire", (locks, options) => locks.acquire("job", options), "tryAcquire()"],
  ["respond", (locks, options) => respond(locks, "job", options, () => new Response()), '"ifAvailable"'],
  ["singleFlight", (locks, options) => singleFlight(locks, "job", options, () => 1), "request()"],
])("%s rejects skipIfHeld, and names what to use instead", async (method, call, alternative) => {
  const { locks, network } = virtualLocks();

  const { message } = await failsWith("OPTIONS", call(locks, SKIP as never));

  expect(message).toContain(`${method}() does not support "skipIfHeld"`);
  expect(message).toContain(alternative);
  expect(network.calls).toEqual([]);
});

test("skipIfHeld cannot be a default, because the types of each call would hide it", () => {
  expect(() => createLocks(memory(), SKIP as never)).toThrow(/Unknown option "skipIfHeld"/);
  expect(() => createLocks(memory()).withOptions(SKIP as never)).toThrow(/Unknown option "skipIfHeld"/);
});

// A call that does not wait still retries a split vote, because nobody holds the lock.

const tokenOf = (letter: string) => `t${letter.repeat(22)}`;
const [A, B] = ["a", "b"].map(tokenOf) as [string, string];

const attemptsOf = ({ wires }: VirtualQuorum) => wires[0]?.sent("quorum-acquire");
const failuresOf = ({ events }: VirtualQuorum): LockEvent[] => events.filter(({ type }) => type === "failed");

describe("while the votes stay split, a single attempt", () => {
  test("gives up after four attempts, reports it, and leaves no vote behind", async () => {
    const world = await createQuorumWithValues("", A, B);

    expect(await world.clock.runUntilSettled(world.locks.tryAcquire("x"))).toBe(null);
    expect(attemptsOf(world)).toBe(4);
    expect(failuresOf(world)).toMatchObject([
      { during: "acquire", attempts: 4, error: { message: expect.stringContaining("votes were split") } },
    ]);
    expect(holdersOf(world)).toEqual(["", A, B]);
  });

  test("stops at maxAttempts, and reports it", async () => {
    const world = await createQuorumWithValues("", A, B);

    expect(await world.locks.tryAcquire("x", { maxAttempts: 1 })).toBe(null);
    expect(failuresOf(world)).toHaveLength(1);
  });

  test("ends within the command timeout, even if a server hangs", async () => {
    const world = await createQuorumWithValues("", A, "");
    setTreatments(world, undefined, undefined, BLACK_HOLE);
    const startedAt = world.clock.monotonic();

    expect(await world.clock.runUntilSettled(world.locks.tryAcquire("x"))).toBe(null);
    expect(world.clock.monotonic() - startedAt).toBeLessThanOrEqual(5000);
    expect(failuresOf(world).at(-1)?.error?.message).toContain("votes were split");
  });

  test.each(["signal", "close()"])("is ended by %s", async (how) => {
    const world = await createQuorumWithValues("", A, B);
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
    const world = await createQuorumWithValues("", A, B);
    const call = rejection(world.locks.tryAcquire("x"));
    await world.clock.advance(1);
    setTreatments(world, DOWN, DOWN);

    expect(await world.clock.runUntilSettled(call)).toMatchObject({ code: "BACKEND" });
  });
});
