// How a call waits for several names. See "The three stages" in docs/internals/protocol.md.
import { describe, expect, test } from "vitest";
import { AdapterError } from "../../src/backend/adapter-error.ts";
import type { LockEvent } from "../../src/index.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";
import { heldNames, lockKeys, virtualLocks, virtualLocksWithoutGetMany } from "../support/virtual/locks.ts";
import { MODES, virtualQueue } from "../support/virtual/queue.ts";
import { BLACK_HOLE, LOST_REPLY, type Wire } from "../support/virtual/wire.ts";
import { numbered, summarize } from "./fixtures.ts";

const NAMES = [..."abcdefghijklmnopqrstuvwxyz"];

const problems = (events: LockEvent[]) => summarize(events.filter(({ type, error }) => error || type === "waiting"));

const timesOfScripts = ({ calls }: Wire) =>
  calls.filter(({ command }) => command === "list-acquire").map(({ at }) => at);

test.each([
  [2, {}, 2],
  [20, { fair: true }, 2],
  [20, { wait: 0 }, 2],
  [20, { maxAttempts: 1 }, 2],
  [500, {}, 2],
  [501, {}, 5],
  [20, { steal: true }, 41],
])("acquiring %i free names with %o takes %i round trips", async (length, options, roundTrips) => {
  const { locks, clock, network } = virtualLocks();
  network.treat = () => ({ responseDelay: 10 });
  const began = clock.monotonic();

  await clock.runUntilSettled(locks.acquire(numbered(length), options));

  expect(clock.monotonic() - began).toBe(10 * roundTrips);
});

test.for(MODES)("%s: a call holds no name while it waits for a busy one", async (mode) => {
  const { clock, store, process, expectNoKeys } = await virtualQueue(mode, { fair: undefined });
  const events: LockEvent[] = [];
  const { locks } = process({ onEvent: (event) => void events.push(event) });
  const other = await process().locks.acquire("m");

  const call = locks.acquire(NAMES);
  for (let ms = 0; ms < 3000; ms += 50) {
    await clock.advance(50);
    expect(heldNames(store)).toBe("m");
  }
  await other.release();
  const lease = await clock.runUntilSettled(call);

  expect(problems(events)).toEqual(["waiting m"]);
  expect(events.filter(({ type }) => type === "acquired")).toHaveLength(NAMES.length);
  expect(lease.fence).toBeGreaterThan(other.fence);
  await lease.release();
  await expectNoKeys();
});

test.each([{ wait: 0 }, { wait: "10s" }, { maxAttempts: 3 }])(
  "with %o, a timeout names the busy lock",
  async (options) => {
    const { clock, locks, rival } = virtualLocks();
    await rival.acquire("m", { owner: "worker-7" });

    const error = await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire(NAMES, options)));

    expect(error).toMatchObject({ lockName: "m", message: expect.stringContaining("worker-7") });
  },
);

