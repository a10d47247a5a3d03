// Describes a REST response without a result. The CLI shares this module.

/** Whether the status means an overload or an outage, rather than a wrong request. */
export const isUnavailable = (status: number): boolean => status === 429 || status >= 500;

/**
 * `error` is the member of Upstash's JSON. A 400 carries an error from Redis, which starts with its code. Other errors
 * come from the gateway, and src/backend/redis-errors.ts recognizes them by the prefix "HTTP <status>".
 */
export function describeResponse(status: number, error: unknown): string {
  if (error) return status === 400 ? `${error}` : `HTTP ${status}: ${error}`;
  return `HTTP ${status}: ${isUnavailable(status) ? "Upstash or a gateway is unavailable" : "the response is not from Upstash"}`;
}
