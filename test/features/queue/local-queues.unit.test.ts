import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import type { Wakeups } from "../../../src/index.ts";
import { Channels } from "../../../src/queue/channel.ts";
import { LocalQueues } from "../../../src/queue/local-queues.ts";
import { QueueEntry } from "../../../src/queue/queue-entry.ts";
import type { Caller } from "../../../src/redis/store.ts";
import { virtualClock } from "../../support/virtual-clock.ts";

/** a and b wait for the lock x, and c for y. The subscription ends with the last waiter. */
async function waiting({ confirms = true } = {}) {
  const clock = virtualClock();
  const subscriptions = new Set<(message: string) => void>();
  const listen: Wakeups["listen"] = (_, onMessage) => {
    subscriptions.add(onMessage);
    return new Promise((resolve) => confirms && resolve(() => void subscriptions.delete(onMessage)));
  };
  const transport = { ...memory(), sharesProcess: false, wakeups: { listen } };
  const local = new LocalQueues(new Channels(transport, clock, undefined), "address");
  const woken: string[] = [];

  function join(id: string, lock: string): QueueEntry {
    const caller = { token: id, keys: { lock }, settings: {}, wake: () => void woken.push(id) } as unknown as Caller;
    const waiter = new QueueEntry(caller);
    local.expect(waiter);
    local.add(waiter);
    return waiter;
  }
  function publish(message: string): void {
    for (const onMessage of subscriptions) onMessage(message);
  }
  /** Lets time pass. Returns the ids of the waiters that were woken since the last call. */
  async function wokenAfter(ms: number): Promise<string> {
    await clock.advance(ms);
    return woken.splice(0).join("");
  }

  const waiters = { a: join("a", "x"), b: join("b", "x"), c: join("c", "y") };
  await wokenAfter(0);
  return { ...waiters, local, clock, subscriptions, join, publish, wokenAfter };
}

test("all waiters share one subscription, and the last to leave ends it and all timers", async () => {
  const { a, b, c, local, clock, subscriptions } = await waiting();
  for (const waiter of [a, b, c]) {
    expect(subscriptions.size).toBe(1);
    local.remove(waiter);
  }
  expect(subscriptions.size).toBe(0);
  expect(clock.pending.count).toBe(0);
});

test("a message wakes the waiter that it names, and no other", async () => {
  const { a, b, publish, wokenAfter } = await waiting();
  publish("stranger 7");
  publish("b 8");
  expect(await wokenAfter(0)).toBe("b");
  expect([a.wasNotified, b.wasNotified]).toEqual([false, true]);
});

test("when messages may have been lost, the first waiter of each name is woken", async () => {
  const { publish, wokenAfter } = await waiting();
  publish("");
  expect(await wokenAfter(0)).toBe("ac");
});

test("a process forgets a name with its last waiter", async () => {
  const { a, b, local, join, publish, wokenAfter } = await waiting();
  local.remove(a);
  local.remove(b);
  join("d", "x");
  // Names are woken in the order in which the process learned them.
  publish("");
  expect(await wokenAfter(0)).toBe("cd");
});

test("a heartbeat comes a second after the last reply to the first waiter of its name", async () => {
  const { a, b, local, clock, wokenAfter } = await waiting();
  await clock.advance(300);
  local.add(a);
  await clock.advance(300);
  local.add(b);
  expect(await wokenAfter(699)).toBe("c");
  expect(await wokenAfter(1)).toBe("a");
});

test("the first waiter leaves before its heartbeat: the next one sleeps until then", async () => {
  const { a, local, wokenAfter } = await waiting();
  local.remove(a);
  expect(await wokenAfter(999)).toBe("");
  expect(await wokenAfter(1)).toBe("bc");
});

test("the first waiter leaves while its heartbeat is due: the next one is woken at once", async () => {
  const { a, local, wokenAfter } = await waiting();
  await wokenAfter(1000);
  local.remove(a);
  expect(await wokenAfter(0)).toBe("b");
});

test("without a subscription the next waiter takes over the polling, only when the first one leaves", async () => {
  const { a, b, local, join, wokenAfter } = await waiting({ confirms: false });
  join("d", "x");
  local.remove(b);
  expect(await wokenAfter(0)).toBe("");
  local.remove(a);
  expect(await wokenAfter(0)).toBe("d");
});
