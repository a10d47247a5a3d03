import { mock } from "node:test";
import { setImmediate as settle } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { runScheduled, schedule } from "../../src/cron.ts";
import { locked } from "../../src/decorators.ts";
import {
  createLocks,
  type Lease,
  type LockEvent,
  type Locks,
  type LocksOptions,
  type LostReason,
} from "../../src/index.ts";
import { lead } from "../../src/leader.ts";
import { instrument } from "../../src/otel.ts";
import { respond } from "../../src/respond.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { faulty, mockLocks, virtualClock } from "../../src/testing.ts";
import { inlineCodeIn } from "../support/docs/markdown.ts";
import { findTable } from "../support/docs/tables.ts";
import { rejection } from "../support/outcome.ts";
import { withOwnFakeTimers } from "../support/own-timers.ts";

const OUTAGE = { times: Infinity };
const OPTIONS_ERROR = expect.objectContaining({ code: "OPTIONS" });

const work = () => "done";

function createMock(options?: Parameters<typeof mockLocks>[1]) {
  const clock = virtualClock();
  const failures: LockEvent[] = [];
  function onEvent(event: LockEvent): void {
    if (event.type === "failed") failures.push(event);
  }

  return { ...mockLocks(memory, { clock, onEvent, wakeups: false, ...options }), clock, failures };
}

/** Resolves to the result, the error's code, or "pending" if the promise is waiting for a timer. */
function outcomeOf(promise: PromiseLike<unknown>): Promise<unknown> {
  return Promise.race([promise.then(undefined, ({ code }) => code), settle("pending")]);
}

function findOwner(locks: Locks, options?: { owner: string }): Promise<string | undefined> {
  return locks.request("job", { ...options }, async () => (await locks.query("job")).holders[0]?.owner);
}

afterEach(() => void vi.unstubAllGlobals());

describe("mockLocks", () => {
  test("gives memory the clock and wakeups, and createLocks the other options", async () => {
    const createBackend = vi.fn(memory);
    const clock = virtualClock();

    const { locks } = mockLocks(createBackend, { clock, wakeups: false, owner: "app" });

    expect(createBackend.mock.calls).toEqual([[{ clock, wakeups: false }]]);
    expect(await findOwner(locks)).toBe("app");
  });

  test("explains that memory must not be called", () => {
    expect(() => mockLocks(memory() as never)).toThrow("not mockLocks(memory())");
  });

  test.for([null, "10s", { ttl: "soon" }, { wakeup: false }])("rejects the options %j", (options) => {
    expect(() => mockLocks(memory, options as never)).toThrow(OPTIONS_ERROR);
  });
});

/** What an application creates when it loads. */
const CALLERS: Record<string, (locks: Locks) => () => Promise<unknown>> = {
  request: (locks) => locks.request.bind(undefined, "job", {}, work),
  acquire: (locks) => () => locks.acquire("job").then(work),
  wrap: (locks) => locks.wrap(work, { name: "job" }),
  singleFlight: (locks) => () => singleFlight(locks, "job", { keep: "1m" }, work),
  respond: (locks) => async () => (await respond(locks, "job", () => new Response(work()))).text(),
  "@locked": (locks) => locked({ name: "job", locks })(async () => work(), { kind: "method" } as never),
};

