import { describe, expect, test, vi } from "vitest";
import type { LocksOptions } from "../../src/index.ts";
import { type Mode, startInOrder, virtualQueue } from "../support/virtual/queue.ts";

/** Options for callers that do not set `fair`. */
const DEFAULT = { fair: undefined };
const NOPERM = new Error("NOPERM User app has no permissions to access one of the keys used as arguments");

/** Sets up a holder and a waiter that has already waited for `ms` milliseconds. */
async function waited(ms: number, way: Mode, its: Mode = way, options: LocksOptions = {}) {
  const all = await virtualQueue(way, DEFAULT);
  const holder = await all.process().locks.acquire("x", { ttl: "1m" });
  const waiter = all.process(options, its);
  const wait = waiter.locks.acquire("x");
  await all.clock.advance(ms);
  /** Releases the lock and returns how long the waiter takes to acquire it. */
  async function served(): Promise<number> {
    const began = all.clock.monotonic();
    await holder.release();
    const lease = await all.clock.runUntilSettled(wait);
    const took = all.clock.monotonic() - began;
    await lease.release();
    await all.expectNoKeys();
    return took;
  }
  return { all, waiter, served };
}

describe("with pub/sub, a caller that finds the lock held", () => {
  test("acquires it as soon as it is released", async () => {
    const { all, served } = await waited(500, "shared subscription");
    expect(all.queued()).toHaveLength(1);
    expect(await served()).toBe(0);
  });

  test("resumes before a releasing caller in the same process, whose next steps could delay it", async () => {
    const all = await virtualQueue("shared subscription", DEFAULT);
    const { locks } = all.process({ renew: true });
    const first = await locks.acquire("x");
    const order: string[] = [];
    const waits = [locks.request("x", () => order.push("next")), locks.acquire("x").then((lease) => lease.release())];
    await all.clock.advance(500);
    await first.release().then(() => order.push("first"));
    await Promise.all(waits);
    expect(order).toEqual(["next", "first"]);
  });

  test("polls if it sets fair: false", async () => {
    const { all, waiter, served } = await waited(500, "shared subscription", undefined, { fair: false });
    expect(all.queued()).toEqual([]);
    await served();
    expect(waiter.network.sent("queue-acquire")).toBe(0);
  });

  test("retries immediately if it is notified before the response that says it is queued", async () => {
    const all = await virtualQueue("shared subscription", DEFAULT);
    const waiter = all.process({ renew: true });
    const others = all.process();
    // The process stays subscribed for a while after its first wait.
    const first = await others.locks.acquire("x");
    const [earlier] = await startInOrder(all.clock, [() => waiter.locks.acquire("x")]);
    await first.release();
    await (await earlier)?.release();

    const second = await others.locks.acquire("x");
    waiter.network.treat = ({ command }) => (command === "queue-acquire" ? { responseDelay: 200 } : undefined);
    const began = all.clock.monotonic();
    const wait = waiter.locks.acquire("x");
    await all.clock.advance(100);
    await second.release();
    const lease = await all.clock.runUntilSettled(wait);
    // Two responses: one says that it is queued, and one grants the lock.
    expect(all.clock.monotonic() - began).toBe(2 * 200);
    await lease.release();
    await all.expectNoKeys();
  });
});

test("a waiter subscribed on another cluster node keeps its turn, although PUBLISH does not count it", async () => {
  const all = await virtualQueue("shared subscription", DEFAULT);
  const holder = await all.process().locks.acquire("x");
  const far = all.process();
  far.network.nodes = () => [far.network];
  far.network.wakeups = { listen: async () => () => {} };
  const waits = await startInOrder(all.clock, [() => all.turn(far, "far"), () => all.turn(all.process(), "near")]);
  await all.clock.advance(3000);
  await holder.release();
  await all.clock.runUntilSettled(Promise.all(waits));
  expect(all.served).toEqual(["far", "near"]);
});

