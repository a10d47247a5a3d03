import { expect, onTestFinished, test, vi } from "vitest";
import { Hold } from "../../src/core/hold/hold.ts";
import { lockKeys, virtualLocks } from "../support/virtual/locks.ts";

const KEYS = 300;

test("a multi-key lock takes two requests and one release per key, which visits each key once", async () => {
  const { locks, store, network } = virtualLocks();
  let requests = 0;
  network.treat = () => void requests++;
  const stopRenewing = vi.spyOn(Hold.prototype, "stopRenewing");
  onTestFinished(() => stopRenewing.mockRestore());
  await locks.request(
    Array.from({ length: KEYS }, (_, index) => `key:${index}`),
    () => {},
  );
  expect(lockKeys(store)).toEqual([]);
  expect(requests).toBe(2 + KEYS);
  expect(stopRenewing.mock.calls.length).toBe(KEYS);
});
