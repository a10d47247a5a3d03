import { acquire } from "../core/acquire/acquire.ts";
import { Acquisition } from "../core/acquire/acquisition.ts";
import type { Internals } from "../core/context.ts";
import type { Settings } from "../core/settings.ts";

/** The range of a cooldown, in milliseconds. One that is shorter than a round trip would never be granted. */
const MIN_COOLDOWN = 1000;
const MAX_COOLDOWN = 5000;

/** Without fencing, and in one request, a refused attempt bills two commands. */
const CHEAPEST_ATTEMPT = { ifAvailable: true, fence: false, fair: false, renew: false, maxAttempts: 1 };

/**
 * Resolves to whether this caller may refresh a stale result, which one caller per cooldown may. The cooldown is a lock
 * that nobody releases. It has its own name, because `minHold` on the result's lock would block `deleteResult`.
 */
export async function beginCooldown(
  { context, keysFor }: Internals,
  name: string,
  settings: Settings,
  keep: number,
): Promise<boolean> {
  const ttl = Math.min(Math.max(keep, MIN_COOLDOWN), MAX_COOLDOWN);
  const attempt = { ...settings, ...CHEAPEST_ATTEMPT, ttl };
  // An `acquired` event would never be followed by a release or a loss.
  const withoutEvents = { ...context, emit: () => {} };
  return !!(await acquire(new Acquisition(withoutEvents, keysFor(`${name}#cooldown`), attempt)));
}
