import { expect } from "vitest";
import type { Lease } from "../../../src/index.ts";
import { startInOrder, type VirtualQueue, virtualQueue } from "./queue.ts";

interface UnconfirmedHandover {
  all: VirtualQueue;
  lease: Lease;
  next: Promise<Lease>;
  /** The token of `next`. */
  token: string | undefined;
}

/**
 * Hands the lock to a waiter that crashed before it could confirm. Returns a lease restored from that waiter's token,
 * and the next waiter in the queue.
 */
export async function createUnconfirmedHandover(): Promise<UnconfirmedHandover> {
  const all = await virtualQueue("listening", { renew: true });
  const holder = await all.process().locks.acquire("x", { ttl: "1m" });
  // Its requests time out, which it would otherwise log.
  const dies = all.process({ onEvent() {} });
  await startInOrder(all.clock, [() => dies.locks.acquire("x", { owner: "second" })]);
  const next = all.process().locks.acquire("x");
  await all.clock.advance(500);
  const [handed = "", token] = all.queued();
  dies.die();
  await holder.release();
  expect(all.lock()?.value).toBe(`?${handed}`);
  const lease = all.process({ fair: false }).locks.restore({ name: "x", token: handed }, { renew: true });
  return { all, lease, next, token };
}
