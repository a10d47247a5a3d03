import { expect, test } from "vitest";
import { isLockError, LockTimeoutError } from "../../src/index.ts";
import { rejection } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";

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
