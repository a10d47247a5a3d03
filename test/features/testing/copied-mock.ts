// The mock that the manual of 7711b79e had its readers copy. It must keep working, so do not update it.

import { memory } from "../../../adapters/memory.ts";
import { createLocks, type LocksOptions } from "../../../src/index.ts";
import { faulty } from "../../../src/testing.ts";

const createBackend = () => faulty(memory({ wakeups: false }));

export const locks = createLocks(createBackend());
export const getLocks = () => locks;
export const closeLocks = () => locks.close();

export function resetLocks(options?: LocksOptions) {
  void locks.close(); // Not awaited, because an outage would delay it.

  const backend = createBackend();
  Object.assign(locks, createLocks(backend, options));
  return backend;
}
