// Describes a REST response without a result. The CLI shares this module.

/** A Worker gets this status for a host that does not resolve, such as that of a deleted database. */
const UNKNOWN_HOST = 530;

export const isServerFailure = (status: number): boolean => status >= 500 && status !== UNKNOWN_HOST;

/**
 * `error` is the member of Upstash's JSON. A 400 carries an error from Redis, which starts with its code. Other errors
 * come from the gateway, and src/backend/redis-errors.ts recognizes them by the prefix "HTTP <status>".
 */
export function describeResponse(status: number, error: unknown): string {
  if (error) return status === 400 ? `${error}` : `HTTP ${status}: ${error}`;

  const isUnavailable = status === 429 || isServerFailure(status);
  return `HTTP ${status}: ${isUnavailable ? "Upstash or a gateway is unavailable" : "the response is not from Upstash"}`;
}
