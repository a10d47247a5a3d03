import { Acquisition } from "../core/acquisition.ts";
import { keepAlive } from "../core/clean-up.ts";
import type { Context } from "../core/context.ts";
import { closedError } from "../core/context.ts";
import { signalLead } from "../core/deadline.ts";
import { Hold } from "../core/hold.ts";
import { Cancellation } from "../core/limits.ts";
import type { Work } from "../core/pending-work.ts";
import { withRetries } from "../core/retry.ts";
import type { Settings } from "../core/settings.ts";
import type { Keys } from "../protocol/keys.ts";
import { instant } from "../redis/reply.ts";
import type { ExtendReply, LockStore } from "../redis/store.ts";
import { MultiKeyHold } from "./hold.ts";

/** By code units. All callers take their names in this order, so that no two wait for each other. */
const byKey = (a: Keys, b: Keys) => (a.lock < b.lock ? -1 : 1);

const releaseAll = (holds: readonly Hold[]) => Promise.all(holds.map((hold) => hold.releaseQuietly()));

/**
 * Takes several names as one lock, all or none. Holds the first ones while it waits for the next. `once`: one attempt
 * for each name, and nothing if another caller holds one of them.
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
          // `minHold` and `maxHold` begin when all names are held.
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
      // One lock was lost while this caller waited for others: begin again, if there is time.
      const lost = holds.find((hold) => !hold.left());
      if (once || clock.monotonic() >= until) throw (lost ?? (holds[0] as Hold)).lossError();
      await releaseAll(holds);
    } catch (thrown) {
      // Releases them in the background, so that the call does not last longer than its `wait`.
      void keepAlive(settings.waitUntil, releaseAll(holds));
      throw thrown;
    }
  }
}

/**
 * Makes them one lease: each lock has its whole ttl again, and all have the largest fence, so that later fences of
 * each name are larger. Resolves to nothing if one was lost.
 */
async function join(context: Context, holds: readonly Hold[], settings: Settings): Promise<Hold[] | undefined> {
  const { clock } = context;
  // `createLocks` refuses several names over a store without `join`.
  const store = context.store as Required<Pick<LockStore, "join">>;
  const { commandTimeout } = settings;
  const fence = Math.max(...holds.map((hold) => hold.fence as number));
  const now = clock.monotonic();
  const until = now + commandTimeout;
  const cancellations = holds.map(() => new Cancellation());
  const replies = Promise.all(
    cancellations.map((cancellation, index) => {
      const hold = holds[index] as Hold;
      return withRetries({ clock, name: hold.keys.name, commandTimeout, until, cancellation }, "acquire lock", (send) =>
        store.join(hold, fence, send),
      );
    }),
  );
  const end = () => {
    for (const cancellation of cancellations) cancellation.cancel("cancelled");
  };
  const work: Work = { until, over: () => replies, end };
  context.waits.add(work, now);
  const answers = await replies
    .catch((error) => {
      throw context.closing ? closedError() : error;
    })
    .finally(() => {
      context.waits.delete(work);
      // After a refusal of one name the others need no reply any more.
      end();
    });
  // Never shortens a lease: a renewal may have lengthened the lock since its request was sent.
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
