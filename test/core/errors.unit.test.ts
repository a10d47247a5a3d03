import { runInNewContext } from "node:vm";
import { describe, expect, test, vi } from "vitest";
import {
  isLockError,
  type LockBackendError,
  LockError,
  type LockErrorCode,
  LockLostError,
  LockTimeoutError,
} from "../../src/index.ts";
import { rejection } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { eventsOf } from "./fixtures.ts";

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
