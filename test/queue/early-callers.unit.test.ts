import { expect, test } from "vitest";
import { type Process, startInOrder, type VirtualQueue, virtualQueue } from "../support/virtual/queue.ts";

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
