import type { Lease } from "holdfast";

/**
 * The side effect: ships a parcel. The warehouse can use the fencing token to
 * reject a stale holder.
 */
export async function ship(
  { shopId, orderId }: { shopId: string; orderId: string },
  { fence, signal }: Lease,
): Promise<void> {
  const url = Deno.env.get("WAREHOUSE_URL");
  if (!url) throw new Error("Set WAREHOUSE_URL.");

  const response = await fetch(url, {
    method: "POST",
    headers: {
      "content-type": "application/json",
      // Identifies the parcel. The lock's name would not, if one lock came to
      // cover several orders.
      "idempotency-key": `parcel:shop-${shopId}:order-${orderId}`,
      "x-fence": String(fence),
    },
    body: JSON.stringify({ shopId, orderId }),
    signal,
  });
  if (!response.ok)
    throw new Error(`The warehouse answered ${response.status}.`);
  await response.body?.cancel();
}
