/**
 * Charges the order through the provider at PAYMENTS_URL. The idempotency key
 * covers a case that no lock can: a holder that crashes after the charge but
 * before storing the receipt.
 */
export async function pay(
  env: Env,
  order: string,
  signal: AbortSignal,
): Promise<string> {
  if (!env.PAYMENTS_URL) {
    // A simulated charge also takes time, so that concurrent requests overlap.
    await new Promise((resolve) => setTimeout(resolve, 500));
    return `pretended-${crypto.randomUUID()}`;
  }

  const response = await fetch(env.PAYMENTS_URL, {
    method: "POST",
    headers: {
      "content-type": "application/json",
      "idempotency-key": `order-${order}`,
    },
    body: JSON.stringify({ order }),
    signal,
  });
  if (!response.ok)
    throw new Error(`the payment provider answered ${response.status}`);
  const { receipt } = (await response.json()) as { receipt: string };
  return receipt;
}
