import { expect, test, vi } from "vitest";
import type { LockEvent, Wakeups } from "../../src/index.ts";
import { rejection } from "../support/outcome.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";
import { type Process, startInOrder, virtualQueue } from "../support/virtual/queue.ts";

const NOPERM = new Error("NOPERM User app has no permissions to access one of the keys used as arguments");

/** Lets a test break a process's subscriptions, as the server or the network would. */
function subscriptionsOf({ network }: Process) {
  const { listen } = network.wakeups as Wakeups;
  const open = new Set<{ end(): void; deaf: boolean }>();
  const its = {
    refused: false,
    /** The server closes the subscriptions and stops counting them. */
    cut() {
      for (const each of open) each.end();
    },
    /** The network drops the subscriptions. The server does not notice, and still counts them. */
    drop() {
      for (const each of open) each.deaf = true;
    },
  };
  network.wakeups = {
    async listen(channel, onMessage) {
      if (its.refused) throw new Error("no subscription: the server has no connection left");
      const one = { end: () => {}, deaf: false };
      one.end = await listen(channel, (message) => one.deaf || onMessage(message));
      open.add(one);
      return () => one.end();
    },
  };
  return its;
}

type Fault = (its: ReturnType<typeof subscriptionsOf>, process: Process) => void;

test.each<[string, "at first" | "later", Fault]>([
  ["its subscriptions fail for 20 s", "at first", (its) => Object.assign(its, { refused: true })],
  ["the server closes its subscription", "later", (its) => its.cut()],
  [
    "its subscription is closed and new ones fail for 20 s",
    "later",
    (its) => Object.assign(its, { refused: true }).cut(),
  ],
  ["the network drops its subscription silently", "later", (its) => its.drop()],
  [
    "Redis denies it access to the queue for 20 s",
    "later",
    (_, { network }) => {
      network.treat = ({ command }) => (/^queue-/.test(command) ? { refuses: NOPERM } : undefined);
    },
  ],
])("a process keeps acquiring the lock, and is soon notified again, when %s", async (_, when, fault) => {
  const all = await virtualQueue("shared subscription", { fair: undefined });
  const processes = [all.process(), all.process(), all.process()] as const;
  const [deaf] = processes;
  const its = subscriptionsOf(deaf);
  /** Counts each process's acquisitions over `seconds`. The lock allows 20 per second in total. */
  async function turns(seconds: number): Promise<number[]> {
    all.served.length = 0;
    await all.clock.advance(seconds * 1000);
    return processes.map((_, index) => all.served.filter((who) => who === `${index}`).length);
  }

  if (when === "at first") fault(its, deaf);
  let over = false;
  const loops = [0, 1, 2, 0, 1, 2].map(async (index) => {
    while (!over) await all.turn(processes[index] as Process, `${index}`, 50);
  });
  await turns(1);
  if (when === "later") fault(its, deaf);
  expect((await turns(20))[0]).toBeGreaterThan(100);

  its.refused = false;
  deaf.network.treat = () => undefined;
  await turns(20);
  deaf.messages.length = 0;
  expect(Math.min(...(await turns(5)))).toBeGreaterThan(20);
  expect(deaf.messages.length).toBeGreaterThan(0);
  over = true;
  await all.clock.runUntilSettled(Promise.all(loops));
  await all.expectNoKeys();
});

test("a waiter that misses its notification loses at most a second, and its process resubscribes", async () => {
  const all = await virtualQueue("shared subscription", { fair: undefined });
  const waiter = all.process();
  const its = subscriptionsOf(waiter);
  const delays: number[] = [];
  for (const happens of [its.cut, () => {}]) {
    const holder = await all.process().locks.acquire("x", { ttl: "1m" });
    const turn = all.turn(waiter, "waiter", 0);
    await all.clock.advance(100);
    happens();
    await holder.release();
    const began = all.clock.monotonic();
    await all.clock.runUntilSettled(turn);
    delays.push(all.clock.monotonic() - began);
  }
  expect(delays).toEqual([900, 0]);
  await all.expectNoKeys();
});