describe.for<[string, (locks: Locks) => Locks]>([
  ["the locks", (locks) => locks],
  ["withOptions", (locks) => locks.withOptions({ owner: "app" }).withOptions({ ttl: "10s" })],
  ["traced", (locks) => instrument().traced(locks)],
])("through %s", ([, derive]) => {
  test.for(Object.entries(CALLERS))("%s uses the current backend", async ([, createCaller]) => {
    const { locks, resetLocks } = createMock({ maxAttempts: 1 });
    const call = createCaller(derive(locks));
    expect(await call()).toBe("done");

    resetLocks();
    await locks.acquire("job");
    expect(await outcomeOf(call())).toBe("TIMEOUT");

    resetLocks().next("fail", OUTAGE);
    expect(await outcomeOf(call())).toBe("BACKEND");
  });

  test("runScheduled uses the current backend, whose history a reset forgets", async () => {
    const { locks, resetLocks, clock } = createMock();
    const derived = derive(locks);
    const call = () => outcomeOf(runScheduled(derived, "job", { cron: "0 * * * *" }, work));
    expect([await call(), await call()]).toEqual([true, false]);

    resetLocks();
    expect(await call()).toBe(true);

    resetLocks().next("fail", OUTAGE);
    const failed = rejection(runScheduled(derived, "job", { cron: "0 * * * *", wait: "1s" }, work));
    expect(await clock.runUntilSettled(failed)).toMatchObject({ code: "BACKEND" });
  });

  test("schedule uses the current backend, and a reset stops it", async () => {
    const { locks, resetLocks, clock } = createMock();
    const derived = derive(locks);
    const job = vi.fn();
    resetLocks();
    const stopped = schedule(derived, "job", { cron: "30 * * * *" }, job);
    await clock.advance("2h");

    resetLocks();
    await stopped;
    await clock.advance("2h");

    expect(job).toHaveBeenCalledTimes(2);
  });

  test("lead and the other methods use the current backend", async () => {
    const { locks, resetLocks } = createMock();
    const derived = derive(locks);
    resetLocks();
    const lease = await locks.acquire("job", { owner: "first" });

    expect(await derived.tryAcquire("job")).toBeNull();
    expect(await derived.list()[Symbol.asyncIterator]().next()).toMatchObject({ value: { name: "job" } });
    expect(await derived.restore(lease.handOver()).verify()).toBe(true);
    expect(await derived.forceRelease("job", { owner: "second" })).toBe(false);
    expect(await derived.forceRelease("job")).toBe(true);

    await outcomeOf(lead(derived, "job", { start() {}, stop() {} }));
    expect(await derived.query("job")).toMatchObject({ held: true });
  });
});

describe("like real locks", () => {
  test("wrap and withOptions reject an invalid option immediately", () => {
    const { locks } = createMock();

    expect(() => locks.withOptions({ ttl: "soon" })).toThrow(OPTIONS_ERROR);
    expect(() => locks.wrap(work, { name: "job", ttl: "soon" })).toThrow(OPTIONS_ERROR);
  });

  test("wrap and withOptions ignore later changes to their options", async () => {
    const { locks } = createMock();
    const [overrides, options] = [{ owner: "app" }, { name: "job" }];
    const derived = locks.withOptions(overrides);
    const query = derived.wrap(() => locks.query("job"), options);

    overrides.owner = options.name = "changed";

    expect(await query()).toMatchObject({ holders: [{ owner: "app" }] });
  });

  test("a wrapped function keeps its receiver, arguments and length", async () => {
    function listArguments(this: string, job: number, token: number, signal: number): unknown[] {
      return [this, job, token, signal];
    }

    const wrapped = createMock().locks.wrap(listArguments, { name: "job" });

    expect(await wrapped.call("worker", 1, 2, 3)).toEqual(["worker", 1, 2, 3]);
    expect(wrapped).toHaveLength(3);
  });

  test("a call with conflicting options rejects instead of throwing", async () => {
    const { locks, resetLocks } = createMock();
    const derived = locks.withOptions({ maxHold: "1m" });

    resetLocks({ ttl: "2m" });

    expect(await outcomeOf(derived.request("job", work))).toBe("OPTIONS");
  });
});

describe("a reset", () => {
  test("forgets locks, cached results and faults", async () => {
    const { locks, resetLocks } = createMock();
    const backend = resetLocks();
    await locks.request("job", { minHold: "1h" }, work);
    await singleFlight(locks, "cached", { keep: "1h" }, () => "old");
    backend.next("fail", OUTAGE);

    resetLocks();

    expect(await locks.tryAcquire("job")).not.toBeNull();
    expect(await singleFlight(locks, "cached", { keep: "1h" }, () => "new")).toBe("new");
  });

  test("ends waiters, leases and leaders", async () => {
    // Tests of a Worker in Node.js stub this.
    vi.stubGlobal("WebSocketPair", class {});
    const { locks, resetLocks } = createMock();
    const service = { start() {}, stop: vi.fn() };
    const leading = lead(locks, "leader", service);
    const lease = await locks.acquire("job");
    const waiter = locks.acquire("job");
    await settle();

    resetLocks();

    expect(await Promise.all([outcomeOf(waiter), outcomeOf(leading), settle()])).toEqual([
      "CLOSED",
      undefined,
      undefined,
    ]);
    expect(lease.held).toBe(false);
    expect(service.stop).toHaveBeenCalledOnce();
  });

  test("keeps a leader's abort listener off the new backend", async () => {
    const { locks, resetLocks } = createMock();
    const flush = vi.fn(() => outcomeOf(locks.acquire("flush")));
    const leading = lead(locks, "leader", ({ signal }) => {
      return new Promise((resolve) => signal.addEventListener("abort", () => resolve(flush())));
    });
    await settle();

    resetLocks();

    await leading;
    expect(flush).toHaveResolvedWith("CLOSED");
  });

  test("leaves no timer of an outage behind", () =>
    withOwnFakeTimers(async () => {
      const { locks, resetLocks } = mockLocks(memory);
      resetLocks().next("fail", OUTAGE);
      await rejection(locks.tryAcquire("job"));
      await settle();
      expect(vi.getTimerCount()).toBeGreaterThan(0);

      resetLocks();

      await settle();
      expect(vi.getTimerCount()).toBe(0);
    }));

  describe("as a hook", () => {
    const { locks, resetLocks } = createMock();
    beforeEach(resetLocks);

    test.for([1, 2])("frees the lock for test %i", async () => {
      expect(await locks.tryAcquire("job")).not.toBeNull();
    });
  });
});

