import { describe, expect, test, vi } from "vitest";
import type { AcquireOptions, LocksOptions, Wakeups } from "../../src/index.ts";
import {
  MODES,
  type Mode,
  type Process,
  startInOrder,
  type VirtualQueue,
  virtualQueue,
} from "../support/virtual/queue.ts";

const NAMES = [..."abcdefgh"];

/** Queues all callers in order, round-robin across `count` processes. Resolves when each has held the lock. */
async function everyone(all: VirtualQueue, count: number, hold?: number): Promise<Process[]> {
  const processes = Array.from({ length: count }, () => all.process());
  const turn = (who: string, index: number) => () => all.turn(processes[index % count] as Process, who, hold);
  await all.clock.runUntilSettled(Promise.all(await startInOrder(all.clock, NAMES.map(turn))));
  return processes;
}

describe.each(MODES)("%s", (way) => {
  test.each<[LocksOptions, number]>([
    [{ renew: false }, 20],
    [{ fence: false }, 20],
    [{ ttl: "2s" }, 1500],
    [{ ttl: "100ms" }, 250],
  ])("waiters are served in FIFO order, within and across processes: %o, held for %i ms", async (options, hold) => {
    const all = await virtualQueue(way, { renew: true, ...options });
    await everyone(all, 3, hold);
    expect(all.served).toEqual(NAMES);
    await all.expectNoKeys();
    expect(all.clock.pending.count).toBe(0);
  });

  test("a release within minHold does not hand off the lock, and the order is preserved", async () => {
    const all = await virtualQueue(way, { minHold: "2s", ttl: "3s" });
    const began = all.clock.monotonic();
    const turns = await startInOrder(
      all.clock,
      [..."abc"].map((who) => () => all.turn(all.process(), who, 5)),
    );
    await all.clock.advance(500);
    expect(await all.process().locks.query("x")).toMatchObject({ held: false, kept: true });
    await all.clock.runUntilSettled(Promise.all(turns));
    expect(all.served).toEqual([..."abc"]);
    expect(all.clock.monotonic() - began).toBeGreaterThanOrEqual(4000);
  });

  test("the first waiter acquires the lock within one poll after its key is deleted", async () => {
    const all = await virtualQueue(way);
    const holder = await all.process().locks.acquire("x", { ttl: "1h" });
    const turns = await startInOrder(
      all.clock,
      [..."abc"].map((who) => () => all.turn(all.process(), who)),
    );
    await all.clock.advance(3000);
    await all.process({ fair: false }).locks.restore({ name: "x", token: holder.token }).release();
    const began = all.clock.monotonic();
    await all.clock.runUntilSettled(turns[0] as Promise<void>);
    expect(all.clock.monotonic() - began).toBeLessThanOrEqual(1000 + 20);
    await all.clock.runUntilSettled(Promise.all(turns));
    expect(all.served).toEqual([..."abc"]);
  });
});

test.each<[Mode, number]>([
  ["listening", 100],
  ["shared subscription", 100],
  ["shared subscription", 700],
])("%s: a lock with a minHold of %i ms is granted as soon as it is free", async (way, minHold) => {
  const all = await virtualQueue(way, { minHold: `${minHold}ms` });
  const began = all.clock.monotonic();
  await everyone(all, 3, 5);
  // Seven holders each keep the lock for minHold before the last one acquires it.
  expect(all.clock.monotonic() - began).toBeLessThanOrEqual(7 * (minHold + 10));
  expect(all.served).toEqual(NAMES);
});

// A waiter with its own subscription sends one extra request once it is subscribed. Waiters that share a subscription
// send only one between them.
test.each<[Mode, number, number]>([
  ["listening", 2, 4 * 8],
  ["shared subscription", 2, 3 * 8 + 3],
  ["shared subscription", 1, 2 * 8 + 1],
])(
  "%s: a handoff is immediate and takes one request, or none within a process: %i processes",
  async (way, count, most) => {
    const all = await virtualQueue(way, { renew: true });
    const began = all.clock.monotonic();
    const processes = await everyone(all, count, 5);
    // Eight consecutive holds, starting one millisecond after the first call.
    expect(all.clock.monotonic() - began).toBeLessThanOrEqual(1 + 8 * 5);
    expect(processes.flatMap(({ network }) => network.calls).length).toBeLessThanOrEqual(most);
    if (count === 1) expect(processes[0]?.messages).toEqual([]);
  },
);

test("nothing is published when no waiter is subscribed", async () => {
  const all = await virtualQueue("polling");
  const bystander = all.process({}, "shared subscription");
  await everyone(all, 8);
  expect(bystander.messages).toEqual([]);
});

