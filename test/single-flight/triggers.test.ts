// What a burst of `fresh` calls does if the work fails or their process closes.
import { describe, expect, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type Lease, type Locks } from "../../src/index.ts";
import { quorum } from "../../src/quorum.ts";
import { deleteResult, SingleFlightError, type SingleFlightOptions, singleFlight } from "../../src/single-flight.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { failsWith } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { settle, sleep } from "./support.ts";

type Options = Partial<SingleFlightOptions<unknown, unknown>>;

const BROKEN = new Error("broken");
const RUN_TIME = 3000;

const BACKENDS = [
  { backend: "one server", servers: 1, share: false },
  { backend: "one server with shared waits", servers: 1, share: true },
  { backend: "a quorum", servers: 3, share: true },
];

/** Three instances, whose work returns the number of its run unless `fails` says otherwise. */
function setUp({ servers = 1, share = false }, fails: (run: number) => boolean = () => false) {
  const clock = virtualClock();
  const store = memory({ clock });
  const stores = [store, memory({ clock }), memory({ clock })];
  const connect = () => createLocks(servers > 1 ? quorum(stores) : store, { clock, onEvent() {} });
  const instances = [connect(), connect(), connect()] as const;

  const work = vi.fn(async ({ signal }: Lease): Promise<unknown> => {
    const run = work.mock.calls.length;
    await sleep(clock, RUN_TIME);
    signal.throwIfAborted();
    if (fails(run)) throw BROKEN;
    return run;
  });
  const trigger = (locks: Locks, options?: Options, compute: (lease: Lease) => unknown = work) =>
    singleFlight(locks, "x", { fresh: true, keep: "10s", wait: "5m", share, ...options }, compute).catch(
      (error) => error,
    );

  /** Resolves to the outcomes of `count` triggers that arrive during a run. */
  async function burst(count: number, options?: Options): Promise<unknown[]> {
    void trigger(instances[0], options);
    await clock.advance(500);
    const calls = Array.from({ length: count }, (_, index) => trigger(instances[index % 3] as Locks, options));
    return clock.runUntilSettled(Promise.all(calls));
  }
  const read = (value: string) => clock.runUntilSettled(trigger(connect(), { fresh: false, keep: "1h" }, () => value));
  return { clock, instances, work, trigger, burst, read };
}

describe.each(BACKENDS)("triggers on $backend", (backend) => {
  test("share one further run and its failure", async () => {
    const { burst, work } = setUp(backend, () => true);

    const outcomes = await burst(40);

    expect(work).toHaveBeenCalledTimes(2);
    expect(outcomes.filter((outcome) => outcome !== BROKEN)).toEqual(Array(39).fill(expect.any(SingleFlightError)));
  });

  test("ignore the failure of a run that began before them", async () => {
    const { burst } = setUp(backend, (run) => run === 1);

    expect(await burst(6)).toEqual(Array(6).fill(2));
  });

  test("ignore a failure that was stored before them", async () => {
    const { burst } = setUp(backend, (run) => run <= 2);
    await burst(3);

    expect(await burst(6)).toEqual(Array(6).fill(4));
  });

  test.for<[string, Options]>([
    ["is in progress", {}],
    ["has succeeded without storing anything", { keep: 0 }],
  ])("get the failure that they have waited for, although a later run %s", async ([, laterOptions]) => {
    const { clock, instances, trigger, work } = setUp(backend, (run) => run === 1);
    const failing = { fresh: false, onFailure: "fail" } as const;
    const first = trigger(instances[0], failing);
    await clock.advance(500);
    const waiter = trigger(instances[1].withOptions({ fair: false }), { ...failing, retry: () => 4000 });
    await clock.runUntilSettled(first);

    const later = trigger(instances[2], { ...failing, ...laterOptions }, laterOptions.keep === 0 ? () => 2 : work);

    expect(await clock.runUntilSettled(Promise.all([waiter, later]))).toEqual([expect.any(SingleFlightError), 2]);
  });

  test('each run with onFailure: "retry"', async () => {
    const { burst } = setUp(backend, () => true);

    expect(await burst(6, { onFailure: "retry" })).toEqual(Array(6).fill(BROKEN));
  });

  test.for<[string, Options, string]>([
    ["leave a result that is kept for over 10 seconds", { keep: 10_001 }, "old"],
    ["leave a result whose keep is a function", { keep: () => "5s" }, "old"],
    ['replace any result with onFailure: "fail"', { keep: "1h", onFailure: "fail" }, "new"],
  ])("that fail %s", async ([, options, expected]) => {
    const { burst, read } = setUp(backend, () => true);
    await read("old");

    await burst(3, options);

    expect(await read("new")).toBe(expected);
  });

  test("get their run within the grace of close, which then returns", async () => {
    const { clock, instances, trigger } = setUp(backend);
    const [other, closing] = instances;
    void trigger(other);
    await clock.advance(500);
    const calls = Array.from({ length: 40 }, () => trigger(closing));
    const began = clock.monotonic();

    await clock.runUntilSettled(closing.close({ grace: "1m" }));

    expect(clock.monotonic() - began).toBeLessThan(3 * RUN_TIME);
    expect(await Promise.all(calls)).toEqual(Array(40).fill(2));
  });

  test("reject when the grace ends", async () => {
    const { clock, instances, trigger } = setUp(backend);
    const [other, closing] = instances;
    void trigger(other);
    await clock.advance(500);
    const call = trigger(closing);
    const began = clock.monotonic();

    await clock.runUntilSettled(closing.close({ grace: "1s" }));

    expect([clock.monotonic() - began, await call]).toMatchObject([1000, { code: "CLOSED" }]);
  });

  test.for<[string, (locks: Locks) => unknown]>([
    ["loses its lock", (locks) => locks.forceRelease("x")],
    ["is stopped by close", (locks) => locks.close()],
  ])("get another run if the further one %s", async ([, interrupt]) => {
    const { clock, instances, trigger, work } = setUp(backend);
    const holder = await clock.runUntilSettled(instances[0].acquire("x"));
    const workIn = (locks: Locks) => (lease: Lease) => {
      if (work.mock.calls.length === 0) clock.timer(100, () => void interrupt(locks));
      return work(lease);
    };
    const calls = instances.slice(1).map((locks) => trigger(locks, {}, workIn(locks)));
    await clock.advance(500);

    await settle<unknown>(clock, [holder.release(), ...calls]);

    expect(await Promise.all(calls)).toContain(2);
  });

  test.for<[string, (locks: Locks, caller: AbortController) => unknown]>([
    ["has lost its lock unnoticed", (locks) => locks.forceRelease("x")],
    ["was aborted by its caller", (_, caller) => caller.abort()],
  ])("do not share the failure of a run that %s", async ([, interrupt]) => {
    const { clock, instances, trigger } = setUp(backend);
    const [other, locks] = instances;
    const holder = await clock.runUntilSettled(other.acquire("x"));
    let runs = 0;
    const calls = Array.from({ length: 3 }, () => {
      const caller = new AbortController();
      return trigger(locks, { signal: caller.signal }, async () => {
        if (++runs > 1) return "synced";
        await interrupt(other, caller);
        throw BROKEN;
      });
    });
    await clock.advance(500);

    await settle<unknown>(clock, [holder.release(), ...calls]);

    expect((await Promise.all(calls)).filter((outcome) => outcome !== "synced")).toEqual([BROKEN]);
  });

  test('share the failure of a run whose caller has aborted if they set onFailure: "fail"', async () => {
    const { clock, instances, trigger, work } = setUp(backend, () => true);
    const [other, locks] = instances;
    const holder = await clock.runUntilSettled(other.acquire("x"));
    const calls = Array.from({ length: 3 }, () => {
      const caller = new AbortController();
      return trigger(locks, { onFailure: "fail", signal: caller.signal }, (lease) => {
        caller.abort();
        return work(lease);
      });
    });
    await clock.advance(500);

    await settle<unknown>(clock, [holder.release(), ...calls]);

    expect(work).toHaveBeenCalledTimes(1);
  });

  test("do not use up the grace of close if their run hangs and has lost its lock", async () => {
    const { clock, instances, trigger } = setUp(backend);
    const [other, closing] = instances;
    void trigger(closing, {}, () => new Promise(() => {}));
    await clock.advance(500);
    await clock.runUntilSettled(other.forceRelease("x"));
    await clock.advance(15_000);
    const began = clock.monotonic();

    await clock.runUntilSettled(closing.close({ grace: "1m" }));

    expect(clock.monotonic()).toBe(began);
  });
});