describe("the first stage", () => {
  test.each([
    [2000, 500],
    [20_000, 1000],
  ])("of a wait of %i ms polls for %i ms", async (wait, pollsFor) => {
    const { clock, locks, rival, network } = virtualLocks({ wait, retry: () => 100 });
    await rival.acquire("b");
    const began = clock.monotonic();

    await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire(["a", "b"])));

    expect(timesOfScripts(network).at(-1)).toBe(began + pollsFor);
  });

  test("needs no JOIN if a poll succeeds", async () => {
    const { clock, locks, rival, network } = virtualLocks();
    await rival.acquire("b", { ttl: "300ms" });

    await clock.runUntilSettled(locks.acquire(["a", "b"]));

    expect([network.sent("acquire"), network.sent("join")]).toEqual([0, 0]);
  });

  test.each([
    ["polling", {}, 11],
    ["shared subscription", {}, 41],
    ["shared subscription", { maxAttempts: 100 }, 1],
    ["listening", {}, 1],
    ["polling", { fair: true }, 1],
  ] as const)("%s with %o sends %i scripts", async (mode, options, scripts) => {
    const { clock, process } = await virtualQueue(mode, { fair: undefined, wait: "10s", retry: () => 100 });
    await process().locks.acquire("b");
    const { locks, network } = process(options);

    await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire(["a", "b"])));

    expect(network.sent("list-acquire")).toBe(scripts);
  });

  test("ends as soon as the busy name has waiters", async () => {
    const { clock, process, turn } = await virtualQueue();
    const holder = await process().locks.acquire("x");
    const waiter = turn(process(), "waiter");
    await clock.advance(1);
    const { locks, network } = process({ fair: undefined });

    const call = locks.request(["a", "x"], () => {});
    await clock.advance(900);

    expect(network.sent("list-acquire")).toBe(1);
    await holder.release();
    await clock.runUntilSettled(Promise.all([waiter, call]));
  });

  test("does not keep the names of an earlier script of a long list", async () => {
    const { clock, locks, rival, store } = virtualLocks();
    const names = numbered(600);
    await rival.acquire(names[550] as string);

    const call = failsWith("TIMEOUT", locks.acquire(names));
    await clock.advance(1);

    expect(lockKeys(store)).toHaveLength(1);
    await clock.runUntilSettled(call);
  });
});

describe("once the busy name is free, but an earlier one is not", () => {
  async function reachThirdStage() {
    const all = virtualLocks({ wait: "1m" });
    const { clock, locks, rival } = all;
    const later = await rival.acquire("e");
    const call = locks.acquire([..."abcdefg"]);
    await clock.advance(2000);

    const earlier = await rival.acquire("c");
    await later.release();
    await clock.advance(2000);
    return { ...all, call, earlier };
  }

  test("the call releases that name, and holds only those before the one that it waits for", async () => {
    const { clock, store, call, earlier } = await reachThirdStage();

    expect(heldNames(store)).toBe("abc");

    await earlier.release();
    await clock.runUntilSettled(call);
  });

  test("the call takes the rest with one script, and joins all names", async () => {
    const { clock, network, rival, call, earlier } = await reachThirdStage();
    const scripts = network.sent("list-acquire");

    await earlier.release();
    const lease = await clock.runUntilSettled(call);

    expect([network.sent("list-acquire") - scripts, network.sent("join")]).toEqual([1, 7]);
    expect(await rival.query("a")).toMatchObject({ holders: [{ fence: lease.fence }] });
  });
});

test("callers of single names cannot starve a call", async () => {
  const { clock, locks, rival } = virtualLocks({ wait: "1m", retry: () => 10 });
  let isDone = false;
  // Their holds overlap, so the two names are never free together.
  const loops = ["a", "b"].map(async (name, index) => {
    await sleep(clock, 100 * index);
    while (!isDone) {
      await rival.request(name, { wait: "1m" }, () => sleep(clock, 170));
      await sleep(clock, 30);
    }
  });
  await clock.advance(150);

  expect(await clock.runUntilSettled(locks.request(["a", "b"], () => "ran"))).toBe("ran");

  isDone = true;
  await clock.runUntilSettled(Promise.all(loops));
});

describe.each([
  ["a fair call", () => virtualLocks({ fair: true })],
  ["a call on an adapter without getMany", virtualLocksWithoutGetMany],
])("%s", (_, createFixture) => {
  test("only holds earlier names while it waits, and reports each name once and in order", async () => {
    const { locks, rival, clock, store, events } = createFixture();
    const other = await rival.acquire(["f", "h"]);

    const call = locks.acquire(NAMES);
    await clock.advance(1000);
    expect(heldNames(store)).toBe("abcdefh");

    await other.release();
    await clock.runUntilSettled(call);
    expect(problems(events)).toEqual(["waiting f"]);
    expect(events.flatMap(({ type, name }) => (type === "acquired" ? name : []))).toEqual(NAMES);
  });
});

