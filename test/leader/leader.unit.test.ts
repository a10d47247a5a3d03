import { getEventListeners, once } from "node:events";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import type { Lease, Locks } from "../../src/index.ts";
import { lead } from "../../src/leader.ts";
import { outcome, rejection } from "../support/outcome.ts";
import { DOWN, sleep } from "../support/virtual/faults-and-timing.ts";
import { lockKeys, virtualLocks } from "../support/virtual/locks.ts";
import { BLACK_HOLE } from "../support/virtual/wire.ts";

const HOUR = 3_600_000;
const FULL = { refuses: new Error("OOM command not allowed when used memory > 'maxmemory'") };

/** A candidate whose callback returns immediately. */
function candidate(locks: Locks, name = "x") {
  const stop = new AbortController();
  const terms: Lease[] = [];
  const ended = lead(locks, name, { signal: stop.signal }, (lease) => terms.push(lease));
  return { stop, terms, ended };
}

test("a leader whose callback has returned stays the leader until it is stopped", async () => {
  const { locks, rival, clock } = virtualLocks();
  const first = candidate(locks);
  await clock.advance(1);
  const second = candidate(rival);
  await clock.advance(120_000);
  expect([first.terms.length, second.terms.length]).toEqual([1, 0]);

  first.stop.abort();
  await clock.advance(2000);

  await first.ended;
  expect([first.terms[0]?.signal.aborted, second.terms.length]).toEqual([true, 1]);
  expect(getEventListeners(first.stop.signal, "abort")).toEqual([]);
});

test("each name has its own leader", async () => {
  const { locks, clock } = virtualLocks();
  const candidates = [candidate(locks, "x"), candidate(locks, "y")];

  await clock.advance(1);

  expect(candidates.map(({ terms }) => terms.length)).toEqual([1, 1]);
});

test.each([{ limit: 3 }, { mode: "shared" }, { steal: true }] as const)("%j admits one leader", async (defaults) => {
  const { locks, clock } = virtualLocks(defaults);
  const candidates = [candidate(locks), candidate(locks)];

  await clock.advance(1000);

  expect(candidates.flatMap(({ terms }) => terms)).toHaveLength(1);
});

test("a leader holds the lock exclusively, although its instance has a weight", async () => {
  const { locks, clock } = virtualLocks({ limit: 5, weight: 3 });
  candidate(locks);

  await clock.advance(1000);

  const modes = [];
  for await (const { holders } of locks.list()) modes.push(...holders.map(({ mode }) => mode ?? "exclusive"));
  expect(modes).toEqual(["exclusive"]);
});

test("leads again after an hour's outage, whatever limits the instance has", async () => {
  const limits = { wait: 0, maxAttempts: 1, maxHold: "1m", renew: false, maxOutage: "1s" };
  const { locks, clock, network } = virtualLocks(limits);
  const { terms } = candidate(locks);
  await clock.advance(120_000);

  network.treat = () => BLACK_HOLE;
  await clock.advance(HOUR);
  network.treat = () => ({});
  await clock.advance(120_000);

  expect(terms.map(({ held }) => held)).toEqual([false, true]);
});

test("waits for a backend that is down at startup, whatever maxOutage the instance has", async () => {
  const { locks, clock, network } = virtualLocks({ maxOutage: "1s" });
  network.treat = () => DOWN;
  const { terms } = candidate(locks);
  await clock.advance(60_000);

  network.treat = () => undefined;
  await clock.advance(1000);

  expect(terms).toHaveLength(1);
});

test("a leader without a timer or socket of its own keeps the process alive", async () => {
  const { locks, clock } = virtualLocks();
  const { stop, ended } = candidate(locks);
  await clock.advance(HOUR);
  expect(clock.pending.referenced).toBeGreaterThan(0);

  stop.abort();
  await ended;

  expect(clock.pending.count).toBe(0);
});

