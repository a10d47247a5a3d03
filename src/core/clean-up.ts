import type { LockBackendError } from "../api/errors.ts";
import type { WaitUntil } from "../api/options.ts";
import type { Claim, LockStore } from "../redis/store.ts";
import type { Context } from "./context.ts";
import { Cancellation } from "./limits.ts";
import type { Work } from "./pending-work.ts";
import { withRetries } from "./retry.ts";

/**
 * Releases a token, again and again until Redis has replied or `until` has passed. `close` waits for it for one
 * command's time.
 */
async function releaseUntil(
  { background: clock, cleanUps }: Context,
  claim: Claim,
  store: Pick<LockStore, "release">,
  until: number,
): Promise<void> {
  const { commandTimeout } = claim.settings;
  const { name } = claim.keys;
  const cancellation = new Cancellation();
  const released = withRetries({ clock, name, commandTimeout, until, cancellation }, "clean up lock", (send) =>
    store.release(claim, send),
  );
  const work: Work = {
    until: until + commandTimeout,
    over: () => released,
    end: () => cancellation.cancel({ definitive: true, message: "cancelled" }),
  };
  cleanUps.add(work, clock.monotonic());
  try {
    await released;
  } finally {
    cleanUps.delete(work);
  }
}

/**
 * Releases a token that Redis may have granted, in the background. A copy of its request that arrives later finds the
 * token spent. Ends after one ttl, as the lock has expired by then. Never rejects.
 */
export async function cleanUp(
  context: Context,
  claim: Claim,
  stores?: readonly Pick<LockStore, "release">[],
): Promise<void> {
  const { background: clock, emit, store: whole } = context;
  const { keys, settings } = claim;
  const began = clock.monotonic();
  const until = began + settings.ttl;
  const over = Promise.all(
    (stores ?? whole.servers ?? [whole]).map((store) =>
      releaseUntil(context, claim, store, until).catch((error: LockBackendError) => {
        const ms = clock.monotonic() - began;
        emit?.({ type: "failed", name: keys.name, ms, attempts: 1, owner: settings.owner, during: "clean-up", error });
      }),
    ),
  );
  await keepAlive(settings.waitUntil, over);
}

/** Lets the runtime finish this work even if its request has ended, as when a visitor leaves. Settles as it does. */
export function keepAlive<T>(waitUntil: WaitUntil | undefined, work: Promise<T>): Promise<T> {
  if (!waitUntil) return work;
  let end = () => {};
  void extendRequest(
    waitUntil,
    new Promise((resolve) => {
      end = resolve;
    }),
  );
  return awaitThen(work, end);
}

/** The only reader of `work`: V8 follows a promise to the frames of its caller only if it has one. */
async function awaitThen<T>(work: Promise<T>, end: () => void): Promise<T> {
  try {
    return await work;
  } finally {
    end();
  }
}

async function extendRequest(waitUntil: WaitUntil, ended: Promise<void>): Promise<void> {
  try {
    await (typeof waitUntil === "function" ? waitUntil(ended) : waitUntil.waitUntil(ended));
  } catch {
    // The platform's request may be over. The caller's own result matters more.
  }
}