test("a fair call does not overtake a waiter", async () => {
  const { clock, process, turn, served } = await virtualQueue();
  await process().locks.acquire("x", { ttl: "200ms" });
  const slow = process();
  slow.network.treat = () => ({ responseDelay: 300 });
  const waiter = turn(slow, "waiter");
  await clock.advance(250);

  const call = process().locks.request(NAMES, () => served.push("list"));
  await clock.runUntilSettled(Promise.all([waiter, call]));
  expect(served).toEqual(["waiter", "list"]);
});

test("one of two overlapping calls that do not wait gets its locks", async () => {
  const { clock, process } = await virtualQueue();
  const calls = ["a", "z"].map((own) => {
    const { locks, network } = process();
    network.treat = () => ({ requestDelay: 5, responseDelay: 5 });
    return locks.request([own, "x", "y"], { skipIfHeld: true }, () => "done");
  });

  expect(await clock.runUntilSettled(Promise.all(calls))).toEqual(["done", undefined]);
});

test.for(["abort", "close"])("%s at any time ends a call immediately, without a lock or a loss", async (how) => {
  for (let ms = 0; ms < 70; ms += 2) {
    // A fair call goes through a script, a run of free names and a wait within this time.
    const { locks, rival, clock, store, network, events } = virtualLocks({ fair: true });
    network.treat = ({ nth }) => ({ requestDelay: 1 + ((nth * 5) % 7), responseDelay: 3 });
    await rival.acquire("k");
    const controller = new AbortController();

    const call = rejection(locks.acquire(NAMES, { signal: controller.signal }));
    await clock.advance(ms);
    const closed = how === "close" ? locks.close() : controller.abort();
    expect(await call).toMatchObject({ name: closed ? "LockClosedError" : "AbortError" });

    await (closed ? clock.runUntilSettled(closed) : clock.advance(20));
    expect(heldNames(store)).toBe("k");
    expect(events.filter(({ error }) => error)).toEqual([]);
  }
});

test.for([3, 26])("close between two steps of a call for %i names waits for their release", async (length) => {
  const names = NAMES.slice(0, length);

  for (const last of names) {
    const events: LockEvent[] = [];
    let heldAfterClose: Promise<string> | undefined;
    const onEvent = (event: LockEvent): void => {
      events.push(event);
      if (event.name === last) heldAfterClose ??= locks.close().then(() => heldNames(store));
    };
    const { locks, clock, store, network } = virtualLocksWithoutGetMany({ onEvent });
    network.treat = () => ({ requestDelay: 10 });

    await clock.runUntilSettled(failsWith("CLOSED", locks.acquire(names)));
    await clock.runUntilSettled(locks.close());
    expect(await heldAfterClose).toBe("");
    expect(problems(events)).toEqual([]);
  }
});

test.for(MODES)("%s: random overlapping calls all get their turn, although responses are lost", async (mode) => {
  const { clock, store, process, expectNoKeys } = await virtualQueue(mode, { commandTimeout: 200 });
  const inUse = new Set<string>();

  const callers = [{}, {}, { fair: false }, { maxAttempts: 1e6 }].map(async (options) => {
    const { locks, network } = process(options);
    network.treat = () =>
      clock.random() < 0.01 ? LOST_REPLY : { requestDelay: 10 * clock.random(), responseDelay: 10 * clock.random() };

    for (const share of [0.05, 0.15, 0.05]) {
      const names = numbered(600).filter(() => clock.random() < share);
      await locks.request(names, async () => {
        expect(names.filter((name) => inUse.has(name))).toEqual([]);
        for (const name of names) inUse.add(name);
        await sleep(clock, 10);
        for (const name of names) inUse.delete(name);
      });
    }
  });

  await clock.runUntilSettled(Promise.all(callers));
  expect(lockKeys(store)).toEqual([]);
  await expectNoKeys();
  expect(clock.pending.count).toBe(0);
});

// A multi-key call has one start and one deadline, and reports the lock that failed.

