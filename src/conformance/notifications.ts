import type { Wakeups } from "../index.ts";
import { createLocks } from "../index.ts";
import { equal } from "./assert.ts";
import type { Fixture, TimedScenario } from "./fixture.ts";
import { unlessSlowerThan } from "./pace.ts";
import { createTap } from "./tap.ts";
import { until } from "./time.ts";

/** On a slow machine, an adapter may give up on a subscription after this many milliseconds. */
const SUBSCRIBE_TIMEOUT = 2000;

/** Waiters fall back to polling, so the other tests pass even if `listen` never works. */
export function testNotifications(timed: TimedScenario): void {
  timed("a waiter acquires a released lock, and listen, if implemented, notifies it", async (fixture) => {
    const { wakeups } = fixture.transport;
    if (!wakeups) return handOver(fixture);

    // A waiter's own request can overtake the message, so one handover may not be enough.
    await until(async () => {
      const spy = spyOn(wakeups);
      await handOver(fixture, spy);
      return spy.messages.some((message) => message !== "");
    }, "listen() subscribed, but delivered no message");
  });
}

interface Spy {
  wakeups: Wakeups;
  messages: string[];
  /** Settles like the first call of `listen`. */
  subscribed(): Promise<void>;
}

function spyOn(wakeups: Wakeups): Spy {
  const messages: string[] = [];
  const subscriptions: Promise<unknown>[] = [];

  const listen: Wakeups["listen"] = (channel, onMessage, key) => {
    const record = (message: string) => {
      messages.push(message);
      onMessage(message);
    };
    const subscription = unlessSlowerThan(SUBSCRIBE_TIMEOUT, () =>
      wakeups.listen(channel, record, key).catch((cause) => {
        throw new Error(`listen() must subscribe, but rejected with ${cause}`, { cause });
      }),
    );
    subscriptions.push(subscription);
    return subscription;
  };

  async function subscribed(): Promise<void> {
    await until(() => subscriptions.length, "listen() was not called");
    await subscriptions[0];
  }

  return { wakeups: { listen }, messages, subscribed };
}

/** Releases a lock that another client is waiting for. It bypasses `compose`, because a quorum never subscribes. */
async function handOver({ transport, otherTransport, prefix }: Fixture, spy?: Spy): Promise<void> {
  const options = { prefix, fair: true, ttl: "2m", wait: "1m", commandTimeout: "1m", onEvent() {} } as const;
  const holders = createLocks(otherTransport, options);
  const waiters = createLocks({ ...createTap(transport).transport, ...(spy && { wakeups: spy.wakeups }) }, options);
  try {
    const holder = await holders.acquire("a");
    const wait = waiters.acquire("a");
    wait.catch(() => {});
    await spy?.subscribed();

    equal(await holder.release(), true, "release()");
    equal(await (await wait).release(), true, "release() of the waiter's lease");
  } finally {
    await Promise.all([holders.close(), waiters.close()]);
  }
}
