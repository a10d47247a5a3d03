// `request` acquires a lock, runs a callback, and releases the lock. These tests run on a virtual clock. `locks` is the
// process under test, `rival` is another one, and `network.treat` decides what happens to each request to the backend.
import { describe, expect, test, vi } from "vitest";
import { isLockError, type Lease, type Locks } from "../../../src/index.ts";
import { respond } from "../../../src/respond.ts";
import { SingleFlightError, singleFlight } from "../../../src/single-flight.ts";
import { lockManager } from "../../../src/web-locks.ts";
import { failsWith, rejection } from "../../support/outcome.ts";
import { CALLBACK_CALLS } from "../../support/virtual/callbacks.ts";
import { DOWN, sleep } from "../../support/virtual/faults-and-timing.ts";
import { eventsOf } from "../../support/virtual/inspect.ts";
import { lockKeys, virtualLocks } from "../../support/virtual/locks.ts";
import type { Wire } from "../../support/virtual/wire.ts";

test("two callers take turns", async () => {
  const { clock, locks, rival } = virtualLocks();
  const steps: string[] = [];
  async function work(caller: string): Promise<void> {
    steps.push(`${caller} starts`);
    await sleep(clock, 1000);
    steps.push(`${caller} ends`);
  }

  const first = locks.request("x", () => work("first"));
  await clock.advance(100);
  const second = rival.request("x", () => work("second"));
  await clock.runUntilSettled(Promise.all([first, second]));

  expect(steps).toEqual(["first starts", "first ends", "second starts", "second ends"]);
});

test("locks with different names do not block each other", async () => {
  const { locks, rival } = virtualLocks();
  await rival.acquire("x");

  const result = await locks.request("y", { wait: 0 }, () => "done");

  expect(result).toBe("done");
});

describe("when the callback returns", () => {
  test("request resolves to its result", async () => {
    const { locks } = virtualLocks();

    const result = await locks.request("x", () => "done");

    expect(result).toBe("done");
  });

  test("the lock is released", async () => {
    const { locks, store } = virtualLocks();

    const keysInCallback = await locks.request("x", () => lockKeys(store));

    expect(keysInCallback).toEqual(["lock:x"]);
    expect(lockKeys(store)).toEqual([]);
  });

  test("the lease ends without aborting its signal", async () => {
    const { clock, locks } = virtualLocks();

    const lease = await clock.runUntilSettled(locks.request("x", (lease) => sleep(clock, 95_000).then(() => lease)));
    await clock.advance("1h");

    expect(lease.held).toBe(false);
    expect(lease.signal.aborted).toBe(false);
  });

  test("the renewals stop", async () => {
    const { clock, locks, network } = virtualLocks();

    await clock.runUntilSettled(locks.request("x", () => sleep(clock, 95_000)));
    const timersAtReturn = clock.pending.count;
    const requestsAtReturn = network.calls.length;
    await clock.advance("1h");

    expect(timersAtReturn).toBe(0);
    expect(network.calls).toHaveLength(requestsAtReturn);
  });
});

describe("when the callback throws", () => {
  test("request rejects with its error", async () => {
    const { locks } = virtualLocks();
    const error = new Error("card declined");

    const call = locks.request("x", () => Promise.reject(error));

    await expect(call).rejects.toBe(error);
  });

  test("the lock is released", async () => {
    const { locks, store } = virtualLocks();

    await rejection(locks.request("x", () => Promise.reject(new Error("card declined"))));

    expect(lockKeys(store)).toEqual([]);
  });

  test("the signal's reason is passed on as the same object", async () => {
    const { clock, locks } = virtualLocks();
    let reason: unknown;

    const call = locks.request("x", { renew: false }, async ({ signal }) => {
      await sleep(clock, 60_000);
      reason = signal.reason;
      signal.throwIfAborted();
    });
    const error = await clock.runUntilSettled(rejection(call));

    expect(error).toBe(reason);
    expect(error).toMatchObject({ code: "LOST", reason: "expired" });
  });
});

