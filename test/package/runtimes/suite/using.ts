import type { Lease } from "holdfast";

/** This is a separate module, so that only this file fails to load in a runtime that lacks the syntax. */
export async function hold(acquiring: Promise<Lease>): Promise<Lease> {
  await using lease = await acquiring;
  return lease;
}
