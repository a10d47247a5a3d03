import { expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import type { Caller } from "../../src/backend/store.ts";
import type { Wakeups } from "../../src/index.ts";
import { Channels } from "../../src/single-backend/channel.ts";
import { LocalQueues } from "../../src/single-backend/local-queues.ts";
import { QueueEntry } from "../../src/single-backend/queue-entry.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";

/** Waiters a and b wait for lock x, and c waits for lock y. The subscription ends when the last waiter leaves. */
async function waiting({ confirms = true } = {}) {
  const clock = virtualClock();
  const subscriptions = new Set<(message: string) => void>();
  const listen: Wakeups["listen"] = (_, onMessage) => {
    subscriptions.add(onMessage);
    return new Promise((resolve) => confirms && resolve(() => void subscriptions.delete(onMessage)));
  };
  const transport = { ...memory(), sharesProcess: false, wakeups: { listen } };
  const local = new LocalQueues(new Channels(transport, clock, () => {}), "address");
  const woken: string[] = [];

  function join(id: string, lock: string): QueueEntry {
    const caller = { keys: { lock }, settings: {}, wake: () => void woken.push(id) } as unknown as Caller;
    const waiter = new QueueEntry(caller, id);
    local.expect(waiter);
    local.add(waiter);
    return waiter;
  }
  function publish(message: string): void {
    for (const onMessage of subscriptions) onMessage(message);
  }
  /** Advances the clock, and returns the IDs of the waiters that were woken since the last call. */
  async function wokenAfter(ms: number): Promise<string> {
    await clock.advance(ms);
    return woken.splice(0).join("");
  }

  const waiters = { a: join("a", "x"), b: join("b", "x"), c: join("c", "y") };
  await wokenAfter(0);
  return { ...waiters, local, clock, subscriptions, join, publish, wokenAfter };
}

test("all waiters share one subscription, which ends with all timers when the last waiter leaves", async () => {
  const { a, b, c, local, clock, subscriptions } = await waiting();
  for (const waiter of [a, b, c]) {
    expect(subscriptions.size).toBe(1);
    local.remove(waiter);
  }
  expect(subscriptions.size).toBe(0);
  expect(clock.pending.count).toBe(0);
});

test("a notification wakes only the waiter that it names", async () => {
  const { a, b, publish, wokenAfter } = await waiting();
  publish("stranger");
  publish("b");
  expect(await wokenAfter(0)).toBe("b");
  expect([a.wasNotified, b.wasNotified]).toEqual([false, true]);
});

test("the first waiter for each lock is woken when notifications may have been lost", async () => {
  const { publish, wokenAfter } = await waiting();
  publish("");
  expect(await wokenAfter(0)).toBe("ac");
});

test("a process drops its local queue for a lock when the last waiter leaves", async () => {
  const { a, b, local, join, publish, wokenAfter } = await waiting();
  local.remove(a);
  local.remove(b);
  join("d", "x");
  // Local queues are woken in the order in which they were created.
  publish("");
  expect(await wokenAfter(0)).toBe("cd");
});

test("the heartbeat is due one second after the last response to the first waiter for a lock", async () => {
  const { a, b, local, clock, wokenAfter } = await waiting();
  await clock.advance(300);
  local.add(a);
  await clock.advance(300);
  local.add(b);
  expect(await wokenAfter(699)).toBe("c");
  expect(await wokenAfter(1)).toBe("a");
});

test("if the first waiter leaves before its heartbeat, the next one sleeps until it is due", async () => {
  const { a, local, wokenAfter } = await waiting();
  local.remove(a);
  expect(await wokenAfter(999)).toBe("");
  expect(await wokenAfter(1)).toBe("bc");
});

test("if the first waiter leaves when its heartbeat is due, the next one is woken immediately", async () => {
  const { a, local, wokenAfter } = await waiting();
  await wokenAfter(1000);
  local.remove(a);
  expect(await wokenAfter(0)).toBe("b");
});

test("without a subscription, the next waiter takes over polling only when the first one leaves", async () => {
  const { a, b, local, join, wokenAfter } = await waiting({ confirms: false });
  join("d", "x");
  local.remove(b);
  expect(await wokenAfter(0)).toBe("");
  local.remove(a);
  expect(await wokenAfter(0)).toBe("d");
});
