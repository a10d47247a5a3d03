import { hostname } from "node:os";
import { createLocks, type Locks } from "holdfast";
import { upstash } from "holdfast/upstash";
import { after } from "next/server";

let locks: Locks | undefined;

/** Creates the locks on first use, so that a build needs no credentials. */
export function getLocks(): Locks {
  const prefix = process.env.LOCK_PREFIX;
  if (!prefix?.endsWith(":")) {
    throw new Error('Set LOCK_PREFIX, ending in ":" (no quotes or newline)');
  }

  locks ??= createLocks(upstash.fromEnv(process.env), {
    prefix,
    owner: `${hostname()}:${process.pid}`,
    // Keeps the function alive until the release, even after a disconnect.
    waitUntil: after,
  });
  return locks;
}
