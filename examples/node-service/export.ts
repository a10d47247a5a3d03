import { setTimeout as sleep } from "node:timers/promises";
import type { Lease } from "holdfast";

const BATCHES = 10;
/**
 * In milliseconds. Without it, a request that hangs would keep the lock until
 * maxHold.
 */
const BATCH_TIMEOUT = 30_000;

/**
 * A long job in small batches, so that it can stop between them if the lock is
 * lost.
 */
export async function exportCustomer(
  customer: string,
  lease: Lease,
): Promise<number> {
  let rows = 0;
  for (let batch = 0; batch < BATCHES; batch++) {
    lease.signal.throwIfAborted();
    rows += await sendBatch(`${customer}/${batch}`, lease);
  }
  return rows;
}

/**
 * Sends a batch to the warehouse and returns its number of rows. Without a
 * warehouse, it only pretends to.
 */
async function sendBatch(
  path: string,
  { fence, signal }: Lease,
): Promise<number> {
  const warehouse = process.env.WAREHOUSE_URL;
  if (!warehouse) return sleep(300, 100, { signal });

  const response = await fetch(`${warehouse}/${path}`, {
    method: "PUT",
    headers: { "x-fence": String(fence) },
    signal: AbortSignal.any([signal, AbortSignal.timeout(BATCH_TIMEOUT)]),
  });
  if (!response.ok)
    throw new Error(`The warehouse responded with ${response.status}.`);
  return Number(await response.text());
}
