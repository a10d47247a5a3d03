/** The side effect that must not happen twice. */
export async function sendDigest(env: Env, signal: AbortSignal): Promise<void> {
  const response = await fetch(env.CHAT_WEBHOOK_URL, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ text: "Here is your digest" }),
    signal,
  });
  if (!response.ok) throw new Error(`The chat answered ${response.status}.`);
}
