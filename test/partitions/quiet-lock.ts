// Forced releases of a lock that no other call uses. Nothing can evict the holder from the backend's record there, so
// its release has to report the loss even if one of its copies gets no response.
import type { Caller } from "./caller.ts";
import type { Choices } from "./choices.ts";

/** The start of each such lock's name. Recovery waits for a forced release under this name. */
export const QUIET = "quiet";

/** Acquires a new lock, force-releases it, and releases it right away, so that the release has to report the loss. */
export function forceQuietLock(caller: Caller, { pick }: Choices): Promise<void> {
  const name = `${QUIET}:${crypto.randomUUID()}`;

  // On a quorum, the failed attempts of a wait would leave their tokens in the record.
  return caller.holdDuring([name], { wait: 0 }, async ({ fence }, id) => {
    const isRemoved = await caller.forceRelease(name, { id, fence }, pick(["owner", "fence"] as const));
    if (isRemoved) await caller.reportProgress([QUIET]);
  });
}