test("query() reports the number of waiters without an extra request", async () => {
  const all = await virtualQueue("polling");
  const { locks, network } = all.process();
  expect(await locks.query("x")).toMatchObject({ held: false, waiting: 0 });
  await all.process().locks.acquire("x", { ttl: "1h" });
  expect(await locks.withOptions({ fair: false }).query("x")).not.toHaveProperty("waiting");
  await startInOrder(
    all.clock,
    [1, 2].map(() => () => all.process().locks.acquire("x")),
  );
  expect(await locks.query("x")).toMatchObject({ held: true, waiting: 2 });
  expect(await locks.withOptions({ fair: false }).query("x")).toMatchObject({ held: true, waiting: 2 });
  expect(network.calls).toHaveLength(4);
});

test.each([120, 135, 150])("a long retry does not cost a polling waiter its turn after %i s", async (seconds) => {
  const all = await virtualQueue("polling", { renew: true, retry: { min: 5000, max: 30_000 } });
  const turn = (who: string) => () => all.turn(all.process(), who, who === "a" ? seconds * 1000 : 20);
  await all.clock.runUntilSettled(Promise.all(await startInOrder(all.clock, [..."abcd"].map(turn))));
  expect(all.served).toEqual([..."abcd"]);
});

test("a queued caller that is not fair polls as rarely as its retry asks", async () => {
  const all = await virtualQueue("polling", { fair: undefined, limit: 2, renew: true, wait: "15m" });
  for (const who of "ab") void all.turn(all.process(), who, 600_000);
  await all.clock.advance(1);

  const frugal = all.process({ retry: { min: 5000, max: 30_000 }, maxAttempts: 45 });
  await all.clock.runUntilSettled(all.turn(frugal, "c"));
  expect(all.served).toEqual([..."abc"]);
});

/** Deletes everything in Redis except the lock key. */
async function forgetQueue(all: VirtualQueue): Promise<void> {
  const { value = "", pttl: px = 0 } = all.lock() ?? {};
  all.flush();
  await all.store.set("lock:x", value, { nx: true, px });
}

test.each<[string, (all: VirtualQueue) => void]>([
  ["their process stalled for 4 s", ({ clock }) => clock.block(4000)],
  ["Redis lost the queue", (all) => all.flush()],
])("callers that were waiting before %s are served before one that arrives 5 s later", async (_, happens) => {
  const all = await virtualQueue("shared subscription", { fair: undefined });
  const holder = await all.process().locks.acquire("x", { ttl: "1m" });
  const busy = all.process();
  // Make the queue an old one, which hundreds of waiters have passed through.
  await startInOrder(
    all.clock,
    Array.from({ length: 300 }, () => () => busy.locks.acquire("x", { wait: 200 })),
  );
  const early = [..."abcde"].map((who) => () => all.turn(busy, who));
  await startInOrder(all.clock, early);
  await all.clock.advance(300);
  happens(all);
  await holder.release();

  let over = false;
  const crowd = Array.from({ length: 3 }, async () => {
    while (!over) await all.turn(busy, "one of the crowd");
  });
  await all.clock.advance(5000);
  await all.clock.runUntilSettled(all.turn(busy, "later"));
  over = true;
  expect(all.served.filter((who) => who !== "one of the crowd")).toEqual([..."abcde", "later"]);
  await all.clock.runUntilSettled(Promise.all(crowd));
  await all.expectNoKeys();
});

test("the order is restored within 5 s if Redis loses the queue and the next response is lost too", async () => {
  const all = await virtualQueue("shared subscription", { fair: undefined });
  const holder = await all.process().locks.acquire("x", { ttl: "1m" });
  const [early, late] = [all.process(), all.process()];
  const turns = await startInOrder(all.clock, [
    () => all.turn(early, "first"),
    () => all.turn(early, "second"),
    () => all.turn(late, "third"),
  ]);
  await forgetQueue(all);
  let lost = false;
  early.network.treat = ({ command }) => {
    if (command !== "queue-acquire" || lost) return undefined;
    lost = true;
    return { throws: new Error("ECONNRESET") };
  };
  await all.clock.advance(5000);
  expect(lost).toBe(true);
  await holder.release();
  await all.clock.runUntilSettled(Promise.all(turns));
  expect(all.served).toEqual(["first", "second", "third"]);
  await all.expectNoKeys();
});

test("the order is preserved if the queue is deleted and the first waiter finds the lock free", async () => {
  const all = await virtualQueue("shared subscription", { fair: undefined });
  const early = all.process();
  await all.process().locks.acquire("x", { ttl: "900ms" });
  const turns = [all.turn(early, "first", 200)];
  await all.clock.advance(300);
  turns.push(all.turn(early, "second"));
  await all.clock.advance(100);
  await forgetQueue(all);
  while (!all.served.length) await all.clock.advance(1);
  turns.push(all.turn(all.process(), "later"));
  await all.clock.runUntilSettled(Promise.all(turns));
  expect(all.served).toEqual(["first", "second", "later"]);
  await all.expectNoKeys();
});

