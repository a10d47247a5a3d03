import type { Locks } from "../../../src/index.ts";

/** Acquires enough locks for a Redis adapter to send hashes. It hashes a script in the background on its second use. */
export async function switchToEvalsha(locks: Locks): Promise<void> {
  for (let turn = 0; turn < 4; turn++) await locks.request(`warm-up:${turn}`, () => {});
}