describe("when the callback releases the lock itself", () => {
  test("request still resolves to its result", async () => {
    const { locks } = virtualLocks();

    const result = await locks.request("x", async (lease) => ({ released: await lease.release(), held: lease.held }));

    expect(result).toEqual({ released: true, held: false });
  });

  test("request does not release it again", async () => {
    const { locks, network } = virtualLocks();

    await locks.request("x", (lease) => lease.release());

    expect(network.sent("release")).toBe(1);
  });
});

describe("when the release fails", () => {
  const refuseReleases: Wire["treat"] = ({ command }) =>
    command === "release" ? { refuses: new Error("NOAUTH Authentication required.") } : undefined;

  test("request still resolves to the callback's result", async () => {
    const { locks, network } = virtualLocks();
    network.treat = refuseReleases;

    const result = await locks.request("x", () => "done");

    expect(result).toBe("done");
  });

  test("request still rejects with the callback's error", async () => {
    const { locks, network } = virtualLocks();
    network.treat = refuseReleases;
    const error = new Error("card declined");

    const call = locks.request("x", () => Promise.reject(error));

    await expect(call).rejects.toBe(error);
  });

  test("the failure is reported to onEvent", async () => {
    const { locks, network, events } = virtualLocks();
    network.treat = refuseReleases;

    await locks.request("x", () => "done");
    await rejection(locks.request("y", () => Promise.reject(new Error("card declined"))));

    expect(eventsOf(events, "failed")).toMatchObject([
      { name: "x", during: "release" },
      { name: "y", during: "release" },
    ]);
  });
});

describe("with ifAvailable", () => {
  test("the callback gets null if the lock is held", async () => {
    const { locks, rival } = virtualLocks();
    await rival.acquire("x");

    const lease = await locks.request("x", { ifAvailable: true }, (lease) => lease);

    expect(lease).toBeNull();
  });

  test("an outage is not mistaken for a held lock", async () => {
    const { locks, network } = virtualLocks();
    network.treat = () => DOWN;
    const callback = vi.fn((_lease) => {});

    const call = locks.request("x", { ifAvailable: true }, callback);

    await expect(call).rejects.toMatchObject({ code: "BACKEND" });
    expect(callback).not.toHaveBeenCalled();
  });

  test("a wrapped function only runs while the lock is free", async () => {
    const { locks, rival } = virtualLocks();
    const greet = locks.wrap((name: string) => `Hello, ${name}`, { name: "x", ifAvailable: true });
    const holder = await rival.acquire("x");

    const whileHeld = await greet("Ada");
    await holder.release();
    const whileFree = await greet("Grace");

    expect(whileHeld).toBeUndefined();
    expect(whileFree).toBe("Hello, Grace");
  });

  test("a wrapped function rejects in an outage", async () => {
    const { locks, network, rival } = virtualLocks();
    const job = locks.wrap(() => "done", { name: "x", ifAvailable: true });
    const holder = await rival.acquire("x");
    expect(await job()).toBeUndefined();
    await holder.release();
    expect(await job()).toBe("done");

    network.treat = () => DOWN;

    await expect(job()).rejects.toMatchObject({ code: "BACKEND" });
  });
});

test("a nested request times out, because locks are not reentrant", async () => {
  const { clock, locks } = virtualLocks({ owner: "worker 7" });

  const call = locks.request("x", () => locks.request("x", { wait: "1s" }, () => "never"));
  const error = await clock.runUntilSettled(rejection(call));

  expect(error).toMatchObject({
    code: "TIMEOUT",
    holder: "worker 7",
    message: expect.stringMatching(/held by "worker 7".* not reentrant/),
  });
});

// A callback's work must not continue after the release, whether the callback throws or returns it unfinished.

const FAILURE = new Error("invalid row");

function rejectRead(): never {
  throw new Error("This property cannot be read");
}

/** Like the proxies of validation libraries, it refuses to read a property that it does not have. */
const createStrictProxy = (): object =>
  new Proxy({}, { get: (_, name) => (name === "then" ? undefined : rejectRead()) });