test("the order is restored within 5 s if Redis loses the queue and a later caller from the same process joins first", async () => {
  const all = await virtualQueue("shared subscription", { fair: undefined });
  const holder = await all.process().locks.acquire("x", { ttl: "1m" });
  const early = all.process();
  const turns = await startInOrder(all.clock, [() => all.turn(early, "first"), () => all.turn(early, "second")]);
  await forgetQueue(all);
  turns.push(all.turn(early, "later"));
  await all.clock.advance(5000);
  await holder.release();
  await all.clock.runUntilSettled(Promise.all(turns));
  expect(all.served).toEqual(["first", "second", "later"]);
  await all.expectNoKeys();
});

test("a process keeps its queue entries even if its first waiter changes before every heartbeat", async () => {
  const all = await virtualQueue("shared subscription", { fair: undefined });
  const holder = await all.process().locks.acquire("x", { ttl: "1m" });
  const processes = [all.process(), all.process()];
  const callers = Array.from({ length: 55 }, (_, at) => `${at}`);
  const turns: Promise<void>[] = [];
  for (const [at, who] of callers.entries()) {
    turns.push(all.turn(processes[at % 2] as Process, who, 110));
    await all.clock.advance(90);
  }
  await all.clock.advance(50);
  await holder.release();
  await all.clock.runUntilSettled(Promise.all(turns));
  expect(all.served).toEqual(callers);
  await all.expectNoKeys();
});

/** Without these rules the heartbeat would still serve every waiter, so the tests measure time and requests. */

async function held(options: AcquireOptions = {}, way?: Mode) {
  const all = await virtualQueue("shared subscription", { fair: undefined });
  const process = all.process({}, way);
  return { all, process, holder: await process.locks.acquire("x", { ttl: "1m", ...options }) };
}

async function timeUntil({ clock }: VirtualQueue, wait: Promise<unknown> | undefined): Promise<number> {
  const began = clock.monotonic();
  await clock.runUntilSettled(wait!);
  return clock.monotonic() - began;
}

test("the response to a release grants the lock to a waiter in the same process, without another request", async () => {
  const { all, process, holder } = await held();
  const [wait] = await startInOrder(all.clock, [() => process.locks.acquire("x")]);
  const listen = vi.spyOn(process.network.wakeups as Wakeups, "listen");
  process.network.calls.length = 0;
  await holder.release();
  expect(await timeUntil(all, wait)).toBe(0);
  expect(process.network.calls.map(({ command }) => command)).toEqual(["queue-release"]);
  expect(listen).not.toHaveBeenCalled();
});

test("a caller that releases and immediately reacquires does not overtake a slower waiter", async () => {
  const { all, process, holder } = await held();
  const slow = all.process();
  const turns = await startInOrder(all.clock, [() => all.turn(slow, "waiter")]);
  slow.network.treat = () => ({ requestDelay: 50 });
  await holder.release();
  await all.clock.runUntilSettled(Promise.all([...turns, all.turn(process, "again")]));
  expect(all.served).toEqual(["waiter", "again"]);
});

test("the first waiter acquires the lock when minHold ends", async () => {
  const { all, holder } = await held({ minHold: "200ms" });
  const [wait] = await startInOrder(all.clock, [() => all.process().locks.acquire("x")]);
  await holder.release();
  expect(await timeUntil(all, wait)).toBeLessThan(210);
});

test("if the first waiter gives up, the next one acquires the lock when it expires", async () => {
  const { all } = await held({ ttl: "400ms" });
  const [, next] = await startInOrder(all.clock, [
    () => all.process().locks.acquire("x", { wait: 100 }),
    () => all.process().locks.acquire("x"),
  ]);
  expect(await timeUntil(all, next)).toBeLessThan(410);
});

test("the first waiter polls if the holder will not publish a notification", async () => {
  const { all, holder } = await held({}, "polling");
  const [wait] = await startInOrder(all.clock, [() => all.process().locks.acquire("x")]);
  await holder.release();
  expect(await timeUntil(all, wait)).toBeLessThan(50);
});

test("a waiter that finds the lock free leaves it to the first waiter", async () => {
  const { all } = await held({ ttl: "900ms" });
  const slow = all.process();
  const turns = await startInOrder(all.clock, [() => all.turn(slow, "first"), () => all.turn(all.process(), "second")]);
  slow.network.treat = () => ({ requestDelay: 500 });
  await all.clock.runUntilSettled(Promise.all(turns));
  expect(all.served).toEqual(["first", "second"]);
});