describe("overrides", () => {
  test("last until the next reset", async () => {
    const { locks, resetLocks } = createMock({ owner: "default" });

    resetLocks({ owner: "override" });
    expect(await findOwner(locks)).toBe("override");

    resetLocks();
    expect(await findOwner(locks)).toBe("default");
  });

  test("erase no default with undefined", async () => {
    const { locks, resetLocks } = createMock({ owner: "default" });

    resetLocks({ owner: undefined });

    expect(await findOwner(locks)).toBe("default");
  });

  test("yield to withOptions and to a call's options", async () => {
    const { locks, resetLocks } = createMock();
    const derived = locks.withOptions({ owner: "derived" });

    resetLocks({ owner: "override" });

    expect([await findOwner(derived), await findOwner(locks, { owner: "call" })]).toEqual(["derived", "call"]);
  });

  test("give the backend their clock", async () => {
    const { locks, resetLocks } = createMock();
    const clock = virtualClock();
    resetLocks({ clock });
    await locks.acquire("job", { ttl: "30s" });

    await clock.advance(31_000);

    expect(await locks.query("job")).toMatchObject({ held: false });
  });

  test.for([null, 1, new Map(), { wakeups: true }, { ttl: "soon" }, { maxHold: 1000 }])(
    "throw and change nothing if they are %o",
    async (overrides) => {
      const { locks, resetLocks } = createMock();
      await locks.acquire("job");

      expect(() => resetLocks(overrides as never)).toThrow(OPTIONS_ERROR);
      expect(await locks.query("job")).toMatchObject({ held: true });
    },
  );
});

describe.for<[string, (locks: Locks) => PromiseLike<void>]>([
  ["close", (locks) => locks.close()],
  ["disposal", (locks) => locks[Symbol.asyncDispose]()],
  ["closing the result of withOptions", (locks) => locks.withOptions({}).close()],
])("%s", ([, close]) => {
  test.for(["fail", "hang", "loseReply"] as const)("needs no timer after the fault %s", async (fault) => {
    const { locks, resetLocks, clock } = createMock();
    const backend = resetLocks();
    await locks.acquire("held");
    await clock.runUntilSettled(locks.request("releasing", () => backend.next(fault, OUTAGE)));
    await rejection(clock.runUntilSettled(locks.tryAcquire("job")));

    expect(await outcomeOf(close(locks))).toBeUndefined();
  });

  test("lasts until the next reset", async () => {
    const { locks, resetLocks } = createMock();
    const job = locks.wrap(work, { name: "job" });

    await close(locks);
    expect(await outcomeOf(job())).toBe("CLOSED");

    resetLocks();
    expect(await job()).toBe("done");
  });

  test("lets an unawaited release succeed", async () => {
    const { locks, failures } = createMock();
    const released = outcomeOf((await locks.acquire("job")).release());

    await close(locks);

    await settle();
    expect([await released, failures]).toEqual([true, []]);
  });
});

test("close gives a holder its grace period", async () => {
  const { locks, clock } = createMock();
  const lease = await locks.acquire("job");

  const closing = locks.close({ grace: "10s" });

  await clock.advance(9000);
  expect(await lease.release()).toBe(true);
  await closing;
});