describe("a polling caller", () => {
  test("joins the queue after a second if the lock can pass between holders without becoming free", async () => {
    const { all, waiter, served } = await waited(950, "shared subscription", "polling");
    expect(waiter.network.sent("queue-acquire")).toBe(0);
    await all.clock.advance(2000);
    expect(all.queued()).toHaveLength(1);
    await served();
  });

  test.for([
    { limit: 1, after: 500 },
    { limit: 2, after: 1000 },
  ])("with a wait of 2 seconds and a limit of $limit joins it after $after ms", async ({ limit, after }) => {
    const options = { limit, wait: 2000, retry: () => 100 };
    const { all, served } = await waited(after - 50, "shared subscription", "polling", options);
    expect(all.queued()).toHaveLength(0);

    await all.clock.advance(200);

    expect(all.queued()).toHaveLength(1);
    await served();
  });

  test.each([5, 50])(
    "in a queue of %i is served in order, within one polling interval plus 25 ms per waiter",
    async (count) => {
      const all = await virtualQueue("polling", { ...DEFAULT, wait: "10s" });
      const holder = await all.process({}, "shared subscription").locks.acquire("x");
      const turns = Array.from({ length: count }, (_, at) => all.turn(all.process(), `${at}`, 1));
      await all.clock.advance(3000);
      const standing = all.queued().map((token) => token.split(" ")[1]);
      const began = all.clock.monotonic();
      await holder.release();
      await all.clock.runUntilSettled(Promise.all(turns));
      expect(all.served).toEqual(standing);
      expect(all.clock.monotonic() - began).toBeLessThan(1000 + 25 * count);
    },
  );

  test("waits as long as retry specifies, and its queue entry lasts until its next request", async () => {
    const { all, waiter, served } = await waited(30_000, "shared subscription", "polling", { retry: () => 6000 });
    await all.clock.advance(20_000);
    const [before, last] = waiter.network.calls.slice(-2);
    expect(last!.at - before!.at).toBe(6000);
    expect(last?.args[4]).toBe("11000");
    expect(await served()).toBeLessThanOrEqual(6000);
  });

  test("with fair: true sends fewer than six requests per acquisition among ten contenders", async () => {
    const all = await virtualQueue("polling");
    const processes = Array.from({ length: 10 }, () => all.process());
    const loops = processes.map(async (process) => {
      process.network.treat = () => ({ requestDelay: 10, responseDelay: 10 });
      for (let turn = 0; turn < 5; turn++) await all.turn(process, "x", 50);
    });
    await all.clock.runUntilSettled(Promise.all(loops));
    expect(processes.flatMap(({ network }) => network.calls).length / 50).toBeLessThan(6);
  });

  test("is not starved by callers that acquire the lock whenever it is free", async () => {
    const all = await virtualQueue("shared subscription", DEFAULT);
    const busy = all.process();
    let over = false;
    const pause = (ms: number) => new Promise<void>((resolve) => all.clock.timer(ms, resolve));
    const others = [1, 2, 3].map(async () => {
      while (!over) {
        const lease = await busy.locks.tryAcquire("x");
        await pause(lease ? 50 : 1);
        await lease?.release();
      }
    });
    const polling = [1, 2, 3].map(() => all.turn(all.process({}, "polling"), "polls", 1, { wait: "10s" }));
    await all.clock.runUntilSettled(Promise.all(polling));
    over = true;
    await all.clock.runUntilSettled(Promise.all(others));
    await all.expectNoKeys();
  });

  test("does not join the queue if all other callers poll", async () => {
    const { waiter, served } = await waited(5000, "polling");
    await served();
    expect(waiter.network.sent("queue-acquire")).toBe(0);
  });
});

test("a process without permission to use the queue polls, and tries the queue only once a second", async () => {
  const all = await virtualQueue("shared subscription", DEFAULT);
  const holder = await all.process().locks.acquire("x", { ttl: "1m" });
  const waiter = all.process();
  waiter.network.treat = ({ command }) => (/^queue-/.test(command) ? { refuses: NOPERM } : undefined);
  const waits = await startInOrder(
    all.clock,
    [1, 2, 3].map(() => () => all.turn(waiter, "x", 20)),
  );
  await all.clock.advance(900);
  expect(waiter.network.sent("queue-acquire") + waiter.network.sent("queue-release")).toBe(1);
  await holder.release();
  await all.clock.runUntilSettled(Promise.all(waits));
  await all.expectNoKeys();
});

test.each([
  [true, ["queue-acquire", "acquire"]],
  [false, ["set", "queue-acquire", "acquire"]],
])("with fence: %s, a caller that is denied access to the queue sends one extra request", async (fence, sent) => {
  const all = await virtualQueue("shared subscription", DEFAULT);
  await all.process().locks.acquire("x", { ttl: "1m" });
  const waiter = all.process();
  waiter.network.treat = ({ command }) => (command === "queue-acquire" ? { refuses: NOPERM } : undefined);
  const wait = waiter.locks.acquire("x", { fence, maxAttempts: 2, wait: "10s" });
  await expect(all.clock.runUntilSettled(wait)).rejects.toMatchObject({ code: "TIMEOUT" });
  expect(waiter.network.calls.map(({ command }) => command).filter((command) => command !== "release")).toEqual(sent);
});

test("query finds the holder without permission for the queue, and does not ask for it again", async () => {
  const all = await virtualQueue("listening", DEFAULT);
  await all.process().locks.acquire("x", { owner: "ann" });
  const { locks, network } = all.process();
  network.treat = ({ nth }) => (nth === 1 ? { refuses: NOPERM } : undefined);
  const send = vi.spyOn(network, "eval");

  expect(await locks.query("x")).toMatchObject({ holders: [{ owner: "ann" }] });
  expect(await locks.query("x")).toMatchObject({ holders: [{ owner: "ann" }] });

  expect(send.mock.calls.map(([, keys]) => keys.some((key) => key.startsWith("queue.")))).toEqual([true, false, false]);
});
