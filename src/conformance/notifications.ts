import type { Transport, Wakeups } from "../index.ts";
import { createLocks } from "../index.ts";
import { equal } from "./assert.ts";
import type { Fixture, Scenario } from "./fixture.ts";
import { sleep, startStopwatch, until } from "./time.ts";

/** On a slow machine, an adapter may give up on a subscription after this many milliseconds, less a timer's error. */
const SUBSCRIBE_TIMEOUT = 1995;

/** Nothing shows when an adapter has unsubscribed, so the test allows it this many milliseconds. */
const UNSUBSCRIBE_TIME = 100;

/** Waiters fall back to polling, so the other tests pass even if `listen` never works. */
export function testNotifications(scenario: Scenario): void {
  scenario("a waiter acquires a released lock, and listen, if implemented, notifies it", async (fixture) => {
    const { wakeups } = fixture.transport;
    if (!wakeups) return handOver(fixture);

    const failure = wakeups.independent
      ? "listen() delivered no message after other listeners of its channel had left, despite `independent`"
      : "listen() delivered no message";

    // A waiter's own request can overtake the message, so one handover may not be enough.
    await until(async () => {
      const spy = spyOn(wakeups);
      await handOver(fixture, spy);
      return spy.messages.some((message) => message !== "");
    }, failure);
  });
}

interface Spy {
  wakeups: Wakeups;
  messages: string[];
  /** Resolves once the first call of `listen` has subscribed or timed out, and rejects if it has failed. */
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
    const elapsed = startStopwatch();
    const subscription = listenAfterAnother(wakeups, channel, record, key);

    const checked = subscription
      .then(() => passLaterListener(wakeups, channel, key))
      .catch((cause) => {
        if (elapsed() < SUBSCRIBE_TIMEOUT)
          throw new Error(`listen() must subscribe, but rejected with ${cause}`, { cause });
      });
    checked.catch(() => {});
    subscriptions.push(checked);
    return subscription;
  };

  async function subscribed(): Promise<void> {
    await until(() => subscriptions.length, "listen() was not called");
    await subscriptions[0];
  }

  return { wakeups: { listen }, messages, subscribed };
}

/** If the adapter claims that its listeners are independent, this one joins another, which then leaves. */
async function listenAfterAnother(
  wakeups: Wakeups,
  channel: string,
  onMessage: (message: string) => void,
  key?: string,
): Promise<() => void> {
  const unsubscribe = wakeups.independent ? await wakeups.listen(channel, () => {}, key) : undefined;
  return wakeups.listen(channel, onMessage, key).finally(unsubscribe);
}

/** If the adapter claims that its listeners are independent, a later one comes and goes. */
async function passLaterListener(wakeups: Wakeups, channel: string, key?: string): Promise<void> {
  if (!wakeups.independent) return;

  const unsubscribe = await wakeups.listen(channel, () => {}, key);
  unsubscribe();
  await sleep(UNSUBSCRIBE_TIME);
}

/** Releases a lock that another client is waiting for. It bypasses `compose`, because a quorum never subscribes. */
async function handOver({ transport, otherTransport, prefix }: Fixture, spy?: Spy): Promise<void> {
  const spied: Transport = {
    set: (...request) => transport.set(...request),
    eval: (...request) => transport.eval(...request),
    ...(spy && { wakeups: spy.wakeups }),
  };
  const options = { prefix, fair: true, ttl: "2m", wait: "1m", commandTimeout: "1m", onEvent() {} } as const;
  const holders = createLocks(otherTransport, options);
  const waiters = createLocks(spied, options);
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
