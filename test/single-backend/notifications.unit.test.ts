import { describe, expect, test, vi } from "vitest";
import { createLocks, type Lease, type Transport, type Wakeups } from "../../src/index.ts";
import { idOf } from "../../src/protocol/token.ts";
import { faulty } from "../../src/testing.ts";
import { failsWith } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import {
  keyOutlivesLease,
  type Process,
  startInOrder,
  type VirtualQueue,
  virtualQueue,
} from "../support/virtual/queue.ts";
import { createUnconfirmedHandover } from "../support/virtual/unconfirmed-handover.ts";
import { BLACK_HOLE, LOST_REPLY } from "../support/virtual/wire.ts";

const LISTENING = ["listening", "shared subscription"] as const;

interface Pair {
  all: VirtualQueue;
  holder: Lease;
  waiter: Process;
  wait: Promise<Lease>;
}

/** Sets up a holder and a waiter that will be notified 600 ms after its last poll. */
async function pair(way: (typeof LISTENING)[number], options: object = {}): Promise<Pair> {
  const all = await virtualQueue(way, { renew: true, ...options });
  const holder = await all.process().locks.acquire("x", { ttl: "1m", renew: false });
  const waiter = all.process();
  const [wait] = await startInOrder(all.clock, [() => waiter.locks.acquire("x")]);
  await all.clock.advance(5600);
  return { all, holder, waiter, wait: wait as Promise<Lease> };
}

describe.each(LISTENING)("%s", (way) => {
  test.each([true, false])(
    "a notified waiter sends one request and is granted the full TTL (renew: %s)",
    async (renew) => {
      const { all, holder, waiter, wait } = await pair(way, { renew });
      const asked = waiter.network.calls.length;
      await holder.release();
      const lease = await wait;
      expect(waiter.network.calls.length - asked).toBe(1);
      expect(all.lock()?.value).toBe(lease.token);
      expect(lease.remaining()).toBeGreaterThan(29_000);
      expect(keyOutlivesLease(all, lease)).toBe(true);
      expect((await all.process().locks.query("x")).holders[0]?.fence).toBe(lease.fence);
    },
  );

  test.each([
    ["the request", BLACK_HOLE],
    ["the response", LOST_REPLY],
  ])("if %s after a notification is lost, the waiter retries and keeps its turn", async (_, lost) => {
    const { all, holder, waiter, wait } = await pair(way, { commandTimeout: "1s" });
    const next = all.turn(all.process(), "next");
    await all.clock.advance(1);
    let count = 0;
    waiter.network.treat = ({ command }) => (command === "queue-acquire" && !count++ ? lost : undefined);
    await holder.release();
    const lease = await all.clock.runUntilSettled(wait);
    expect(all.served).toEqual([]);
    expect(keyOutlivesLease(all, lease)).toBe(true);
    await lease.release();
    await all.clock.runUntilSettled(next);
    await all.expectNoKeys();
  });

  test("duplicate, misdirected, stale and malformed notifications never grant the lock", async () => {
    const { all, holder, waiter, wait } = await pair(way);
    const [token = ""] = all.queued();
    const sent = waiter.network.sent("queue-acquire");
    let granted = false;
    void wait.then(() => {
      granted = true;
    });
    const others = ["", " ", "1", "{}", "null", ` ${token} 5`, `t${"a".repeat(22)} 9007199254740991`];
    for (const message of [...others, token, idOf(token)]) {
      waiter.publish(message);
      await all.clock.advance(1);
    }
    expect(all.queued()).toEqual([token]);
    await all.clock.advance(300);
    expect(granted).toBe(false);
    expect(holder.held).toBe(true);
    // The stale notifications only made the waiter send a request.
    expect(waiter.network.sent("queue-acquire") - sent).toBeLessThanOrEqual(3);

    waiter.receive = (message, deliver) => {
      deliver(message);
      deliver(message);
    };
    await holder.release();
    const lease = await wait;
    expect(lease.token).toBe(token);
    waiter.publish(idOf(token));
    expect(await lease.release()).toBe(true);
    await all.expectNoKeys();
    expect(all.clock.pending.count).toBe(0);
  });

  test("a waiter retries once subscribed, so it does not miss a release that happened before then", async () => {
    const all = await virtualQueue(way, { renew: true });
    const holder = await all.process().locks.acquire("x", { ttl: "1m" });
    const waiter = all.process();
    const { wakeups } = waiter.network;
    let confirm = () => {};
    waiter.network.wakeups = {
      async listen(channel, onMessage) {
        await new Promise<void>((resolve) => {
          confirm = resolve;
        });
        return wakeups?.listen(channel, onMessage) ?? (() => {});
      },
    };
    const wait = waiter.locks.acquire("x");
    await all.clock.advance(250);
    await holder.release();
    const began = all.clock.monotonic();
    confirm();
    await all.clock.runUntilSettled(wait);
    // A poll would also find the lock, but only after the clock has advanced.
    expect(all.clock.monotonic()).toBe(began);
    expect(waiter.messages).toEqual([]);
  });
});

