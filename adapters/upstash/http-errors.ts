// Describes a REST response without a result. The CLI shares this module.

/**
 * `error` is the member of Upstash's JSON. A 400 carries an error from Redis, which starts with its code. Other errors
 * come from the gateway, and src/backend/redis-errors.ts recognizes them by the prefix "HTTP <status>".
 */
export function describeResponse(status: number, error: unknown): string {
  if (error) return status === 400 ? `${error}` : `HTTP ${status}: ${error}`;

  const isUnavailable = status === 429 || status >= 500;
  return `HTTP ${status}: ${isUnavailable ? "Upstash or a gateway is unavailable" : "the response is not from Upstash"}`;
}
