import { singleFlight } from "holdfast/single-flight";
import type { Services, TokenResponse } from "./tokens.ts";

/**
 * Refreshes a token that arrives with the request, for example in a cookie. Set
 * the new cookie only if the response has a refresh token.
 */
export async function refreshCookie(
  { locks, provider, askProvider, encrypt, decrypt }: Omit<Services, "grants">,
  refreshToken: string,
): Promise<TokenResponse> {
  // The lock is named after the token, because a name per user would give a
  // second device the first one's tokens.
  const hash = new Uint8Array(
    await crypto.subtle.digest(
      "SHA-256",
      new TextEncoder().encode(refreshToken),
    ),
  );

  return singleFlight(
    locks,
    `oauth:${provider}:${btoa(String.fromCharCode(...hash))}`,
    {
      ttl: "30s",
      // Keep the result briefly, because the old cookie gets the same response
      // in that time, even an error, and a change of the encryption key makes
      // those calls throw.
      keep: "30s",
      onFailure: "fail",
      encode: (value) => encrypt(JSON.stringify(value)),
      decode: (text) => decrypt(text).then(JSON.parse),
    },
    () => askProvider(refreshToken, AbortSignal.timeout(15_000)),
  );
}
