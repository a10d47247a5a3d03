import type { LockStore } from "../../backend/store.ts";
import { settleAll } from "../settle-all.ts";

/** One and a half batches are in flight. More requests would time out while they wait for a distant database's connections. */
const BATCH_SIZE = 40;

/**
 * Runs a request for each name of a list, and rejects with the first error once they have settled. One name's failure
 * does not stop the others, but a batch that fails entirely shows an outage, which each further one would only prolong.
 */
export async function requestEach<Name, Result>(
  { transport }: LockStore,
  names: readonly Name[],
  request: (name: Name) => Promise<Result>,
): Promise<Result[]> {
  // An adapter with `getMany` sends concurrent requests together.
  const size = transport?.getMany ? names.length : BATCH_SIZE;
  const requests: Promise<Result>[] = [];

  while (requests.length < names.length) {
    const batch = names.slice(requests.length, requests.length + size).map((name) => request(name));
    requests.push(...batch);

    const hasSuccess = await awaitProgress(batch);
    if (!hasSuccess) break;
  }
  return settleAll(requests);
}

/**
 * Resolves to whether any request has succeeded, once half of them have or all have settled. One name may wait for a
 * guarded transaction, which must not hold up the later batches.
 */
function awaitProgress(batch: readonly Promise<unknown>[]): Promise<boolean> {
  return new Promise((resolve) => {
    let successes = 0;
    function countSuccess(): void {
      successes++;
      if (successes >= batch.length / 2) resolve(true);
    }

    void Promise.allSettled(batch.map((request) => request.then(countSuccess))).then(() => resolve(successes > 0));
  });
}
