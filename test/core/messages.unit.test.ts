// An error message says what failed, why, and what to do.
import { describe, expect, test } from "vitest";
import type { Lease, Locks } from "../../src/index.ts";
import { failsWith } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { BLACK_HOLE, type Treatment } from "../support/virtual/wire.ts";

const refusal = (message: string, fields: object = {}): Treatment => ({
  refuses: Object.assign(new Error(message), fields),
});
const httpError = (message: string): Treatment => refusal(message, { definitive: true });

const READONLY = refusal("READONLY You can't write against a read only replica.");

describe("a timeout", () => {
  test("names the holder, the time waited and what to do", async () => {
    const { clock, locks, rival } = virtualLocks({ wait: "2s" });
    await rival.acquire("invoice:42", { owner: "worker 7" });

    const { message } = await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire("invoice:42")));

    expect(message).toMatch(/\d{4} ms.*"invoice:42".*held.*"worker 7".*"wait".*later/);
  });

  test("does not suspect application data in a key that expires", async () => {
    const { clock, locks, rival } = virtualLocks();
    await rival.acquire("x");

    const { message } = await failsWith("TIMEOUT", clock.runUntilSettled(locks.acquire("x", { maxAttempts: 1 })));

    expect(message).not.toContain("no expiry");
  });
});

describe("a loss says why it happened and what to check", () => {
  test.each([
    ["expired", /ttl.*renew/],
    ["taken", /it was taken by another caller or force-released/],
    ["max-hold", /maxHold.*extend/],
    ["closed", /close\(\)/],
  ])("with the reason %s", async (reason, expected) => {
    const { clock, locks, rival } = virtualLocks({ ttl: "9s" });
    const lease = await locks.acquire("invoice:42", { renew: reason !== "expired", maxHold: "30s" });

    if (reason === "taken") await rival.forceRelease("invoice:42");
    if (reason === "closed") await clock.runUntilSettled(locks.close());
    await clock.advance("1m");

    expect(lease.signal.reason).toMatchObject({ reason });
    expect(lease.signal.reason.message).toMatch(/^Lost lock "invoice:42"/);
    expect(lease.signal.reason.message).toMatch(expected);
  });
});

describe("a backend error", () => {
  // These are the failures that a new user is likely to hit.
  test.each<[string, Treatment, RegExp]>([
    ["Redis is down", refusal("", { code: "ECONNREFUSED" }), /ECONNREFUSED.*running/],
    ["the host does not exist", refusal("getaddrinfo ENOTFOUND redis.example"), /ENOTFOUND redis\.example.*URL/],
    ["the server does not respond", BLACK_HOLE, /Redis did not respond within \d+ ms.*running.*\./],
    ["the password is missing", refusal("NOAUTH Authentication required."), /NOAUTH.*password/],
    ["the REST token is wrong", httpError("HTTP 401: Unauthorized"), /401.*token/],
    ["there are too many requests", httpError("HTTP 429: Too Many Requests"), /429.*(later|poll less)/i],
    ["the server is a replica", READONLY, /READONLY.*primary/],
    ["a proxy sends its error page", { replacementReply: "<html>502 Bad Gateway</html>" }, /unexpected response.*502/],
  ])("says what to do when %s", async (_, treatment, expected) => {
    const { clock, locks, network } = virtualLocks({ wait: "2s" });
    network.treat = () => treatment;

    const error = await clock.runUntilSettled(failsWith("BACKEND", locks.acquire("invoice:42")));

    expect(error).toMatchObject({ name: "LockBackendError", lockName: "invoice:42" });
    expect(error.message).toMatch(/^Could not acquire lock "invoice:42"/);
    expect(error.message).toMatch(expected);
    expect(error.message).not.toContain("..");
    expect(error.message.length).toBeLessThan(400);
  });

  test.each<[string, (lease: Lease, locks: Locks) => Promise<unknown>]>([
    ["extend", (lease) => lease.extend()],
    ["verify", (lease) => lease.verify()],
    ["release", (lease) => lease.release()],
    ["query", (_, locks) => locks.query("x")],
    ["force-release", (_, locks) => locks.forceRelease("x")],
  ])("names the operation %s", async (operation, call) => {
    const { clock, locks, network } = virtualLocks();
    const lease = await locks.acquire("x");
    network.treat = () => refusal("NOAUTH Authentication required.");

    const { message } = await clock.runUntilSettled(failsWith("BACKEND", call(lease, locks)));

    expect(message).toContain(`Could not ${operation}`);
  });

  test.each([{}, { fence: false }])("names a backend that is not Redis: %o", async (options) => {
    const { clock, locks, network } = virtualLocks({ wait: "1m" });
    Object.assign(network, { server: "The Durable Object" });
    network.treat = () => BLACK_HOLE;

    const { message } = await clock.runUntilSettled(failsWith("BACKEND", locks.acquire("x", options)));

    expect(message).toMatch(/: the Durable Object did not respond.*Try again/);
    expect(message).not.toContain("Redis");
  });

  test("shows the earlier error if the wait cuts the last attempt short", async () => {
    const { clock, locks, network } = virtualLocks({ wait: 2000 });
    const silentFrom = clock.monotonic() + 1985;
    network.treat = ({ at }) => (at > silentFrom ? BLACK_HOLE : READONLY);

    const { message } = await clock.runUntilSettled(failsWith("BACKEND", locks.acquire("x")));

    expect(network.calls.at(-1)?.at).toBeGreaterThan(silentFrom);
    expect(message).toMatch(/READONLY.*primary/);
  });

  test.for([
    { advice: undefined, hint: 'Increase "ttl"' },
    { advice: "Move the database closer", hint: "Move the database closer" },
  ])("for a grant that expired on its way suggests $hint", async ({ advice, hint }) => {
    const { clock, locks, network } = virtualLocks();
    Object.assign(network, { advice });
    network.treat = () => void clock.block(2000);

    const { message } = await failsWith("BACKEND", clock.runUntilSettled(locks.tryAcquire("x", { ttl: "1s" })));

    expect(message).toContain(hint);
  });
});