// test/docs/platforms/cloudflare runs the mock in the real workerd.
describe("in workerd", () => {
  beforeEach(() => void vi.stubGlobal("navigator", { userAgent: "Cloudflare-Workers" }));

  test("a reset clears the old faults, but closes nothing", async () => {
    const { locks, resetLocks } = createMock();
    const backend = resetLocks();
    const lease = await locks.acquire("job");
    backend.next("fail", OUTAGE);

    resetLocks();

    await settle();
    expect(await locks.tryAcquire("job")).not.toBeNull();
    expect(await outcomeOf(lease.verify())).toBe(true);
  });

  test("close lets a cleanup finish", async () => {
    const { locks, resetLocks, clock, failures } = createMock();
    resetLocks().next("fail", OUTAGE);
    await rejection(locks.tryAcquire("job"));
    await settle();

    await clock.runUntilSettled(locks.close());

    expect(failures).toMatchObject([{ during: "acquire" }]);
  });
});

// The mock that the manual of 7711b79e had its readers copy. It must keep working, so do not update it.

const createBackend = () => faulty(memory({ wakeups: false }));

const locks = createLocks(createBackend());
const getLocks = () => locks;
const closeLocks = () => locks.close();

function resetLocks(options?: LocksOptions) {
  void locks.close(); // Not awaited, because an outage would delay it.

  const backend = createBackend();
  Object.assign(locks, createLocks(backend, options));
  return backend;
}

test("a mock that was copied from an earlier manual still resets and closes its locks", async () => {
  await locks.acquire("held");
  await singleFlight(locks, "cached", { keep: "1h" }, () => "old");
  const waiter = rejection(locks.acquire("held"));

  resetLocks();

  expect(await waiter).toMatchObject({ code: "CLOSED" });
  expect(await getLocks().tryAcquire("held")).not.toBeNull();
  expect(await singleFlight(locks, "cached", { keep: "1h" }, () => "new")).toBe("new");

  await closeLocks();
  await expect(locks.acquire("job")).rejects.toMatchObject({ code: "CLOSED" });
});

afterEach(() => mock.reset());

/** Each spies on `release`, and returns a function that counts its calls. */
const SPIES: Record<string, (lease: Lease) => () => number> = {
  "vi.spyOn"(lease) {
    const spy = vi.spyOn(lease, "release");
    return () => spy.mock.calls.length;
  },
  "mock.method"(lease) {
    const spy = mock.method(lease, "release");
    return () => spy.mock.callCount();
  },
};

describe.each<[string, () => Locks]>([
  ["a lease", () => createLocks(memory())],
  ["a traced lease", () => instrument().traced(createLocks(memory()))],
])("%s", (_, create) => {
  test.each(Object.entries(SPIES))("works under %s", async (_, spyOn) => {
    const locks = create();
    const [lease, other] = [await locks.acquire("a"), await locks.acquire("b")];
    const countCalls = spyOn(lease);

    expect([await lease.release(), await other.release()]).toEqual([true, true]);
    expect(countCalls()).toBe(1);
    expect((await locks.query("a")).held).toBe(false);
  });

  test("has methods that can be destructured", async () => {
    const { verify, release } = await create().acquire("a");
    expect([await verify(), await release()]).toEqual([true, true]);
  });
});

const rows = findTable("docs/start/testing-clocks.md", "`max-hold`").map(
  ([reason = "", how = ""]) => [inlineCodeIn(reason)[0] as LostReason, how] as const,
);

/** How long each kind of loss takes to be detected after the documented action, in milliseconds. */
const AFTER: Record<LostReason, number> = {
  unreachable: 30_000,
  taken: 10_000,
  deleted: 10_000,
  expired: 0,
  "max-hold": 900_000,
  closed: 0,
};

function stage() {
  const clock = virtualClock();
  const store = memory({ clock });
  const network = faulty(store);
  return { clock, network, locks: createLocks(network, { clock }), others: createLocks(store, { clock }) };
}

/** Runs the code in a cell of the docs table, if it is a call. */
function perform(cell: string, scope: object): unknown {
  const code = inlineCodeIn(cell).find((span) => span.endsWith(")"));
  return new Function(...Object.keys(scope), `return ${code}`)(...Object.values(scope));
}

test.each(rows)("a lease is lost as documented: %s by %s", async (reason, how) => {
  const { clock, network, locks, others } = stage();
  const lease: Lease = await locks.acquire("x", { renew: true });
  await clock.advance(1000);
  expect(lease.held).toBe(true);
  await perform(how, { clock, network, locks, others, lease, name: "x", ms: 30_000 });
  await clock.advance(AFTER[reason]);
  expect(lease.held).toBe(false);
  expect(lease.signal.reason).toMatchObject({ code: "LOST", reason });
});

test("every loss reason is documented", () => {
  expect(rows.map(([reason]) => reason).sort()).toEqual(Object.keys(AFTER).sort());
});
