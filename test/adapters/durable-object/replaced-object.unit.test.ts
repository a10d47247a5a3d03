// When Cloudflare moves or updates an object, a request that is already inside it gets an exception from its storage.
// The local workerd never does that.
import { describe, expect, test } from "vitest";
import { rejection } from "../../support/outcome.ts";
import { virtualObject } from "../../support/virtual/object.ts";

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
