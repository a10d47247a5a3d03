// Leases on a model of a deployed Worker's clock, which only advances with I/O.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type MemoryTransport, memory } from "../../adapters/memory.ts";
import { type Clock, createLocks, isLockError, type Lease, type Locks, type Transport } from "../../src/index.ts";
import { type VirtualClock, virtualClock } from "../../src/testing/virtual-clock.ts";
import { outcome, rejection } from "../support/outcome.ts";
import { wire } from "../support/virtual/wire.ts";

/** The clock of a deployed Worker, which shows the time of the last I/O no matter how long it has computed since. */
interface FrozenClock extends Clock {
  /** Simulates completed I/O, which updates the clock. */
  thaw(): void;
  /** Wraps a transport so that its responses count as I/O. */
  over(transport: Transport): Transport;
}

/**
 * A clock that does not advance between I/O, on top of one that does. Timers count as I/O.
 *
 * @param base Whether a timer counts from the last I/O or from the true time. Runtimes do not document this.
 */
function frozenClock(time: Clock, base: "last I/O" | "true time" = "last I/O"): FrozenClock {
  let mono = time.monotonic();
  let wall = time.now();

  function thaw(): void {
    mono = time.monotonic();
    wall = time.now();
  }

  async function io<T>(reply: Promise<T>): Promise<T> {
    try {
      return await reply;
    } finally {
      thaw();
    }
  }

  return {
    now: () => wall,
    monotonic: () => mono,
    timer(ms, callback) {
      const since = base === "last I/O" ? time.monotonic() - mono : 0;
      return time.timer(ms - since, () => {
        thaw();
        callback();
      });
    },
    random: time.random,
    randomBytes: time.randomBytes,
    thaw,
    over: (transport) => ({
      set: (key, value, options) => io(transport.set(key, value, options)),
      eval: (script, keys, args) => io(transport.eval(script, keys, args)),
    }),
  };
}

/** A Worker whose clock does not advance between I/O, and a rival with a normal clock, sharing one store. */
function world(base: "last I/O" | "true time" = "last I/O", latency = 0) {
  const time = virtualClock();
  const store = memory({ clock: time });
  const network = wire(store, time, () => ({ requestDelay: latency, responseDelay: latency }));
  const clock = frozenClock(time, base);
  const locks = createLocks(clock.over(network), { clock });
  const rival = createLocks(store, { clock: time });
  return { time, store, clock, locks, rival };
}

/** The remaining TTL of this lease's key on the server, in milliseconds. */
function leftAtServer(store: MemoryTransport, { token }: Lease): number {
  return store.entries().find(({ value }) => value === token)?.pttl ?? 0;
}

test("held does not notice a computation that outlasts the TTL until a response or a timer updates the clock", async () => {
  const burnt = async (taken = false) => {
    const all = world();
    const lease = await all.locks.acquire("n", { ttl: "2s" });
    expect(lease.signal.aborted).toBe(false);
    all.time.block(5000);
    if (taken) expect(await all.rival.tryAcquire("n")).not.toBeNull();
    expect(lease.held).toBe(true);
    return { ...all, lease };
  };
  for (const taken of [false, true]) {
    const { lease } = await burnt(taken);
    expect(await lease.verify()).toBe(false);
    expect([lease.held, lease.remaining(), lease.signal.aborted]).toEqual([false, 0, true]);
  }
  const { lease, time } = await burnt();
  await time.advance(1);
  expect([lease.held, lease.signal.aborted]).toEqual([false, true]);
  const extended = await burnt();
  expect(await rejection(extended.lease.extend())).toMatchObject({ code: "LOST" });
  expect(leftAtServer(extended.store, extended.lease)).toBe(0);
  expect(await (await burnt()).lease.release()).toBe(false);
});

test.each([false, true])(
  "request() rejects with LOST if the computation outlasts the TTL (another holder by then: %s)",
  async (taken) => {
    const { time, locks, rival } = world();
    const work = locks.request("n", { ttl: "2s" }, async () => {
      time.block(5000);
      if (taken) await rival.acquire("n", { ttl: "1m" });
      return "done";
    });
    expect(await rejection(work)).toMatchObject({ code: "LOST", result: "done" });
  },
);

test.each(["last I/O", "true time"] as const)(
  "renewal keeps a lease alive across short computations (timers count from the %s)",
  async (base) => {
    const { time, store, clock, locks } = world(base, 5);
    const lease = await time.runUntilSettled(locks.acquire("n", { ttl: "3s", renew: true, maxHold: "1h" }));
    for (let i = 0; i < 50; i++) {
      time.block(400);
      await time.advance(300);
      clock.thaw();
      expect(lease.held).toBe(true);
      expect(lease.remaining()).toBeLessThanOrEqual(leftAtServer(store, lease));
    }
    await time.runUntilSettled(lease.release());
    expect(time.pending.count).toBe(0);
  },
);

