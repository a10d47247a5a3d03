/** The side effect that must not happen twice. */
export async function sendDigest(visits: number, signal: AbortSignal): Promise<void> {
  const response = await fetch(Bun.env.CHAT_WEBHOOK_URL ?? "http://127.0.0.1:9000", {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ text: `${visits} visits since the last digest` }),
    signal,
  });
  if (!response.ok) throw new Error(`The chat answered ${response.status}.`);
}