describe("while stopping", () => {
  class APIUserAbortError extends Error {}
  const timeout = () => new DOMException("The operation was aborted due to timeout", "TimeoutError");

  async function stopWith(errorFor: (reason: unknown) => unknown) {
    const { locks, clock } = virtualLocks();
    const ended = lead(locks, "x", async ({ signal }) => {
      await once(signal, "abort");
      throw errorFor(signal.reason);
    });
    await clock.advance(1);

    const [result] = await clock.runUntilSettled(Promise.all([outcome(ended), locks.close({ grace: "10s" })]));
    return result;
  }

  test.each<[string, (reason: unknown) => unknown]>([
    ["the signal's reason", (reason) => reason],
    ["an AbortError", () => new DOMException("This operation was aborted", "AbortError")],
    ["an error named CanceledError", () => Object.assign(new Error("canceled"), { name: "CanceledError" })],
    ["an error with the code ERR_ABORTED", () => Object.assign(new Error("stopped"), { code: "ERR_ABORTED" })],
    ["an APIUserAbortError", () => new APIUserAbortError("Request was stopped.")],
    ["an error that wraps the reason", (cause) => new Error("The request failed", { cause })],
  ])("%s is not a failure", async (_, errorFor) => {
    expect(await stopWith(errorFor)).toEqual({ value: undefined });
  });

  test("workerd's copy of the reason is not a failure", async () => {
    vi.stubGlobal("navigator", { userAgent: "Cloudflare-Workers" });
    onTestFinished(() => void vi.unstubAllGlobals());

    expect(await stopWith((reason) => new Error(String(reason)))).toEqual({ value: undefined });
  });

  test.for([
    { reason: "stop", thrown: new Error("stop"), isFailure: false },
    { reason: "stop", thrown: new Error("disk full"), isFailure: true },
    { reason: { why: "deploy" }, thrown: new Error("[object Object]"), isFailure: false },
    { reason: { why: "deploy" }, thrown: new Error("#<Object>"), isFailure: false },
    { reason: { why: "deploy" }, thrown: new Error("disk full"), isFailure: true },
    { reason: { why: "deploy" }, thrown: { why: "deploy" }, isFailure: false },
    { reason: { why: "deploy" }, thrown: { status: 500 }, isFailure: true },
  ])("in workerd, $thrown after an abort with $reason is a failure: $isFailure", async (situation) => {
    const { reason, thrown, isFailure } = situation;
    vi.stubGlobal("navigator", { userAgent: "Cloudflare-Workers" });
    onTestFinished(() => void vi.unstubAllGlobals());
    const leave = new AbortController();

    const ended = lead(virtualLocks().locks, "x", { signal: leave.signal }, () => {
      leave.abort(reason);
      throw thrown;
    });

    expect(await outcome(ended)).toEqual(isFailure ? { error: thrown } : { value: undefined });
  });

  test.each([{ code: "ECONNABORTED" }, { name: "TransactionCanceledException" }])("%j is a failure", async (fields) => {
    const failure = Object.assign(new Error("Could not save the progress"), fields);

    expect((await stopWith(() => failure)).error).toBe(failure);
  });

  test("an AbortError that a timeout has caused is a failure", async () => {
    const failure = await rejection(once(new EventTarget(), "saved", { signal: AbortSignal.abort(timeout()) }));

    expect((await stopWith(() => failure)).error).toBe(failure);
  });

  test("a timeout is a failure even if another one has ended the election", async () => {
    const { locks } = virtualLocks();
    const leave = new AbortController();
    const failure = timeout();

    const ended = lead(locks, "x", { signal: leave.signal }, () => {
      leave.abort(timeout());
      throw failure;
    });

    expect(await rejection(ended)).toBe(failure);
  });

  test("any other error rejects, even if it is its own cause", async () => {
    const failure = new Error("Could not save the progress");
    failure.cause = failure;

    expect((await stopWith(() => failure)).error).toBe(failure);
  });
});

test("close() hands over only once the leader's work has stopped", async () => {
  const { locks, rival, clock } = virtualLocks();
  const ended = lead(locks, "x", ({ signal }) => once(signal, "abort").then(() => sleep(clock, 8000)));
  await clock.advance(1);
  const second = candidate(rival);

  const closed = locks.close({ grace: "10s" });
  await clock.advance(7999);
  expect(second.terms).toEqual([]);

  await clock.advance(1001);
  expect(second.terms).toHaveLength(1);
  await Promise.all([ended, closed]);
});

