/**
 * A process that performs one lock operation and then exits, unless a library timer keeps it alive. The arguments are
 * one of the cases below and, for a REST server, its URL, its token and a prefix.
 */
import { memory } from "../../../adapters/memory.ts";
import { upstash } from "../../../adapters/upstash.ts";
import { type Clock, platformClock } from "../../../src/api/clock.ts";
import { createLocks } from "../../../src/index.ts";

const [what, url = "", token = "", prefix] = process.argv.slice(2);
const transport = url ? upstash({ url, token }) : memory();
const locks = createLocks(transport, { ttl: "10m", prefix });

/** Has real timers, but can skip to the latest one, so that a long lease is renewed without a long wait. */
function createSkippingClock(): { clock: Clock; skipAhead(): void } {
  let skipped = 0;
  let skipToTimer = () => {};

  const clock: Clock = {
    ...platformClock,
    now: () => platformClock.now() + skipped,
    monotonic: () => platformClock.monotonic() + skipped,
    timer(ms, callback) {
      const timer = platformClock.timer(ms, callback);
      skipToTimer = () => {
        timer.cancel();
        skipped += ms;
        callback();
      };
      return timer;
    },
  };
  return { clock, skipAhead: () => skipToTimer() };
}

switch (what) {
  case "hold":
    await locks.acquire("x");
    break;
  case "hold and watch": {
    const lease = await locks.acquire("x", { renew: true });
    lease.signal.addEventListener("abort", () => {});
    break;
  }
  case "renew":
    await locks.acquire("x", { renew: true, ttl: "3s" });
    break;
  case "request":
    // Not awaited, and never settles.
    void locks.request("x", { ttl: "3s" }, () => new Promise(() => {}));
    break;
  case "wait":
    await locks.acquire("x", { ttl: "1s" });
    await locks.acquire("x", { wait: "1m" });
    process.stdout.write("granted");
    break;
  case "time out":
    await locks.acquire("x");
    await locks.acquire("x", { wait: "1s" }).catch((error) => process.stdout.write(error.code));
    break;
  case "release behind a renewal": {
    const { clock, skipAhead } = createSkippingClock();
    const lease = await createLocks(transport, { clock }).acquire("x", {
      renew: true,
      ttl: "10m",
      commandTimeout: "1s",
    });
    const respond = transport.eval;
    const renewalSent = new Promise<void>((resolve) => {
      transport.eval = () => {
        resolve();
        return new Promise(() => {});
      };
    });

    skipAhead();
    await renewalSent;
    transport.eval = respond;

    process.stdout.write(String(await lease.release()));
    break;
  }
  default:
    throw new Error(`nothing is called ${what}`);
}
