import type { Lease, Locks } from "holdfast";
import { deleteResult, singleFlight } from "holdfast/single-flight";

export interface TokenResponse {
  access_token?: string;
  refresh_token?: string;
  expires_in?: number;
  error?: string;
}

export interface Services {
  locks: Locks;
  /**
   * Names the provider, such as "github". Results are cached under this name,
   * so two providers that share it receive each other's tokens.
   */
  provider: string;
  /** Stores each account's refresh token, for this provider alone. */
  grants: {
    read(account: string): Promise<string | null>;
    /**
     * Writes atomically, unless the token is neither `old` nor `next`. Like a
     * fencing token, this stops a stale holder, and it also keeps a refresh in
     * progress from overwriting a new grant. Retry a failed write, because
     * `next` is the only copy of the new token.
     */
    replace(account: string, old: string, next: string): Promise<boolean>;
  };
  askProvider(token: string, signal: AbortSignal): Promise<TokenResponse>;
  encrypt(text: string): Promise<string>;
  decrypt(text: string): Promise<string>;
}

/** An access token and its lifetime, or the reason why there is none. */
export type Access =
  | { token: string; seconds: number; error?: undefined }
  | { token?: undefined; error: string };

/** If the API rejects a token, pass it as `rejected` to get another. */
export async function getAccess(
  services: Services,
  account: string,
  rejected?: string,
): Promise<Access> {
  const { locks, encrypt, decrypt } = services;
  const access = await singleFlight<Promise<Access>, Access | null>(
    locks,
    getLockName(services, account),
    {
      // Twice the provider's timeout, to outlast a request even in an outage.
      ttl: "30s",
      maxHold: "2m",
      onFailure: "fail", // Otherwise, each waiter would resend the token.
      keep: cacheTime,
      encode: (value) => encrypt(JSON.stringify(value)),
      // A result with another key or format causes one refresh.
      decode: (text) =>
        decrypt(text)
          .then(JSON.parse)
          .catch(() => null),
      accept: (kept) => (kept?.token ? kept.token !== rejected : !!kept?.error),
    },
    (lease) => refresh(services, account, lease),
  );
  return access ?? { error: "cannot_decrypt" };
}

/**
 * Call this after you have stored or deleted an account's grant. If it rejects,
 * call it again, or the old access token stays cached.
 */
export function forgetAccess(services: Services, account: string) {
  return deleteResult(services.locks, getLockName(services, account));
}

function getLockName({ provider }: Services, account: string): string {
  return `oauth:${provider}:${account}`;
}

async function refresh(
  { grants, askProvider }: Services,
  account: string,
  lease: Lease,
): Promise<Access> {
  const old = await grants.read(account);
  if (!old) return { error: "not_connected" };

  // Starts with a whole TTL, or throws if the lock was lost during the read.
  await lease.extend();
  // Not lease.signal, because aborting the request would lose the new token.
  const response = await askProvider(old, AbortSignal.timeout(15_000));
  const { access_token, refresh_token, expires_in, error } = response;
  if (!access_token) return { error: error || "no_access_token" };

  const isSaved = await grants.replace(account, old, refresh_token || old);
  if (!isSaved) return { error: "grant_changed" };
  return { token: access_token, seconds: expires_in ?? 300 };
}

/** Keeps a token until a minute before it expires, and an error briefly. */
function cacheTime(access: Access): number {
  if (access.error !== undefined) return 10_000;
  return Math.min(Math.max(access.seconds - 60, 2), 86_400) * 1000;
}
