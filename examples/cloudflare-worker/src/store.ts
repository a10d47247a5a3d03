import type { Transport } from "holdfast";
import { durableObject } from "holdfast/durable-object";
import { upstash } from "holdfast/upstash";

/**
 * Uses Upstash if its variables are set, and otherwise Durable Objects, which
 * only need their binding.
 */
export function transportFor(env: Env): Transport {
  return env.UPSTASH_REDIS_REST_URL
    ? upstash.fromEnv(env)
    : durableObject(env.LOCKS);
}
