// A callback's work must not continue after the release, whether the callback throws or returns it unfinished.
import { describe, expect, test, vi } from "vitest";
import { isLockError, type Lease, type Locks } from "../../src/index.ts";
import { respond } from "../../src/respond.ts";
import { SingleFlightError, singleFlight } from "../../src/single-flight.ts";
import { lockManager } from "../../src/web-locks.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { CALLBACK_CALLS } from "../support/virtual/callbacks.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";
import { lockKeys, virtualLocks } from "../support/virtual/locks.ts";
import { eventsOf } from "./fixtures.ts";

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