test("work that close has refused another lock does not fail the callers of other processes", async () => {
  const { clock, instances, trigger } = setUp({});
  const [other, closing] = instances;
  const earlierLease = await closing.acquire("earlier");
  const closed = closing.close({ grace: "1m" });
  const refused = trigger(closing, {}, () => sleep(clock, 1000).then(() => closing.acquire("nested")));
  await clock.advance(500);
  const waiting = trigger(other, { fresh: false, onFailure: "fail" });

  await settle<unknown>(clock, [earlierLease.release(), closed, waiting]);

  expect([await refused, await waiting]).toMatchObject([{ code: "CLOSED" }, 1]);
});

test("failing refreshes of a cache run once in each process that shares its waits", async () => {
  const { burst, work } = setUp({ share: true }, () => true);

  await burst(40, { keep: "1h" });

  expect(work).toHaveBeenCalledTimes(1 + 3);
});

test("close waits for a pending deleteResult", async () => {
  const { clock, instances, trigger, read } = setUp({});
  const [other, closing] = instances;
  void trigger(other, { keep: "1h" });
  await clock.advance(500);

  await clock.runUntilSettled(Promise.all([deleteResult(closing, "x"), closing.close({ grace: "1m" })]));

  await clock.advance(2);
  expect(await read("new")).toBe("new");
});

test("close waits neither for a call without fresh, nor for a trigger that has ended", async () => {
  const { clock, instances, trigger } = setUp({});
  const [other, closing] = instances;
  await clock.runUntilSettled(trigger(closing, { keep: 0 }));
  void trigger(other);
  await clock.advance(500);
  const call = trigger(closing, { fresh: false });
  const began = clock.monotonic();

  await clock.runUntilSettled(closing.close({ grace: "1m" }));

  expect([clock.monotonic(), await call]).toMatchObject([began, { code: "CLOSED" }]);
});

test("a trigger that stores no failure keeps its long pauses", async () => {
  const { clock, network, locks, rival } = virtualLocks();
  await rival.acquire("x", { ttl: "1h" });
  const options = { fresh: true, keep: "1h", wait: "5m", retry: () => 100_000 };

  await clock.runUntilSettled(
    failsWith(
      "TIMEOUT",
      singleFlight(locks, "x", options, () => {}),
    ),
  );

  expect(network.sent("flight-acquire")).toBe(4);
});