test("a timeout and the events count from the start of the call", async () => {
  const { clock, locks, rival, events } = virtualLocks();
  clock.timer(9000, (await rival.acquire("a")).release);
  await rival.acquire("b");
  const error = await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire(["a", "b"])));
  expect(error).toMatchObject({ lockName: "b", waited: 9990 });
  expect(events.find(({ name }) => name === "b")?.ms).toBeGreaterThan(9000);
});

test("free names are acquired even if their round trips add up to more than the wait", async () => {
  const { clock, locks, network } = virtualLocksWithoutGetMany({ wait: "1s" });
  network.treat = () => ({ responseDelay: 300 });
  expect(await clock.runUntilSettled(locks.request([..."abcdef"], () => "ran"))).toBe("ran");
});

describe("once the call has every name", () => {
  const outage = { refuses: new Error("ECONNRESET") };

  test.each([Infinity, 20])("it outlasts an outage within its wait, with maxAttempts: %d", async (maxAttempts) => {
    const { clock, locks, network } = virtualLocksWithoutGetMany({ wait: "45s", maxAttempts });
    const recoversAt = clock.monotonic() + 8000;
    network.treat = ({ command, at }) => (command !== "acquire" && at < recoversAt ? outage : undefined);
    expect(await clock.runUntilSettled(locks.request(["a", "b"], () => "ran"))).toBe("ran");
  });

  test("an exhausted quota ends its wait", async () => {
    const { clock, locks, network } = virtualLocksWithoutGetMany({ wait: "1h" });
    const refuses = new AdapterError("quota", { definitive: true, retryAfter: Infinity });
    network.treat = ({ command }) => (command === "join" ? { refuses } : undefined);
    await clock.runUntilSettled(failsWith("BACKEND", locks.acquire(["a", "b"])));
    expect(network.sent("join")).toBe(2);
  });

  test("its signal still ends it immediately", async () => {
    const { clock, locks, network, store } = virtualLocksWithoutGetMany();
    const controller = new AbortController();
    network.treat = ({ command }) => (command === "join" ? BLACK_HOLE : undefined);
    const call = rejection(locks.acquire(["a", "b"], { signal: controller.signal }));
    await clock.advance(1);
    controller.abort("enough");
    expect(await call).toBe("enough");
    await clock.advance(0);
    expect(lockKeys(store)).toEqual([]);
  });

  test("a single attempt names the lock that it lost in the meantime", async () => {
    const { clock, locks, rival, network } = virtualLocksWithoutGetMany();
    network.treat = ({ command }) => (command === "join" ? { requestDelay: 10 } : undefined);
    clock.timer(5, () => void rival.forceRelease("b"));
    const error = await clock.runUntilSettled(failsWith("LOST", locks.tryAcquire(["a", "b"])));
    expect(error.lockName).toBe("b");
  });
});

test.each([1000, 15_000, 60_000])("after %i ms of work, the error comes from the lock that was lost", async (ms) => {
  const { clock, locks, rival } = virtualLocks();
  const call = locks.request(["a", "b"], async () => {
    await rival.forceRelease("b");
    await sleep(clock, ms);
  });
  expect(await clock.runUntilSettled(rejection(call))).toMatchObject({ lockName: "b", reason: "taken" });
});

test("a signal that is first read after every lock has ended has the original loss", async () => {
  const { clock, locks, rival } = virtualLocks();
  const lease = await locks.acquire(["a", "b"], { renew: true });
  await rival.forceRelease("b");
  await clock.advance(60_000);
  expect(lease.signal.reason).toMatchObject({ lockName: "b", reason: "taken" });
});

test("a lease whose join has used up most of the TTL is renewed in time", async () => {
  const { clock, locks, network } = virtualLocksWithoutGetMany({ ttl: "3s" });
  network.treat = ({ command, nth }) => {
    if (command === "join" && nth === 2) clock.block(2100);
    return undefined;
  };

  const work = locks.request(["a", "b"], () => sleep(clock, 5000).then(() => "done"));

  expect(await clock.runUntilSettled(work)).toBe("done");
});