test("a process whose subscription Redis does not count still hands the lock to its own earlier waiter first", async () => {
  const all = await virtualQueue("shared subscription", { fair: undefined });
  const holder = await all.process().locks.acquire("x", { ttl: "1m" });
  const uncounted = all.process();
  let say = (_: string) => {};
  uncounted.network.wakeups = {
    async listen(_, onMessage) {
      say = onMessage;
      return () => {};
    },
  };
  const turns = await startInOrder(all.clock, [
    () => all.turn(uncounted, "first", 200),
    () => all.turn(uncounted, "second"),
  ]);
  await holder.release();
  say(`${all.queued()[0]?.slice(0, 23)} 1`);
  await all.clock.advance(100);
  turns.push(all.turn(all.process(), "another's"));
  await all.clock.runUntilSettled(Promise.all(turns));
  expect(all.served).toEqual(["first", "second", "another's"]);
  await all.expectNoKeys();
});

test("being denied access to the queue once delays a caller by at most a few seconds", async () => {
  const all = await virtualQueue("shared subscription", { fair: undefined });
  const others = [all.process(), all.process()];
  const refused = all.process();
  let over = false;
  const loops = [...others, ...others].map(async (other) => {
    while (!over) await all.turn(other, "other", 5);
  });
  await all.clock.advance(100);
  refused.network.treat = ({ command }) => {
    refused.network.treat = () => undefined;
    return command === "queue-acquire" ? { refuses: NOPERM } : undefined;
  };
  loops.push(all.turn(refused, "refused"));
  await all.clock.advance(5000);
  expect(all.served).toContain("refused");
  over = true;
  await all.clock.runUntilSettled(Promise.all(loops));
  await all.expectNoKeys();
});

test("a failure to subscribe is reported to onEvent once, during acquire, with relevant advice", async () => {
  const all = await virtualQueue("shared subscription", { fair: undefined });
  const holder = await all.process().locks.acquire("x", { ttl: "1m" });
  const failed: LockEvent[] = [];
  const deaf = all.process({ onEvent: (event) => event.type === "failed" && failed.push(event) });
  const cause = new Error("NOPERM this user has no permissions to access one of the channels used as arguments");
  deaf.network.server = "The server of this test";
  deaf.network.wakeups = { listen: () => Promise.reject(cause) };
  const turns = [all.turn(deaf, "a"), all.turn(deaf, "b")];
  await all.clock.advance(30_000);
  await holder.release();
  await all.clock.runUntilSettled(Promise.all(turns));
  expect(failed).toMatchObject([{ during: "acquire", name: "x" }]);
  const message = failed[0]?.error?.message;
  expect(message?.match(/NOPERM/g)).toHaveLength(1);
  expect(message).not.toMatch(/URL/);
  expect(message).toMatch(/^Could not subscribe .* on the server of this test/);
});

test("a reader with a delayed response and a lost notification delays a writer by 3 s and acquires within 5 s", async () => {
  const all = await virtualQueue("shared subscription");
  const [holder, deaf] = [all.process(), all.process()];
  deaf.receive = () => {};
  // The writer gets its reply before the reader, so the writer sends the heartbeats.
  deaf.network.treat = ({ command, nth }) =>
    command === "shared-acquire" && nth === 1 ? { responseDelay: 10 } : undefined;
  await startInOrder(all.clock, [
    () => all.turn(holder, "holder", 100),
    () => all.turn(holder, "first reader", 20, { mode: "shared" }),
    () => all.turn(deaf, "reader", 20, { mode: "shared" }),
    () => all.turn(deaf, "writer"),
  ]);
  await all.clock.advance(3100);
  expect(all.served).toContain("writer");
  await all.clock.advance(2000);
  expect(all.served).toContain("reader");
  await all.expectNoKeys();
});

