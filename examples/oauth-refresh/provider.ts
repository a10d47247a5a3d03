import type { Services, TokenResponse } from "./tokens.ts";

export interface ProviderSettings {
  TOKEN_URL: string;
  CLIENT_ID?: string | undefined;
  CLIENT_SECRET?: string | undefined;
}

/**
 * Refreshes a token as in RFC 6749, section 6. A failure becomes an `error`, so
 * that every waiter learns its cause.
 */
export function providerAt({
  TOKEN_URL,
  CLIENT_ID = "",
  CLIENT_SECRET = "",
}: ProviderSettings): Services["askProvider"] {
  return async (token, signal) => {
    const body = new URLSearchParams({
      grant_type: "refresh_token",
      refresh_token: token,
      client_id: CLIENT_ID,
      client_secret: CLIENT_SECRET,
    });

    try {
      const response = await fetch(TOKEN_URL, {
        method: "POST",
        headers: { accept: "application/json" },
        body,
        signal,
      });
      const parsed: TokenResponse = Object(
        await response.json().catch(() => null),
      );
      // Not response.ok, because a login or maintenance page has no token.
      if (parsed.access_token) return parsed;

      return { error: `http_${response.status}`, ...parsed };
    } catch (error) {
      console.error(error);
      return {
        error: signal.aborted ? "provider_timeout" : "provider_unreachable",
      };
    }
  };
}