describe("several waiters in one process", () => {
  test("if a notification is lost, the response to the next request wakes the waiter that was handed the lock", async () => {
    const { all, holder, waiter, wait } = await pair("shared subscription");
    waiter.receive = () => {};
    const other = all.turn(all.process(), "of another process");
    await all.clock.advance(1);
    await holder.release();
    const began = all.clock.monotonic();
    const next = all.turn(waiter, "next");
    const lease = await all.clock.runUntilSettled(wait);
    expect(all.clock.monotonic() - began).toBeLessThanOrEqual(10);
    await lease.release();
    await all.clock.runUntilSettled(Promise.all([other, next]));
    await all.expectNoKeys();
  });

  test("stay subscribed for 30 s after the last wait, or until close()", async () => {
    const all = await virtualQueue("shared subscription", { renew: true });
    let refused = 1;
    const listening = new Set<string>();
    function ear(): Process {
      const one = all.process();
      const { wakeups } = one.network;
      one.network.wakeups = {
        async listen(channel, onMessage) {
          if (refused-- > 0) throw new Error("too many connections");
          const end = await wakeups?.listen(channel, onMessage);
          const session = `${channel} ${refused}`;
          listening.add(session);
          return () => {
            listening.delete(session);
            end?.();
          };
        },
      };
      return one;
    }
    async function both(one: Process, hold = 9): Promise<void> {
      const turns = await startInOrder(all.clock, [() => all.turn(one, "a", hold), () => all.turn(one, "b", 9)]);
      await all.clock.runUntilSettled(Promise.all(turns));
    }

    const one = ear();
    await both(one);
    expect(listening.size).toBe(0);
    // A process that failed to subscribe tries again.
    await both(one);
    await all.clock.advance(200);
    const [session] = listening;
    expect(session).toBeDefined();
    const long = both(one, 40_000);
    await all.clock.advance(39_000);
    expect([...listening]).toEqual([session]);
    await long;
    await all.clock.advance(200);
    await all.clock.advance(29_000);
    expect(listening.size).toBe(1);
    await all.clock.advance(1000);
    expect(listening.size).toBe(0);

    await both(one);
    expect(listening.size).toBe(1);
    await one.locks.close();
    expect(listening.size).toBe(0);

    const other = ear();
    const turns = await startInOrder(
      all.clock,
      ["c", "d"].map((who) => () => all.turn(other, who, 9)),
    );
    expect(listening.size).toBe(1);
    const began = all.clock.monotonic();
    await all.clock.runUntilSettled(Promise.allSettled([...turns, other.locks.close({ grace: "1s" })]));
    expect(all.clock.monotonic() - began).toBeLessThan(50);
    expect(listening.size).toBe(0);
  });
});

describe("a lock that was handed to a waiter but is not yet confirmed", () => {
  test.each([true, false])("cannot be acquired by others, and a timeout names its owner (fair: %s)", async (fair) => {
    const { all } = await createUnconfirmedHandover();
    const { locks } = all.process({ fair });
    expect(await locks.tryAcquire("x")).toBe(null);
    const wait = locks.acquire("x", { wait: "100ms" });
    await expect(all.clock.runUntilSettled(wait)).rejects.toMatchObject({ code: "TIMEOUT", holder: "second" });
  });

  test("goes to the next waiter when it is force-released", async () => {
    const { all, lease, next, token } = await createUnconfirmedHandover();
    expect(await all.process({ fair: false }).locks.forceRelease("x")).toBe(true);
    expect((await all.clock.runUntilSettled(next)).token).toBe(token);
    expect(await lease.verify()).toBe(false);
  });

  test("goes to the next waiter when it is released", async () => {
    const { lease, next, token } = await createUnconfirmedHandover();
    expect(await lease.release()).toBe(true);
    expect((await next).token).toBe(token);
  });
});

test("a subscription that fails after close is not reported", async () => {
  const { clock, store, rival } = virtualLocks();
  const listen = () => new Promise<never>((_, reject) => clock.timer(500, () => reject(new Error("refused"))));
  const types: string[] = [];
  const locks = createLocks({ ...store, wakeups: { listen } }, { clock, onEvent: ({ type }) => void types.push(type) });
  await rival.acquire("x");

  const waiting = failsWith("CLOSED", locks.acquire("x"));
  await clock.advance(100);
  await clock.runUntilSettled(Promise.all([locks.close(), waiting]));
  await clock.advance(1000);

  expect(types).toEqual(["waiting"]);
});

test("a waiter is notified although the idle subscription closed during its first request", async () => {
  const { clock, store, network } = virtualLocks();
  const locks = createLocks({ ...store, eval: network.eval, sharesProcess: true }, { clock });
  const rival = createLocks(store, { clock });
  const lease = await rival.acquire("x", { ttl: "1m" });

  await failsWith("TIMEOUT", clock.runUntilSettled(locks.acquire("x", { wait: "100ms" })));
  await clock.advance(29_950);
  network.treat = () => ({ responseDelay: 100 });
  const work = vi.fn();
  const waiting = locks.request("x", work);
  await clock.advance(600);
  await lease.release();
  await clock.advance(101);
  expect(work).toHaveBeenCalled();
  await clock.runUntilSettled(waiting);
});

