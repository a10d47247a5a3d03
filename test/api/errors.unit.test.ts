// The error classes, `isLockError` and the messages.
import { runInNewContext } from "node:vm";
import { describe, expect, test, vi } from "vitest";
import {
  isLockError,
  type Lease,
  type LockBackendError,
  LockError,
  type LockErrorCode,
  LockLostError,
  type Locks,
  LockTimeoutError,
} from "../../src/index.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { eventsOf } from "../support/virtual/inspect.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { BLACK_HOLE, type Treatment } from "../support/virtual/wire.ts";

/** Triggers one error of each type through the public API. */
async function triggerErrors(): Promise<Record<LockErrorCode, Error>> {
  const { clock, locks, rival, network } = virtualLocks();
  await rival.acquire("x", { owner: "rival" });
  const timeout = await clock.runUntilSettled(rejection(locks.acquire("x", { wait: "1s" })));

  const lost = await rejection(
    locks.request("y", { renew: false }, () => {
      clock.block("40s");
      return "result";
    }),
  );

  network.treat = () => ({ refuses: new Error("NOAUTH Authentication required.") });
  const backend = await rejection(locks.acquire("z"));

  const options = await rejection(locks.acquire(""));

  await clock.runUntilSettled(locks.close());
  const closed = await rejection(locks.acquire("x"));

  const errors = { TIMEOUT: timeout, LOST: lost, BACKEND: backend, OPTIONS: options, CLOSED: closed };
  return errors as Record<LockErrorCode, Error>;
}

const CLASS_NAMES: Record<LockErrorCode, string> = {
  TIMEOUT: "LockTimeoutError",
  LOST: "LockLostError",
  BACKEND: "LockBackendError",
  OPTIONS: "LockOptionsError",
  CLOSED: "LockClosedError",
};
const CODES = Object.keys(CLASS_NAMES) as LockErrorCode[];

describe.each(CODES)("an error with the code %s", (code) => {
  const name = CLASS_NAMES[code];

  test(`is a ${name}`, async () => {
    const { [code]: error } = await triggerErrors();

    expect(error).toBeInstanceOf(LockError);
    expect(error.constructor.name).toBe(name);
    expect(error).toMatchObject({ name, code });
  });

  test("prints its name and message", async () => {
    const { [code]: error } = await triggerErrors();

    expect(String(error)).toMatch(new RegExp(`^${name}: .{10,}`));
    expect(error.stack).toContain(error.message);
  });

  test("matches isLockError for that code only", async () => {
    const { [code]: error } = await triggerErrors();

    expect(CODES.filter((candidate) => isLockError(error, candidate))).toEqual([code]);
  });
});

test("a timeout has the holder and the length of the wait", async () => {
  const { TIMEOUT: error } = await triggerErrors();

  expect(error).toMatchObject({
    lockName: "x",
    holder: "rival",
    waited: expect.any(Number),
    attempts: expect.any(Number),
  });
});

test("a loss has its reason and the callback's result", async () => {
  const { LOST: error } = await triggerErrors();

  expect(error).toMatchObject({ lockName: "y", reason: "expired", result: "result" });
});

test("a loss does not own its result, which serializers would copy", async () => {
  const { LOST: error } = await triggerErrors();

  expect(Reflect.ownKeys(error).map((key) => Reflect.get(error, key))).not.toContain("result");
});

test("a backend error has the client's error as its cause", async () => {
  const { BACKEND: error } = await triggerErrors();

  expect(error).toMatchObject({ lockName: "z", errors: [{ message: expect.stringContaining("NOAUTH") }] });
  expect(error.cause).toBe((error as LockBackendError).errors[0]);
});

test("the error of a released lease says that it was released", async () => {
  const { locks } = virtualLocks();
  const lease = await locks.acquire("x");
  await lease.release();

  await expect(lease.extend()).rejects.toMatchObject({ message: 'Lost lock "x": it was already released.' });
});

test("the error of a handed-over lease says that it was handed over", async () => {
  const { locks } = virtualLocks();
  const lease = await locks.acquire("x");
  lease.handOver();

  expect(() => lease.handOver()).toThrow('Lost lock "x": it was already handed over.');
});

test.each([undefined, null, "LOST", Symbol("x"), {}, Object.assign(new Error("x"), { code: "LOST" })])(
  "isLockError is false for %s",
  (value) => {
    expect(isLockError(value)).toBe(false);
    expect(isLockError(value, "LOST")).toBe(false);
  },
);

