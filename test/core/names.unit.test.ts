import { expect, test } from "vitest";
import { virtualLocks } from "../support/virtual/locks.ts";

test.for<[what: string, name: unknown]>([
  ["that is empty", ""],
  ["of 1,025 bytes", "x".repeat(1025)],
  ["of 1,026 bytes in 342 characters", "鎖".repeat(342)],
  ["with a lone surrogate", "a\ud800"],
  ["that is not a string", 42],
])("a name %s is rejected without sending a request", async ([, given]) => {
  const { locks, network } = virtualLocks();
  const name = given as string;
  const refusal = { code: "OPTIONS", message: expect.stringContaining("name") };

  await expect(locks.acquire(name)).rejects.toMatchObject(refusal);
  await expect(locks.tryAcquire(name)).rejects.toMatchObject(refusal);
  await expect(locks.request(name, () => {})).rejects.toMatchObject(refusal);
  await expect(locks.query(name)).rejects.toMatchObject(refusal);
  await expect(locks.forceRelease(name)).rejects.toMatchObject(refusal);

  expect(network.calls).toEqual([]);
});