test("waiters that do not share a process each have their own subscription", async () => {
  const all = await virtualQueue("listening");
  const holder = await all.process().locks.acquire("x");
  const worker = all.process();
  const listen = vi.spyOn(worker.network.wakeups!, "listen");

  const turns = await startInOrder(all.clock, [() => all.turn(worker, "first"), () => all.turn(worker, "second")]);
  await holder.release();
  await all.clock.runUntilSettled(Promise.all(turns));

  expect(new Set(listen.mock.calls.map(([channel]) => channel)).size).toBe(2);
});

test("close ends a subscription that was reopened just as it had been idle for too long", async () => {
  const all = await virtualQueue("shared subscription");
  const holder = await all.process().locks.acquire("x", { ttl: "1m" });
  const waiter = all.process();
  await failsWith("TIMEOUT", all.clock.runUntilSettled(waiter.locks.acquire("x", { wait: "100ms" })));
  await all.clock.advance(29_950);
  waiter.network.treat = () => ({ responseDelay: 100 });
  const waiting = failsWith("CLOSED", waiter.locks.acquire("x"));
  await all.clock.advance(600);

  await all.clock.runUntilSettled(Promise.all([waiter.locks.close(), waiting]));
  await holder.release();

  expect(all.clock.pending.count).toBe(0);
});

test.each<[string, unknown]>([
  [
    "throws",
    () => {
      throw new Error("The client is closed");
    },
  ],
  ["rejects", () => Promise.reject(new Error("The client is closed"))],
  ["is missing", undefined],
])("a waiter subscribes once and gets the lock if the unsubscribe function %s", async (_, unsubscribe) => {
  const all = await virtualQueue("listening");
  const holder = await all.process().locks.acquire("x");
  const waiter = all.process();
  const listen = vi.spyOn(waiter.network.wakeups!, "listen").mockResolvedValueOnce(unsubscribe as () => void);

  const [wait] = await startInOrder(all.clock, [() => waiter.locks.acquire("x")]);
  await holder.release();
  const lease = await all.clock.runUntilSettled(wait as Promise<Lease>);

  expect(lease.held).toBe(true);
  expect(listen).toHaveBeenCalledOnce();
});

describe("pub/sub through faulty()", () => {
  function stage() {
    const listeners = new Set<(message: string) => void>();
    const wakeups: Wakeups = {
      async listen(_channel, onMessage) {
        listeners.add(onMessage);
        return () => void listeners.delete(onMessage);
      },
    };
    const transport: Transport = { set: async () => "OK", eval: async () => null, wakeups };
    const network = faulty(transport);
    const received: string[] = [];
    return {
      network,
      received,
      listeners,
      listen: () => (network.wakeups as Wakeups).listen("a", (message) => void received.push(message)),
      publish(message: string) {
        for (const onMessage of listeners) onMessage(message);
      },
    };
  }

  test("messages are forwarded, and wakeups is undefined if the wrapped adapter has none", async () => {
    const { listen, publish, received } = stage();
    const stop = await listen();
    publish("1");
    stop();
    publish("2");
    expect(received).toEqual(["1"]);
    expect(faulty({ set: async () => "OK", eval: async () => null }).wakeups).toBeUndefined();
  });

  test("lose drops a message, and delay holds it until clear() unless the listener has stopped", async () => {
    const { network, listen, publish, received } = stage();
    const stop = await listen();
    network.next("lose", { on: "message" });
    network.next("delay");
    for (const message of ["lost", "late", "in time"]) publish(message);
    expect(received).toEqual(["in time"]);
    network.clear();
    expect(received).toEqual(["in time", "late"]);

    network.next("delay", { times: Infinity });
    publish("too late");
    stop();
    network.clear();
    expect(received).toEqual(["in time", "late"]);
  });

  test("a listen that fails, hangs or loses its response leaves no listener, and its faults are separate from those of commands", async () => {
    const { network, listen, listeners } = stage();
    network.next("fail");
    (await listen())();
    await expect(network.eval("", [], [])).rejects.toThrow("connection refused");

    network.next("fail", { on: "listen" });
    expect(await network.eval("", [], [])).toBeNull();
    await expect(listen()).rejects.toThrow("connection refused");
    network.next("loseReply", { on: "listen" });
    await expect(listen()).rejects.toThrow("connection lost before the reply");
    network.next("hang", { on: "listen" });
    void listen();
    expect(listeners.size).toBe(0);
  });

  test.each([
    ["fail", { on: "message" }],
    ["lose", { on: "acquire" }],
    ["delay", { on: "listen" }],
  ] as const)("%s with %j is rejected", (fault, options) => {
    expect(() => stage().network.next(fault, options)).toThrow("lose and delay apply only to messages");
  });
});
