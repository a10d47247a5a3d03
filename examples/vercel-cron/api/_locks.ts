import { createLocks, type Locks } from "holdfast";
import { upstash } from "holdfast/upstash";

const environment = process.env.VERCEL_TARGET_ENV || "production";

let locks: Locks | undefined;

/** Creates the locks on first use, so that a build needs no credentials. */
export function getLocks(): Locks {
  locks ??= createLocks(upstash.fromEnv(process.env), {
    // With one prefix, a test run in a preview would make production skip.
    prefix: environment === "production" ? "lock:" : `lock-${environment}:`,
    commandTimeout: "2s",
    owner: "api/digest",
  });
  return locks;
}