test("a standby stays in the election while the backend is full", async () => {
  const { locks, rival, clock, network } = virtualLocks();
  const first = candidate(rival);
  await clock.advance(1);
  const second = candidate(locks);
  await clock.advance(1000);

  network.treat = () => FULL;
  first.stop.abort();
  await clock.advance(HOUR);
  expect(network.calls.length).toBeLessThan(HOUR / 2000);
  network.treat = () => ({});
  await clock.advance(5000);

  expect(second.terms).toHaveLength(1);
});

test("a former leader stays in the election while the backend is full, and can still be stopped", async () => {
  const { locks, clock, network } = virtualLocks();
  const { stop, ended } = candidate(locks);
  await clock.advance(1000);

  network.treat = () => FULL;
  await clock.advance(120_000);
  stop.abort();

  await expect(ended).resolves.toBeUndefined();
});

test("releasing the lease ends the term, and the process leads again later", async () => {
  const { locks, clock } = virtualLocks();
  const { terms } = candidate(locks);
  await clock.advance(1);
  const signal = terms[0]?.signal;

  await terms[0]?.release();
  await clock.advance(1000);
  expect([signal?.aborted, terms.length]).toEqual([true, 1]);

  await clock.advance(5000);
  expect(terms).toHaveLength(2);
});

test("the instance's signal ends the election, and its minHold does not delay the handover", async () => {
  const stop = new AbortController();
  const { locks, clock, store } = virtualLocks({ signal: stop.signal, minHold: "50s" });
  const ended = [lead(locks, "x", () => {}), lead(locks, "x", () => {})];
  await clock.advance(1000);

  stop.abort();
  await Promise.all(ended);
  await clock.advance(1);

  expect(lockKeys(store)).toEqual([]);
});

test("does not call the callback again while its previous call is still running", async () => {
  const { locks, rival, clock } = virtualLocks();
  const callback = vi.fn(() => new Promise(() => {}));
  void lead(locks, "x", callback);
  await clock.advance(1);

  await rival.forceRelease("x");
  await clock.advance(120_000);

  expect(callback).toHaveBeenCalledTimes(1);
});

test("a callback that throws has its signal aborted and its lock released", async () => {
  const { locks, store } = virtualLocks();
  const failure = new Error("the work failed");
  const onAbort = vi.fn();

  const ended = lead(locks, "x", ({ signal }) => {
    signal.addEventListener("abort", onAbort);
    throw failure;
  });

  expect(await rejection(ended)).toBe(failure);
  expect([onAbort.mock.calls.length, lockKeys(store)]).toEqual([1, []]);
});

test("an error rejects even if the callback has released its lease first", async () => {
  const { locks, clock } = virtualLocks();
  const failure = new Error("the work failed");

  const ended = lead(locks, "x", (lease) => lease.release().then(() => Promise.reject(failure)));

  expect(await clock.runUntilSettled(rejection(ended))).toBe(failure);
});

test("a leader that steps down and is then canceled by its signal leads again", async () => {
  const { locks, clock } = virtualLocks();
  const stepDown = vi.fn((lease: Lease) => lease.release().then(() => lease.signal.throwIfAborted()));

  void lead(locks, "x", stepDown);
  await clock.advance(6000);

  expect(stepDown).toHaveBeenCalledTimes(2);
});

test("close() ends the election for a leader and for a standby", async () => {
  const { locks, clock, store } = virtualLocks();
  const [first, second] = [candidate(locks), candidate(locks)];
  await clock.advance(1000);

  await clock.runUntilSettled(Promise.all([locks.close(), first.ended, second.ended]));

  expect([first.terms[0]?.signal.aborted, second.terms, lockKeys(store)]).toEqual([true, [], []]);
});

test("close() aborts the leader's signal immediately, and ends with its work", async () => {
  const { locks, clock } = virtualLocks();
  const { terms } = candidate(locks);
  await clock.advance(1000);

  const closed = locks.close({ grace: Infinity });

  expect(terms[0]?.signal.reason).toMatchObject({ code: "CLOSED" });
  await clock.runUntilSettled(closed);
});