test("waiters that take turns on a lock that expires report no failure", async () => {
  const all = await virtualQueue("shared subscription", { fair: undefined });
  const messages: string[] = [];
  const { locks } = all.process({
    onEvent: ({ type, error }) => void (type === "failed" && messages.push(error.message)),
  });

  for (let burst = 0; burst < 8; burst++) {
    await all.clock.runUntilSettled(Promise.all([1, 2, 3].map(() => locks.acquire("x", { ttl: "300ms" }))));
    await all.clock.advance(400);
  }

  expect(messages).toEqual([]);
});

test("a waiter with its own subscription does not replace it after a missed notification", async () => {
  const all = await virtualQueue("listening");
  const deaf = all.process();
  deaf.receive = () => {};
  const listen = vi.spyOn(deaf.network.wakeups!, "listen");

  const turns = await startInOrder(all.clock, [
    () => all.turn(all.process(), "holder", 500),
    () => all.turn(deaf, "deaf"),
  ]);
  await all.clock.runUntilSettled(Promise.all(turns));

  expect(listen).toHaveBeenCalledOnce();
});

test("a subscription that fails once after its idle period is retried with the next request", async () => {
  const all = await virtualQueue("shared subscription");
  await all.process().locks.acquire("x", { ttl: "1m" });
  const { locks, network } = all.process();
  await rejection(all.clock.runUntilSettled(locks.acquire("x", { wait: "100ms" })));
  await all.clock.advance(29_950);
  network.treat = () => ({ responseDelay: 100 });
  const listen = vi.spyOn(network.wakeups!, "listen").mockRejectedValueOnce(new Error("connection refused"));

  await rejection(all.clock.runUntilSettled(locks.acquire("x", { wait: "3s" })));

  expect(listen).toHaveBeenCalledTimes(2);
});

test("a silent subscription is replaced once, although several waiters miss their notifications", async () => {
  const all = await virtualQueue("shared subscription");
  const holder = await all.process().locks.acquire(["a", "b"]);
  const deaf = all.process();
  deaf.receive = () => {};
  const listen = vi.spyOn(deaf.network.wakeups!, "listen");
  const waiting = Promise.all([deaf.locks.acquire("a"), deaf.locks.acquire("b")]);
  await all.clock.advance(100);

  listen.mockImplementation(() => sleep(all.clock, 500).then(() => () => {}));
  await holder.release();
  await all.clock.runUntilSettled(waiting);

  expect(listen).toHaveBeenCalledTimes(2);
});

test("readers that were admitted while their process was subscribing do not wait for a heartbeat", async () => {
  const all = await virtualQueue("shared subscription", { fair: undefined });
  const readers = all.process({ mode: "shared" });
  const { listen } = readers.network.wakeups as Wakeups;
  readers.network.wakeups = { listen: (...args) => sleep(all.clock, 50).then(() => listen(...args)) };
  readers.network.treat = () => ({ requestDelay: 4 });

  void all.turn(all.process(), "writer", 10);
  await all.clock.advance(1);
  for (let count = 0; count < 20; count++) void all.turn(readers, "reader");
  await all.clock.advance(200);
  expect(all.served).toHaveLength(21);
});

test("shared waiters that abort one after another only send their cleanups", async () => {
  const all = await virtualQueue("shared subscription", { fair: undefined, limit: 2 });
  const { locks, network } = all.process();
  await Promise.all([locks.acquire("x"), locks.acquire("x")]);
  network.treat = () => ({ requestDelay: 2 });

  for (let count = 0; count < 20; count++) {
    const controller = new AbortController();
    all.clock.timer(500, () => controller.abort());
    void rejection(locks.acquire("x", { signal: controller.signal }));
  }
  await all.clock.advance(499);
  const before = network.calls.length;
  await all.clock.advance(100);
  expect(network.calls).toHaveLength(before + 20);
});
