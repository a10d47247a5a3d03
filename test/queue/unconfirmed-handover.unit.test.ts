// A failover can lose the write that confirmed a handover, so that the holder finds its lock reserved again.
import { expect, test } from "vitest";
import { createUnconfirmedHandover } from "../support/virtual/unconfirmed-handover.ts";

test.each(["verify", "extend"] as const)("a lock that was handed to a waiter is confirmed by %s", async (method) => {
  const { all, lease } = await createUnconfirmedHandover();

  await lease[method]();

  expect(await lease.verify()).toBe(true);
  expect(all.lock()?.value).toBe(lease.token);
  expect(lease.remaining()).toBeLessThanOrEqual(all.lock()?.pttl ?? 0);

  await all.clock.advance(60_000);
  expect(lease.held).toBe(true);
});
