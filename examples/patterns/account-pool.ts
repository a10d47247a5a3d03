import { createHash } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { Lease, Locks } from "holdfast";

/**
 * Runs `work` with an account that nobody else is using. Every caller must pass
 * the same `accounts`.
 */
export async function withAccount<T>(
  locks: Locks,
  accounts: string[],
  work: (account: string, lease: Lease) => Promise<T>,
): Promise<T> {
  return locks.request(
    "accounts",
    { limit: accounts.length, wait: "5m" },
    async (permit) => {
      while (true) {
        for (const account of accounts) {
          // Names appear in events and in the backend, and an account may be
          // an API key.
          const hash = createHash("sha256").update(account).digest("hex");

          // The wrapper distinguishes a skipped account from work that returns
          // nothing.
          const done = await locks.request(
            `accounts:${hash}`,
            { skipIfHeld: true },
            async (lease) => ({
              result: await work(account, lease),
            }),
          );
          if (done) return done.result;
        }

        // After a crash, the permit can expire before the account's lock does.
        await sleep(1000, undefined, { signal: permit.signal });
      }
    },
  );
}
