// A Cloudflare Worker, with the locks in Upstash and the grants in D1.
import { createLocks } from "holdfast";
import { upstash } from "holdfast/upstash";
import { cipherWith } from "./cipher.ts";
import { profile } from "./profile.ts";
import { type ProviderSettings, providerAt } from "./provider.ts";
import type { Services } from "./tokens.ts";

/**
 * The Workers types that this example uses. `npx wrangler types` generates the
 * full set.
 */
interface Env extends ProviderSettings {
  API_URL: string;
  CACHE_KEY: string;
  DB: {
    prepare(sql: string): {
      bind(...values: string[]): {
        first(column: string): Promise<string | null>;
      };
    };
  };
}

const READ = "SELECT refresh_token FROM grants WHERE account = ?1";
const REPLACE = `UPDATE grants SET refresh_token = ?3
  WHERE account = ?1 AND refresh_token IN (?2, ?3)
  RETURNING refresh_token`;

const RETRY_DELAYS_MS = [500, 1000, 2000];

function grantsIn(db: Env["DB"]): Services["grants"] {
  const query = (sql: string, ...values: string[]) =>
    db
      .prepare(sql)
      .bind(...values)
      .first("refresh_token");

  return {
    read: (account) => query(READ, account),
    async replace(account, old, next) {
      const write = () => query(REPLACE, account, old, next);

      // D1 does not retry a write after a restart, and this is the only copy of
      // the token.
      for (const ms of RETRY_DELAYS_MS) {
        try {
          return (await write()) !== null;
        } catch {
          await new Promise((resolve) => setTimeout(resolve, ms));
        }
      }
      return (await write()) !== null;
    },
  };
}

export default {
  async fetch(
    _request: Request,
    env: Env,
    ctx: { waitUntil(promise: Promise<unknown>): void },
  ): Promise<Response> {
    // After a disconnect, the wait, a refresh of up to 15 seconds and the
    // retries of its write must fit in the 30 seconds that Cloudflare allows.
    const locks = createLocks(upstash.fromEnv(env), {
      wait: "11s",
      waitUntil: ctx,
    });
    const cipher = await cipherWith(env.CACHE_KEY);
    return profile(
      {
        locks,
        provider: "example",
        grants: grantsIn(env.DB),
        askProvider: providerAt(env),
        ...cipher,
      },
      env.API_URL,
    );
  },
};