test.for([new Error("other"), { code: "TIMEOUT" }, "text", undefined])(
  "%s is not an instance of a lock error",
  (value) => {
    expect((value as object) instanceof LockError).toBe(false);
    expect((value as object) instanceof LockTimeoutError).toBe(false);
  },
);

test("a test double that inherits from an error class is an instance of it", () => {
  const double: unknown = Object.create(LockTimeoutError.prototype);

  expect(double instanceof LockTimeoutError).toBe(true);
  expect(double instanceof LockError).toBe(true);
});

describe("another copy of the package", () => {
  async function importCopy(): Promise<typeof import("../../src/index.ts")> {
    vi.resetModules();
    const copy = await import("../../src/index.ts");
    expect(copy.LockLostError).not.toBe(LockLostError);
    return copy;
  }

  test("recognizes an error with isLockError", async () => {
    const copy = await importCopy();

    const { LOST: error } = await triggerErrors();

    expect(copy.isLockError(error)).toBe(true);
    expect(copy.isLockError(error, "LOST")).toBe(true);
    expect(copy.isLockError(error, "CLOSED")).toBe(false);
  });

  test("recognizes an error with instanceof", async () => {
    const copy = await importCopy();
    class Subclass extends copy.LockLostError {}

    const { LOST: error } = await triggerErrors();

    expect(error instanceof copy.LockError).toBe(true);
    expect(error instanceof copy.LockLostError).toBe(true);
    expect(error instanceof copy.LockClosedError).toBe(false);
    expect(error instanceof Subclass).toBe(false);
  });
});

describe("an error from another realm", () => {
  /** Creates an error as a copy of the package would in that realm, with the realm's own `Error` and `Symbol`. */
  const CREATE_LOCK_ERROR = `(brands) => {
    const error = Object.assign(new Error("from there"), { code: "LOST", reason: "taken" });
    for (const brand of brands) Object.defineProperty(error, Symbol.for(brand), { value: true });
    return error;
  }`;

  test("is recognized by isLockError", async () => {
    const { LOST: localError } = await triggerErrors();
    const brands = Object.getOwnPropertySymbols(localError).map(Symbol.keyFor);
    expect(brands).not.toContain(undefined);

    const error: unknown = runInNewContext(CREATE_LOCK_ERROR)(brands);

    expect(error instanceof Error).toBe(false);
    expect(isLockError(error)).toBe(true);
    expect(isLockError(error, "LOST")).toBe(true);
    expect(isLockError(error, "CLOSED")).toBe(false);
  });

  test("is not recognized by its code alone", () => {
    const error: unknown = runInNewContext('Object.assign(new Error("x"), { code: "LOST" })');

    expect(isLockError(error)).toBe(false);
  });
});

describe.each([
  ["a symbol as its message", { message: Symbol("m") }],
  [
    "a message getter that throws",
    {
      get message(): never {
        throw new Error("getter");
      },
    },
  ],
])("a client error with %s", (_, clientError) => {
  test("fails an acquire like any other", async () => {
    const { locks, network } = virtualLocks();
    network.treat = () => ({ refuses: clientError });

    await expect(locks.tryAcquire("x")).rejects.toMatchObject({ code: "BACKEND" });
  });

  test("fails a renewal like any other", async () => {
    const { clock, locks, network, events } = virtualLocks();
    const lease = await locks.acquire("x", { renew: true, ttl: "3s" });
    network.treat = () => ({ refuses: clientError });

    await clock.advance("4s");

    expect(lease.held).toBe(false);
    expect(eventsOf(events, "lost")).toMatchObject([{ reason: "unreachable" }]);
  });
});

async function createClosedError(): Promise<unknown> {
  const { locks } = virtualLocks();
  await locks.close();
  return rejection(locks.acquire("job"));
}

test("as the callback of an array method, isLockError recognizes an error at any index", async () => {
  const error = await createClosedError();

  const found = [error, new Error("unrelated"), error].filter(isLockError);

  expect(found).toEqual([error, error]);
});

test.for([
  ["a list of other codes", ["TIMEOUT", "LOST"]],
  ["another error's class", LockTimeoutError],
] as const)("in plain JavaScript, %s does not match every error", async ([, notACode]) => {
  const error = await createClosedError();

  expect(isLockError(error, notACode as never)).toBe(false);
});

// An error message says what failed, why, and what to do.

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
