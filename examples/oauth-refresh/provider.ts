export interface Token {
  access_token: string;
  /** In seconds. Not every provider sends it. */
  expires_in?: number;
}

/**
 * Refreshes the token as in RFC 6749, section 6. It deliberately ignores the lease's signal: sending the request uses
 * up the old refresh token, so aborting it would lose the new one.
 */
export async function askProvider(refreshToken: string): Promise<Token & { refresh_token?: string }> {
  const url = process.env.TOKEN_URL;
  if (!url) throw new Error("Set TOKEN_URL.");

  const response = await fetch(url, {
    method: "POST",
    body: new URLSearchParams({
      grant_type: "refresh_token",
      refresh_token: refreshToken,
      client_id: process.env.CLIENT_ID ?? "",
      client_secret: process.env.CLIENT_SECRET ?? "",
    }),
    signal: AbortSignal.timeout(20_000),
  });
  if (!response.ok) throw new Error(`The provider answered ${response.status}: ${await response.text()}`);
  return (await response.json()) as Token;
}
