// Cloudflare platform errors that workerd cannot be made to throw. The messages come from Cloudflare's docs.
import { describe, expect, test, vi } from "vitest";
import { durableObject } from "../../../adapters/durable-object.ts";
import { createLocks, type Transport } from "../../../src/index.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { outcome, rejection } from "../../support/outcome.ts";
import { lockKeys, virtualLocks } from "../../support/virtual/locks.ts";
import { virtualObject } from "../../support/virtual/object.ts";

const API_LIMIT = new Error("Too many API requests by single worker invocation.");
const DEPTH_LIMIT = new Error("Subrequest depth limit exceeded. This request recursed through Workers too many times.");
const SPENDING_CAP = Object.assign(new Error("This account has exceeded its spending cap."), { retryable: true });
const OVERLOADED = Object.assign(new Error("Durable Object is overloaded. Too many requests queued."), {
  overloaded: true,
  retryable: false,
});

/** Locks whose nth request (from 1) fails with `error` if `fails(nth)` is true. `times` has each send time. */
function failing(error: Error, fails: (nth: number) => boolean) {
  const { clock, store } = virtualLocks();
  const times: number[] = [];
  const object = durableObject({ idFromName: () => ({}), get: () => ({ fetch: () => Promise.reject(error) }) });
  const send: Transport["eval"] = (...args) => (fails(times.push(clock.monotonic())) ? object : store).eval(...args);
  const pauses = () => times.slice(1).map((time, at) => time - (times[at] as number));
  return { clock, store, times, pauses, locks: createLocks({ ...object, eval: send }, { clock }) };
}

test.each([
  [API_LIMIT, "acquire fewer locks"],
  [DEPTH_LIMIT, "through fewer Workers"],
  [SPENDING_CAP, "Raise the spending cap"],
])("an exhausted limit ends the wait immediately: %s", async (error, advice) => {
  const { locks, times } = failing(error, () => true);
  const refusal = {
    code: "BACKEND",
    message: expect.stringMatching(`^Could not .* on the Durable Object: .*${advice}`),
  };
  expect(await rejection(locks.acquire("x"))).toMatchObject(refusal);
  expect(await rejection(singleFlight(locks, "x", { keep: "1m" }, () => 1))).toMatchObject(refusal);
  expect(times).toHaveLength(2);
});

test("an acquire or a release waits at least a second before it retries an overloaded object", async () => {
  const { clock, locks, pauses } = failing(OVERLOADED, (nth) => nth % 3 > 0);
  await clock.runUntilSettled(locks.request("x", () => {}));
  expect(pauses().map((pause) => pause >= 1000)).toEqual([true, true, false, true, true]);
});

test.each([API_LIMIT, DEPTH_LIMIT, OVERLOADED])("a release is retried after %s", async (error) => {
  const { clock, locks, store } = failing(error, (nth) => nth === 2);
  expect(await clock.runUntilSettled((await locks.acquire("x")).release())).toBe(true);
  expect(lockKeys(store)).toEqual([]);
});

test("the error's cause keeps the platform's flags, and the cleanup is retried", async () => {
  const { clock, locks, times } = failing(OVERLOADED, (nth) => nth < 4);
  const error = await clock.runUntilSettled(rejection(locks.acquire("x", { wait: "500ms" })));
  expect(error).toMatchObject({ code: "BACKEND", cause: { overloaded: true, retryable: false } });
  await clock.advance(30_000);
  expect(times).toHaveLength(4);
});

test.each([
  ["Durable Object reset because its code was updated.", { retryable: true }, 2],
  ["A restart in words that we have never seen.", { retryable: true }, 2],
  ["Network connection lost.", {}, 2],
  ["Network connection lost.", { retryable: false }, 1],
  ["Network connection lost.", { retryable: true, overloaded: true }, 1],
  ["Too many subrequests.", { retryable: true }, 1],
  [SPENDING_CAP.message, { retryable: true }, 1],
  ["The object threw.", {}, 1],
])("after %j with %o, a command is sent %i times", async (message, properties, sends) => {
  const fetch = vi.fn(async () => Response.json("OK"));
  fetch.mockRejectedValueOnce(Object.assign(new Error(message), properties));
  const transport = durableObject({ idFromName: () => ({}), get: () => ({ fetch }) });

  const { value } = await outcome(transport.set("lock:x", "token", { nx: true, px: 1000 }));
  expect(fetch).toHaveBeenCalledTimes(sends);
  expect(value).toBe(sends === 2 ? "OK" : undefined);
});

// When Cloudflare moves or updates an object, a request that is already inside it gets an exception from its storage.
const MOVED = "cannot access storage because object has moved to a different machine";
const UPDATED = "The Durable Object's code has been updated, this version can no longer access storage.";

describe.each([
  new Error(MOVED),
  new Error("Durable Object storage is no longer accessible."),
  new Error("Durable Object reset because its code was updated."),
  new TypeError(UPDATED),
  new Error("Connection closed: this Durable Object instance is no longer active. Reconnect or retry the request."),
  new Error("Internal error in Durable Object storage write caused object to be reset; reference = 0a1b"),
  new Error("Durable Object storage operation exceeded timeout which caused object to be reset."),
  Object.assign(new Error("A restart in words that we have never seen."), { retryable: true }),
])("after %s", (error) => {
  test("a waiting call acquires the lock", async () => {
    const { clock, invocation, storageErrors } = virtualObject();
    storageErrors.push(error);

    expect(await clock.runUntilSettled(invocation().locks.request("x", () => "done"))).toBe("done");
  });

  test("a release frees the lock", async () => {
    const { clock, invocation, storageErrors } = virtualObject();
    const { locks } = invocation();

    await clock.runUntilSettled(locks.request("x", () => storageErrors.push(error)));
    expect(await clock.runUntilSettled(locks.query("x"))).toMatchObject({ held: false });
  });
});

test("a single attempt survives a move", async () => {
  const { clock, invocation, storageErrors } = virtualObject();
  storageErrors.push(new Error(MOVED));

  expect(await clock.runUntilSettled(invocation().locks.tryAcquire("x"))).toMatchObject({ held: true });
});

test.each([
  new TypeError("Cannot read properties of undefined (reading 'get')"),
  new Error("database or disk is full: SQLITE_FULL"),
  new Error("ERR the last fence of this name is too large"),
  Object.assign(new Error("Exceeded allowed rows written in Durable Objects free tier."), { retryable: true }),
])("%s ends a wait after one attempt", async (error) => {
  const { clock, invocation, storageErrors } = virtualObject();
  const { locks, sent } = invocation();
  storageErrors.push(error);

  const failure = await clock.runUntilSettled(rejection(locks.acquire("x")));
  expect(failure).toMatchObject({ code: "BACKEND", message: expect.stringContaining(error.message.slice(0, -1)) });
  expect(sent.filter((operation) => operation.includes("acquire"))).toHaveLength(1);
});

test("a value over the size limit is refused with advice", async () => {
  const { clock, invocation, storageErrors } = virtualObject();
  storageErrors.push(new Error("string or blob too big: SQLITE_TOOBIG"));

  const failure = await clock.runUntilSettled(rejection(invocation().locks.acquire("x")));
  expect(failure).toMatchObject({ code: "BACKEND", message: expect.stringMatching(/TOOBIG.*smaller result/) });
});
