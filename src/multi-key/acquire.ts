import { instant } from "../backend/reply.ts";
import type { ExtendReply, LockStore } from "../backend/store.ts";
import { Acquisition } from "../core/acquisition.ts";
import { Cancellation, interrupted } from "../core/cancellation.ts";
import { keepAlive } from "../core/clean-up.ts";
import type { Context } from "../core/context.ts";
import { closedError } from "../core/context.ts";
import { signalLead } from "../core/deadline.ts";
import { Hold } from "../core/hold.ts";
import type { Work } from "../core/pending-work.ts";
import { withRetries } from "../core/retry.ts";
import type { Settings } from "../core/settings.ts";
import type { Keys } from "../protocol/keys.ts";
import { MultiKeyHold } from "./hold.ts";

/** Compares keys by code unit. Every caller acquires its locks in this order, which prevents deadlocks. */
const byKey = (a: Keys, b: Keys) => (a.lock < b.lock ? -1 : 1);

const releaseAll = (holds: readonly Hold[]) => Promise.all(holds.map((hold) => hold.releaseQuietly()));

/**
 * Acquires a multi-key lock, all or nothing. Holds the earlier locks while it waits for the next one. With `once`,
 * makes one attempt per lock and resolves to `undefined` if any of them is held.
 */
export async function acquireMultiKey(
  context: Context,
  names: readonly Keys[],
  settings: Settings,
  once: boolean,
): Promise<MultiKeyHold | undefined> {
  const { clock } = context;
  const until = clock.monotonic() + settings.wait;
  const sorted = [...names].sort(byKey);
  for (;;) {
    const holds: Hold[] = [];
    try {
      for (const keys of sorted) {
        if (context.closing) throw closedError();
        const wait = Math.max(0, until - clock.monotonic());
        const acquisition = new Acquisition(
          context,
          keys,
          // `minHold` and `maxHold` only start once all the locks are held.
          { ...settings, wait, minHold: 0, maxHold: Infinity, fence: true, renew: true },
          once,
        );
        const grant = await acquisition.run();
        if (!grant) {
          await releaseAll(holds);
          return undefined;
        }
        holds.push(Hold.granted(context, acquisition, grant));
      }
      const joined = await join(context, holds, settings);
      if (joined) return new MultiKeyHold(names, joined);
      // One lock was lost while the caller waited for the others. Start over if there is time.
      const lost = holds.find((hold) => !hold.left());
      if (once || clock.monotonic() >= until) throw (lost ?? (holds[0] as Hold)).lossError();
      await releaseAll(holds);
    } catch (thrown) {
      // Release in the background, so that the call does not take longer than `wait`.
      void keepAlive(settings.waitUntil, releaseAll(holds));
      throw thrown;
    }
  }
}

/**
 * Combines the locks into one lease. Resets each lock's TTL and gives all of them the largest fencing token, so that
 * every later token for any of them is larger. Resolves to `undefined` if a lock was lost.
 */
async function join(context: Context, holds: readonly Hold[], settings: Settings): Promise<Hold[] | undefined> {
  const { clock } = context;
  // `createLocks` rejects multi-key locks if the store has no `join`.
  const store = context.store as Required<Pick<LockStore, "join">>;
  const { commandTimeout } = settings;
  const fence = holds.reduce((largest, hold) => Math.max(largest, hold.fence as number), 0);
  const now = clock.monotonic();
  const until = now + commandTimeout;
  const cancellations = holds.map(() => new Cancellation());
  const replies = Promise.all(
    cancellations.map((cancellation, index) => {
      const hold = holds[index] as Hold;
      const limits = { store: context.store, clock, name: hold.keys.name, commandTimeout, until, cancellation };
      return withRetries(limits, "acquire lock", (send) => store.join(hold, fence, send));
    }),
  );
  const end = () => {
    const reason = interrupted();
    for (const cancellation of cancellations) cancellation.cancel(reason);
  };
  const work: Work = { until, settled: () => replies, end };
  context.waits.add(work, now);
  const answers = await replies
    .catch((error) => {
      throw context.closing ? closedError() : error;
    })
    .finally(() => {
      context.waits.delete(work);
      // Once one request has failed, the other responses are no longer needed.
      end();
    });
  // This never shortens a lease, which matters because a renewal may have extended it since the request was sent.
  for (const [index, hold] of holds.entries()) hold.prolong(answers[index] as ExtendReply);
  if (
    answers.some(({ outcome }) => outcome !== "held") ||
    holds.some((hold) => hold.left() <= signalLead(settings.ttl))
  )
    return undefined;
  return holds.map((hold) => {
    const life = hold.left();
    hold.handOver();
    const granted = { token: hold.token, fence: settings.fence ? fence : undefined, wasQueued: hold.wasQueued };
    const joined = new Hold(context, hold.keys, settings, granted);
    joined.prolong({ ...instant(clock), left: settings.ttl }, life);
    return joined;
  });
}