describe.each(CALLBACK_CALLS)("if the callback of $call throws", ({ keys, run }) => {
  /** Resolves to the lease of a callback that throws, and to what is left once its call has rejected. */
  async function throwFromCallback(thrown: unknown) {
    const { clock, locks, store, events } = virtualLocks();
    let lease!: Lease;
    const call = run(locks, async (given) => {
      lease = given;
      throw thrown;
    });

    const isPassedOn = await clock.runUntilSettled(call.catch((error) => error === thrown));
    return { lease, events, isPassedOn, heldLocks: lockKeys(store) };
  }

  test("its signal aborts before the release", async () => {
    const { clock, locks, store } = virtualLocks();
    let heldAtAbort: string[] = [];

    const call = run(locks, async ({ signal }) => {
      signal.addEventListener("abort", () => (heldAtAbort = lockKeys(store)));
      throw FAILURE;
    });
    await clock.runUntilSettled(rejection(call));

    expect(heldAtAbort).toEqual(keys);
  });

  test("a task that reads the signal later finds an AbortError, and no loss is reported", async () => {
    const { lease, events, isPassedOn } = await throwFromCallback(FAILURE);

    expect(lease.signal.reason.name).toBe("AbortError");
    expect([isPassedOn, isLockError(lease.signal.reason), eventsOf(events, "lost")]).toEqual([true, false, []]);
  });

  test.each<[string, (response: Response) => unknown]>([
    ["itself", (response) => response],
    ["response", (response) => Object.assign(new Error("HTTP 402"), { response })],
    ["res", (res) => Object.assign(new Error("HTTP 402"), { res })],
    ["cause", (cause) => new Error("HTTP 402", { cause })],
  ])("an unread Response as %s keeps the signal from aborting", async (_, wrap) => {
    const { lease } = await throwFromCallback(wrap(new Response("declined")));

    expect(lease.signal.aborted).toBe(false);
  });

  test("a Response without a body to read does not", async () => {
    const read = new Response("declined");
    await read.text();

    for (const response of [read, Response.redirect("https://example.com/")]) {
      expect((await throwFromCallback(response)).lease.signal.aborted).toBe(true);
    }
  });

  test.each<[string, () => unknown]>([
    ["a strict proxy", createStrictProxy],
    ["a getter that throws", () => Object.defineProperty(new Error("own"), "response", { get: rejectRead })],
  ])("%s is passed on, and the lock is released", async (_, create) => {
    const { lease, isPassedOn, heldLocks } = await throwFromCallback(create());

    expect([isPassedOn, lease.signal.aborted, heldLocks]).toEqual([true, true, []]);
  });
});

test.each(["release", "handOver"] as const)("an error after %s() does not abort the signal", async (end) => {
  const { locks } = virtualLocks();
  let signal!: AbortSignal;

  const call = locks.request("x", async (lease) => {
    signal = lease.signal;
    await lease[end]();
    throw FAILURE;
  });

  expect([await rejection(call), signal.aborted]).toEqual([FAILURE, false]);
});

test("a Web Locks request rejects with its callback's own error", async () => {
  const { locks } = virtualLocks();

  await expect(lockManager(locks).request("x", () => Promise.reject(FAILURE))).rejects.toBe(FAILURE);
});

test.each([false, true])("a single-flight failure is still shared, with share: %s", async (share) => {
  const { clock, locks } = virtualLocks();
  const compute = vi.fn(() => sleep(clock, 50).then(() => Promise.reject(FAILURE)));
  const call = () => rejection(singleFlight(locks, "x", { keep: "1s", onFailure: "fail", share }, compute));

  const errors = await clock.runUntilSettled(Promise.all([call(), call()]));

  expect(errors).toEqual([FAILURE, expect.any(SingleFlightError)]);
  expect(compute).toHaveBeenCalledOnce();
});

function* listRows(): Generator<number> {
  yield 1;
}

async function* streamRows(): AsyncGenerator<number> {
  yield 1;
}

