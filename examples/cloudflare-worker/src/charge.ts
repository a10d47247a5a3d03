import { createLocks, isLockError } from "holdfast";
import { read, write } from "./ledger.ts";
import { pay } from "./payments.ts";
import { transportFor } from "./store.ts";

/**
 * Handles POST /orders/:id/charge. Clients may send it concurrently and retry
 * it.
 */
export async function charge(
  order: string,
  env: Env,
  ctx: ExecutionContext,
): Promise<Response> {
  const earlier = await read(env.LEDGER, order);
  if (earlier?.receipt) return Response.json({ receipt: earlier.receipt });

  const locks = createLocks(transportFor(env), {
    owner: "charge-worker",
    ttl: "15s",
    maxHold: "30s", // aborts a charge that hangs
    // Deliberately short: if the holder is slow or dead, the client gets a 409
    // and retries.
    wait: "5s",
    // The free plan allows 50 subrequests, including those for the charge.
    maxAttempts: 10,
    waitUntil: ctx, // finish the charge even if the client disconnects
  });
  try {
    return await locks.request(`order:${order}`, async ({ fence, signal }) => {
      const entry = await read(env.LEDGER, order);
      if (entry?.receipt) return Response.json({ receipt: entry.receipt });
      if (!(await write(env.LEDGER, order, fence, null)))
        return refused(409, "a later holder has this order");

      // A Worker's clock only advances on I/O. The write above was I/O, so this
      // check detects an expired lease.
      signal.throwIfAborted();
      const receipt = await pay(env, order, signal);

      // Save the receipt last. A retry that finds it skips every step, so put
      // any other work before this write, and make that work idempotent.
      if (!(await write(env.LEDGER, order, fence, receipt)))
        return refused(409, "a later holder has this order");
      return Response.json({ receipt });
    });
  } catch (error) {
    if (isLockError(error, "TIMEOUT"))
      return refused(409, "this order is being charged", {
        "retry-after": "5",
      });
    if (isLockError(error)) return refused(503, error.message);
    throw error;
  }
}

function refused(
  status: number,
  error: string,
  headers: HeadersInit = {},
): Response {
  return Response.json({ error }, { status, headers });
}
