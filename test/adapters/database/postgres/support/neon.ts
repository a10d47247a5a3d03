import { type NeonQueryFunction, neon, neonConfig } from "@neondatabase/serverless";
import type { Pool } from "pg";
import { respondAsNeon } from "../../../../support/servers/neon.ts";

/** Neon's HTTP driver, with `pool` in place of Neon's endpoint. */
export function neonOver(pool: Pool, options: object = {}): NeonQueryFunction<false, false> {
  neonConfig.fetchFunction = (_: string, { body }: { body: string }) => respondAsNeon(pool, body);
  return neon("postgres://user@neon.invalid/database", options);
}