test("a second close() after lead() waits for the other locks", async () => {
  const { locks, clock, store } = virtualLocks();
  const { ended } = candidate(locks);
  void locks.request("job", () => sleep(clock, 5000));
  await clock.advance(1000);

  void locks.close({ grace: "10s" });
  await clock.runUntilSettled(ended.then(() => locks.close()));

  expect(lockKeys(store)).toEqual([]);
});

test.each([0, 2000])("does not hold up close() if it is called %i ms into another lock", async (delay) => {
  const { locks, clock, store } = virtualLocks();
  const outer = locks.request("outer", () => sleep(clock, delay).then(() => candidate(locks).ended));
  await clock.advance(1000);

  const closed = locks.close({ grace: Infinity });
  await clock.advance(1100);

  expect(lockKeys(store)).toEqual([]);
  await Promise.all([outer, closed]);
});

test.each([0, 10_000])("the callback can await close() with a grace of %i ms", async (grace) => {
  const { locks, clock, store } = virtualLocks();

  await clock.runUntilSettled(lead(locks, "x", () => locks.close({ grace })));

  expect(lockKeys(store)).toEqual([]);
});

test("resolves if the locks are already closed", async () => {
  const { locks } = virtualLocks();
  await locks.close();

  await expect(candidate(locks).ended).resolves.toBeUndefined();
});

test("resolves if only the release reveals that the lock was lost", async () => {
  const { locks, rival, clock } = virtualLocks();
  const { stop, ended } = candidate(locks);
  await clock.advance(1);

  await rival.forceRelease("x");
  stop.abort();

  await expect(clock.runUntilSettled(ended)).resolves.toBeUndefined();
});

test("rejects if the password is wrong at startup", async () => {
  const { locks, network } = virtualLocks();
  network.treat = () => ({ refuses: new Error("WRONGPASS invalid username-password pair") });

  expect(await rejection(candidate(locks).ended)).toMatchObject({ code: "BACKEND" });
});

test("lead resolves after close although its callback was waiting for another lock", async () => {
  const { clock, locks, rival } = virtualLocks();
  await rival.acquire("job");

  const leading = lead(locks, "x", () => locks.acquire("job"));
  await clock.advance(100);
  await clock.runUntilSettled(Promise.all([locks.close(), leading]));
});

test("an abort listener may repeat the release with which a leader steps down", async () => {
  const { locks, clock, events } = virtualLocks();
  const { stop, terms, ended } = candidate(locks);
  await clock.advance(1);
  const lease = terms[0] as Lease;
  lease.signal.addEventListener("abort", () => void lease.release());

  expect(await lease.release()).toBe(true);
  stop.abort();
  await clock.runUntilSettled(ended);
  expect(events.filter(({ type }) => type === "released")).toHaveLength(1);
});

test("an abort listener can still acquire a lock, and cannot cancel the grace", async () => {
  const { locks, clock, store } = virtualLocks();
  let late: Promise<unknown> | undefined;
  const ended = lead(locks, "x", async ({ signal }) => {
    signal.addEventListener("abort", () => {
      late = locks.request("y", () => "saved");
      void locks.close();
    });
    await once(signal, "abort");
    await sleep(clock, 2000);
  });
  await clock.advance(1);

  const closed = locks.close({ grace: "5s" });
  await clock.advance(1000);
  expect(lockKeys(store)).toEqual(["lock:x"]);
  expect(await late).toBe("saved");
  await clock.runUntilSettled(Promise.all([closed, ended]));
});

test("in an outage, disposing of the lease takes one command timeout, even if a listener releases it", async () => {
  const { clock, locks, network } = virtualLocks();
  const lease = await new Promise<Lease>((resolve) => void lead(locks, "x", resolve));
  lease.signal.addEventListener("abort", () => lease.release().catch(() => {}));
  network.treat = () => BLACK_HOLE;

  const began = clock.monotonic();
  await clock.runUntilSettled(lease[Symbol.asyncDispose]());

  expect(clock.monotonic() - began).toBe(5000);
  await clock.runUntilSettled(locks.close());
});
