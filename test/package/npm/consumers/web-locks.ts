// Compiled with the DOM types, to check that our locks can be passed where `navigator.locks` is expected.
import { createLocks, type Locks } from "holdfast";
import { memory } from "holdfast/memory";
import { lockManager } from "holdfast/web-locks";

type WebLocks = Pick<LockManager, "request">;

const locks: Locks = createLocks(memory());
locks satisfies WebLocks;
export const manager: LockManager = lockManager(locks);

export async function once(manager: WebLocks): Promise<void> {
  await manager.request("x", async () => {});
}
export const both: Promise<void>[] = [once(locks), once(navigator.locks)];