const createObservable = (): object => ({ subscribe() {}, pipe() {} });

function createEventStream(body: BodyInit | null = "data: 1\n\n"): Response {
  return new Response(body, { headers: { "content-type": "text/event-stream; charset=utf-8" } });
}

describe("work that would run after the release", () => {
  describe.each<[string, (locks: Locks, work: () => unknown) => Promise<unknown>]>([
    ["request", (locks, work) => locks.request("x", work)],
    ["wrap", (locks, work) => locks.wrap(work, { name: "x" })()],
  ])("is refused by %s", (_, run) => {
    test.each<[string, () => unknown]>([
      ["a generator", listRows],
      ["a generator", streamRows],
      ["an Observable", createObservable],
      ["an event stream", createEventStream],
      ["an event stream", async () => createEventStream()],
    ])("as %s (%#)", async (kind, work) => {
      const { locks, store } = virtualLocks();

      const { message } = await failsWith("OPTIONS", run(locks, work));

      expect(message).toContain(kind);
      expect(lockKeys(store)).toEqual([]);
    });
  });

  test("is stopped if it is an event stream", async () => {
    const { locks } = virtualLocks();
    const cancel = vi.fn();
    let signal!: AbortSignal;

    const call = locks.request("x", (lease) => {
      signal = lease.signal;
      return createEventStream(new ReadableStream({ cancel }));
    });
    await rejection(call);

    expect([signal.aborted, cancel.mock.calls.length]).toEqual([true, 1]);
  });

  test.each(["release", "handOver"] as const)("is accepted after the callback's own %s()", async (end) => {
    const { locks } = virtualLocks();
    const requestAndEnd = <T>(name: string, work: () => T) =>
      locks.request(name, (lease) => {
        void lease[end]();
        return work();
      });

    expect(await (await requestAndEnd("x", createEventStream)).text()).toBe("data: 1\n\n");
    expect([...(await requestAndEnd("y", listRows))]).toEqual([1]);
  });

  test("is still stopped if the lock was lost", async () => {
    const { locks } = virtualLocks();
    const cancel = vi.fn();

    const call = locks.request("x", async (lease) => {
      await locks.forceRelease("x");
      await lease.verify();
      return createEventStream(new ReadableStream({ cancel }));
    });
    await rejection(call);

    expect(cancel).toHaveBeenCalledOnce();
  });

  test("is accepted by respond and Web Locks", async () => {
    const { clock, locks } = virtualLocks();
    const manager = lockManager(locks);

    const response = await clock.runUntilSettled(respond(locks, "x", () => createEventStream()));

    expect(await response.text()).toBe("data: 1\n\n");
    expect(await manager.request("x", () => createEventStream())).toBeInstanceOf(Response);
    expect([...(await manager.request("x", listRows))]).toEqual([1]);
  });
});

test.each<[string, () => unknown]>([
  ["a generator from an async callback", async () => listRows()],
  ["an Observable from an async callback", async () => createObservable()],
  ["a Subject", () => ({ ...createObservable(), next() {} })],
  // biome-ignore lint/suspicious/noThenProperty: some query builders are promises as well.
  ["an Observable that can be awaited", () => ({ ...createObservable(), then: (resolve: () => void) => resolve() })],
  ["an iterator", () => [1].values()],
  ["a strict proxy", createStrictProxy],
  ["a proxy that cannot be inspected", () => new Proxy({}, { has: rejectRead })],
  ["a getter that throws", () => Object.defineProperty({}, "next", { get: rejectRead })],
  ["another Response", () => Response.json({})],
  ["a wrapped event stream", () => ({ response: createEventStream() })],
  ["an event stream without a body", () => createEventStream(null)],
  [
    "an event stream that has been read",
    async () => {
      const response = createEventStream();
      await response.text();
      return response;
    },
  ],
])("request accepts %s", async (_, work) => {
  const { locks } = virtualLocks();

  expect(await locks.request("x", work).then(() => "accepted")).toBe("accepted");
});