test("after a computation that outlasts commandTimeout, verify() may time out but never returns a wrong result", async () => {
  const { time, clock, locks } = world("last I/O", 5);
  const lease = await time.runUntilSettled(locks.acquire("n", { ttl: "30s" }));
  time.block(6000);
  const { value = true, error } = await time.runUntilSettled(outcome(lease.verify()));
  expect([value, lease.held]).toEqual([true, true]);
  if (error) expect(error).toMatchObject({ code: "BACKEND" });
  time.block(6000);
  // Any I/O updates the clock, including a zero-length timer.
  await time.runUntilSettled(new Promise<void>((resolve) => void clock.timer(0, resolve)));
  expect(await time.runUntilSettled(lease.verify())).toBe(true);
});

/** The state that a step operates on. */
interface At {
  time: VirtualClock;
  clock: FrozenClock;
  lease: Lease;
  rival: Locks;
  store: MemoryTransport;
}

/** One action of the Worker or its environment. */
interface Step {
  label: string;
  run(at: At): Promise<void>;
}

/** Asserts that the lease reflects the response from Redis. A call that timed out is ignored. */
async function tells(
  { time, store }: Pick<At, "time" | "store">,
  lease: Lease,
  asked: Promise<unknown>,
): Promise<void> {
  const { value, error } = await time.runUntilSettled(outcome(asked));
  if (isLockError(error, "BACKEND")) return;
  expect(lease.held).toBe(!!value);
  if (value) expect(leftAtServer(store, lease)).toBeGreaterThan(0);
  else if (error) expect(error).toMatchObject({ code: "LOST" });
}

const step = (label: string, run: Step["run"]): Step => ({ label, run });
const ms = fc.integer({ min: 1, max: 1500 });

const steps: fc.Arbitrary<Step> = fc.oneof(
  ms.map((n) => step(`compute ${n} ms`, async ({ time }) => time.block(n))),
  ms.map((n) => step(`sleep ${n} ms`, async ({ time, clock }) => time.advance(n).then(clock.thaw))),
  fc.constant(step("verify", ({ lease, ...at }) => tells(at, lease, lease.verify()))),
  fc
    .integer({ min: 1000, max: 3000 })
    .map((ttl) => step(`extend ${ttl} ms`, ({ lease, ...at }) => tells(at, lease, lease.extend(ttl)))),
  fc.constant(step("a rival tries", async ({ rival }) => void (await rival.tryAcquire("n", { ttl: "1s" })))),
);

test("after I/O, a lease never outlives its key on the server, whatever the Worker does", async () => {
  const history = fc.record({
    base: fc.constantFrom("last I/O" as const, "true time" as const),
    latency: fc.integer({ min: 0, max: 200 }),
    renew: fc.boolean(),
    sequence: fc.array(steps, { minLength: 1, maxLength: 12 }),
  });
  await fc.assert(
    fc.asyncProperty(history, async ({ base, latency, renew, sequence }) => {
      const { time, store, clock, locks, rival } = world(base, latency);
      const lease = await time.runUntilSettled(locks.acquire("n", { ttl: "2s", renew }));
      let over = false;
      for (const { label, run } of sequence) {
        const before = lease.remaining();
        await run({ time, clock, lease, rival, store });
        if (label.startsWith("compute")) expect(lease.remaining()).toBe(before);
        if (clock.monotonic() === time.monotonic()) {
          expect(lease.remaining()).toBeLessThanOrEqual(leftAtServer(store, lease));
          if (lease.held) expect(lease.expiresAt).toBeLessThanOrEqual(time.now() + leftAtServer(store, lease));
        }
        // A lease that has ended never comes back, and its signal agrees.
        if (over) expect(lease.held).toBe(false);
        over = !lease.held;
        expect(lease.signal.aborted).toBe(over);
      }
      await time.runUntilSettled(locks.close());
      expect(lease.held).toBe(false);
    }),
    { numRuns: 300 },
  );
});

/** Longer than the default `commandTimeout`, and shorter than a renewal's interval. */
const CPU_MS = 6000;

test.each([
  { ending: "nothing", events: ["acquired", "failed", "released"] },
  { ending: "a wait", events: ["acquired", "released"] },
])("CPU work followed by $ending reports $events", async ({ ending, events }) => {
  const time = virtualClock();
  let unnoticedMs = 0;
  const clock: Clock = {
    ...time,
    now: () => time.now() - unnoticedMs,
    monotonic: () => time.monotonic() - unnoticedMs,
    timer: (ms, callback) =>
      time.timer(ms - unnoticedMs, () => {
        unnoticedMs = 0;
        callback();
      }),
  };
  const scheduler = { wait: (ms: number) => new Promise<void>((resolve) => void clock.timer(ms, resolve)) };
  const network = wire(memory({ clock: time }), time, () => ({ requestDelay: 5, responseDelay: 5 }));
  const reported: string[] = [];
  const locks = createLocks(network, { clock, onEvent: ({ type }) => void reported.push(type) });

  await time.runUntilSettled(
    locks.request("job", async () => {
      time.block(CPU_MS);
      unnoticedMs = CPU_MS;
      if (ending === "a wait") await scheduler.wait(0);
    }),
  );
  await time.advance(1000);

  expect(reported).toEqual(events);
});
