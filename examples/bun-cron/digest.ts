/** The side effect that must not happen twice. */
export async function sendDigest(
  visits: number,
  signal: AbortSignal,
): Promise<void> {
  const url = Bun.env.CHAT_WEBHOOK_URL;
  if (!url) throw new Error("Set CHAT_WEBHOOK_URL.");

  const response = await fetch(url, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ text: `${visits} visits since the last digest` }),
    signal,
  });
  if (!response.ok) throw new Error(`The chat answered ${response.status}.`);
}
