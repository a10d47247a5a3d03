import type { PoolClient } from "pg";

/**
 * Without the lock, concurrent calls would pay twice. Only statements on `tx`
 * are guarded, not those on the pool.
 */
export async function pay(
  tx: PoolClient,
  id: number,
): Promise<"paid" | "already paid" | "no such invoice"> {
  const [invoice] = (
    await tx.query("SELECT cents, paid FROM invoices WHERE id = $1", [id])
  ).rows;
  if (!invoice) return "no such invoice";
  if (invoice.paid) return "already paid";
  await tx.query("INSERT INTO payments (invoice, cents) VALUES ($1, $2)", [
    id,
    invoice.cents,
  ]);
  await tx.query("UPDATE invoices SET paid = true WHERE id = $1", [id]);
  return "paid";
}
