import { keepAlive } from "../keep-alive.ts";
import type { Work } from "../pending-work.ts";
import { Cancellation, cancelledError } from "../send/cancellation.ts";
import { withTimeout } from "../send/timers.ts";
import type { Hold } from "./hold.ts";

/** In milliseconds. Without a limit, a forgotten lease would keep a cron trigger or a Vercel function running. */
const MAX_COVERED_TIME = 30_000;

/** Asks the runtime to let the work under a new lease continue until its release, even if the client disconnects. */
export function keepLeaseAlive(hold: Hold): void {
  const { background, cleanUps } = hold.context;
  const { waitUntil, renew } = hold.first.settings;
  if (!waitUntil) return;
  // A lease that is not renewed may be a cooldown, which nobody releases.
  if (!renew) return;

  const cancellation = new Cancellation();
  const end = () => cancellation.cancel(cancelledError());
  const covered = withTimeout(background, MAX_COVERED_TIME, hold.givenUp(), cancellation)
    .catch(() => {})
    .then(() => cleanUps.delete(work));

  const now = background.monotonic();
  const work: Work = {
    until: now + MAX_COVERED_TIME,
    end,
    // `close` has already waited for the holder.
    settled() {
      end();
      return covered;
    },
  };
  cleanUps.add(work, now);
  void keepAlive(waitUntil, covered);
}
