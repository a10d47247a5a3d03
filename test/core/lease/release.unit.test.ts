// `release` frees a lock only for its holder, and says whether it did. See failed-release.test.ts for outages.
import { describe, expect, test } from "vitest";
import { type MemoryEntry, type MemoryTransport, memory } from "../../../adapters/memory.ts";
import { type AcquireOptions, createLocks, type Lease, type Locks, type Transport } from "../../../src/index.ts";
import { RECORD_PREFIX } from "../../../src/protocol/keys.ts";
import { quorum } from "../../../src/quorum.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { virtualClock } from "../../../src/testing.ts";
import { failsWith, rejection } from "../../support/outcome.ts";
import { CALLBACK_CALLS } from "../../support/virtual/callbacks.ts";
import { sleep } from "../../support/virtual/faults-and-timing.ts";
import { treatFirst } from "../../support/virtual/inspect.ts";
import { lockKeys, virtualLocks } from "../../support/virtual/locks.ts";
import { type Call, LOST_REPLY, type Treatment, wire } from "../../support/virtual/wire.ts";

test("release frees the lock for the next caller", async () => {
  const { locks, rival } = virtualLocks();
  const lease = await locks.acquire("x");

  const released = await lease.release();

  expect(released).toBe(true);
  expect(await rival.tryAcquire("x")).toMatchObject({ held: true });
});

test("release ends the lease without aborting its signal", async () => {
  const { locks } = virtualLocks();
  const lease = await locks.acquire("x");

  await lease.release();

  expect(lease.held).toBe(false);
  expect(lease.signal.aborted).toBe(false);
});

test("await using releases the lock at the end of its block", async () => {
  const { locks, store } = virtualLocks();

  {
    await using _lease = await locks.acquire("x");
    expect(lockKeys(store)).toEqual(["lock:x"]);
  }

  expect(lockKeys(store)).toEqual([]);
});

test("a second release repeats the first result without a request", async () => {
  const { locks, network } = virtualLocks();
  const lease = await locks.acquire("x");
  await lease.release();

  const releasedAgain = await lease.release();

  expect(releasedAgain).toBe(true);
  expect(network.sent("release")).toBe(1);
});

test("with fence: false, release leaves only its receipt, which expires", async () => {
  const { clock, locks, store } = virtualLocks();
  const lease = await locks.acquire("x", { fence: false });

  expect(await lease.release()).toBe(true);
  expect(store.entries()).toMatchObject([{ key: expect.stringMatching(/^fence\.7t5:lock:x#/) }]);

  await clock.advance("31s");
  expect(store.entries()).toEqual([]);
});

describe("after the lease has expired", () => {
  async function expireAndTakeOver(): Promise<{ expired: Lease; next: Lease }> {
    const { clock, locks, rival } = virtualLocks({ ttl: "30s" });
    const expired = await locks.acquire("x", { renew: false });
    await clock.advance("31s");
    return { expired, next: await rival.acquire("x") };
  }

  test("release returns false every time", async () => {
    const { expired } = await expireAndTakeOver();

    const results = [await expired.release(), await expired.release()];

    expect(results).toEqual([false, false]);
  });

  test("release does not free the next holder's lock", async () => {
    const { expired, next } = await expireAndTakeOver();

    await expired.release();
    await expired.release();

    expect(await next.verify()).toBe(true);
  });

  test("a release from the abort listener sends no second request", async () => {
    const { clock, locks, network } = virtualLocks({ ttl: "30s" });
    const lease = await locks.acquire("x");
    lease.signal.addEventListener("abort", () => void lease.release());
    // No timer fires, so the release below is the first to notice the expiry.
    clock.block("31s");

    const released = await lease.release();

    expect(released).toBe(false);
    expect(network.sent("release")).toBe(1);
  });
});

describe("a release that is executed twice", () => {
  test.each([
    ["its first response is lost", LOST_REPLY],
    ["the network duplicates it", { twice: true }],
  ])("returns true if %s", async (_, treatment) => {
    const { clock, locks, network, store } = virtualLocks();
    const lease = await locks.acquire("x");
    network.treat = treatFirst(treatment);

    const released = await clock.runUntilSettled(lease.release());

    expect(released).toBe(true);
    expect(lockKeys(store)).toEqual([]);
  });
});

describe("after the lock's key was deleted", () => {
  async function acquireAndDeleteKey(): Promise<Lease> {
    const { locks, rival } = virtualLocks();
    const lease = await locks.acquire("x");
    expect(await rival.restore({ name: lease.name, token: lease.token }).release()).toBe(true);
    return lease;
  }

  test("release returns false if the lease has noticed", async () => {
    const lease = await acquireAndDeleteKey();
    expect(await lease.verify()).toBe(false);

    const released = await lease.release();

    expect(released).toBe(false);
  });
});

// A release that finds no lock reports a loss, unless it finds its receipt or may have missed it.

const LOADING = new Error("LOADING Redis is loading the dataset in memory");
const RESET = new Error("read ECONNRESET");

/** Removes a lock behind its holder's back, and leaves its record, as an eviction can. */
const evict = (locks: Locks, { name, token }: Lease) => locks.restore({ name, token }).release();

test.each(CALLBACK_CALLS)("$call rejects if its lock vanished before the first renewal", async ({ run }) => {
  const { clock, locks, rival } = virtualLocks();

  const error = await clock.runUntilSettled(rejection(run(locks, (lease) => evict(rival, lease))));

  expect(error).toMatchObject({ code: "LOST", reason: "deleted" });
});

test.each<AcquireOptions>([{}, { fence: false }, { fair: true }, { limit: 2 }])(
  "release resolves to false and emits the loss: %j",
  async (options) => {
    const { locks, rival, events } = virtualLocks();
    const lease = await locks.acquire("x", options);
    await evict(rival, lease);

    expect(await lease.release()).toBe(false);
    expect(events.slice(1)).toMatchObject([{ type: "lost", reason: "deleted" }]);
  },
);

test("a restored lease whose release is executed twice reports no loss", async () => {
  const { locks, rival, network } = virtualLocks();
  const lease = locks.restore((await rival.acquire("x")).handOver());
  network.treat = () => ({ twice: true });

  expect(await lease.release()).toBe(true);
});

test("a release that notices an expiry is sent once, although the abort listener releases too", async () => {
  const { clock, store } = virtualLocks();
  const network = wire(store, clock);
  // The event loop is blocked, so the lease's timer cannot fire.
  let blockedFor = 0;
  const locks = createLocks(network, { clock: { ...clock, monotonic: () => blockedFor }, onEvent() {} });
  const lease = await locks.acquire("x", { ttl: "1s" });
  lease.signal.addEventListener("abort", () => void lease.release());
  blockedFor = 2000;

  await lease.release();

  expect(network.sent("release")).toBe(1);
});

const KINDS: AcquireOptions[] = [
  {},
  { fence: false },
  { fair: true },
  { limit: 2 },
  { ttl: "5m" },
  { ttl: "5m", fair: true, fence: false },
  { minHold: "1s" },
];

describe.each<[string, Treatment]>([
  ["whose response is lost", LOST_REPLY],
  ["whose connection is reset", { throws: RESET }],
  ["whose response is malformed", { replacementReply: "<html>" }],
  ["that is executed twice", { twice: true }],
  ["that is resent and then refused", { twice: true, throws: LOADING }],
])("after a first request %s", (_, first) => {
  async function release(options: AcquireOptions, { isEvicted }: { isEvicted: boolean }): Promise<boolean> {
    const { clock, locks, rival, network } = virtualLocks();
    const lease = await locks.acquire("x", options);
    if (isEvicted) await evict(rival, lease);

    network.treat = ({ nth }) => (nth === 1 ? first : undefined);
    return clock.runUntilSettled(lease.release());
  }

  test.each(KINDS)("a release that freed the lock succeeds: %j", async (options) => {
    expect(await release(options, { isEvicted: false })).toBe(true);
  });

  test.each(KINDS)("a release that did not reports the loss: %j", async (options) => {
    expect(await release(options, { isEvicted: true })).toBe(false);
  });
});

test("a repeated release succeeds if it has handed the lock to a waiter", async () => {
  const { clock, locks, rival, network } = virtualLocks({ fair: true });
  const lease = await locks.acquire("x");
  const waiter = rival.acquire("x", { fair: true });
  await clock.advance(10);

  network.treat = () => ({ twice: true });

  expect(await lease.release()).toBe(true);
  expect((await clock.runUntilSettled(waiter)).held).toBe(true);
});

test("of two leases that were restored from one token, only the first release succeeds", async () => {
  const { locks } = virtualLocks();
  const serialized = (await locks.acquire("x")).handOver();
  const [first, second] = [locks.restore(serialized), locks.restore(serialized)];
  await Promise.all([first.verify(), second.verify()]);

  expect([await first.release(), await second.release()]).toEqual([true, false]);
});

describe("a receipt", () => {
  function listReceipts(store: MemoryTransport): MemoryEntry[] {
    return store.entries().filter(({ key }) => key.startsWith(`${RECORD_PREFIX}lock:x#`));
  }

  test.each([
    { options: { ttl: "20s" }, lasts: 19_000 },
    { options: { ttl: "20s", fair: true }, lasts: 19_000 },
    { options: { ttl: "1h" }, lasts: 30_000 },
    { options: { ttl: "20s", limit: 2 }, lasts: 30_000 },
    { options: { ttl: "20s", minHold: "5s" }, lasts: 30_000 },
  ])("lasts $lasts ms after a second with $options", async ({ options, lasts }) => {
    const { clock, locks, store } = virtualLocks();

    await clock.runUntilSettled(locks.request("x", options, () => sleep(clock, 1000)));

    expect(listReceipts(store)).toMatchObject([{ pttl: lasts }]);
  });

  test("of a restored lease that does not know its TTL lasts 30 seconds", async () => {
    const { locks, store } = virtualLocks();

    await locks.restore((await locks.acquire("x", { ttl: "1h" })).handOver()).release();

    expect(listReceipts(store)).toMatchObject([{ pttl: 30_000 }]);
  });

  test("is not left by a cleanup or a forced release", async () => {
    const { clock, locks, rival, network, store } = virtualLocks({ onEvent() {} });
    network.treat = ({ command }) => (command === "acquire" ? LOST_REPLY : undefined);
    await clock.runUntilSettled(rejection(locks.tryAcquire("x")));
    await clock.advance(0);

    await rival.acquire("x");
    await rival.forceRelease("x");

    expect([lockKeys(store), listReceipts(store)]).toEqual([[], []]);
  });
});

describe.each(KINDS.slice(0, 4))("a release whose response takes long, with %j", (kind) => {
  async function release(delay: number, { isEvicted }: { isEvicted: boolean }): Promise<boolean> {
    const { clock, locks, rival, network } = virtualLocks({ ...kind, ttl: "10m", commandTimeout: "3m" });
    const lease = await locks.acquire("x");
    if (isEvicted) await evict(rival, lease);

    network.treat = ({ nth }) => (nth === 1 ? { throws: RESET, responseDelay: delay } : undefined);
    return clock.runUntilSettled(lease.release());
  }

  test("reports a loss for up to 15 seconds", async () => {
    expect(await release(14_000, { isEvicted: true })).toBe(false);
    expect(await release(15_000, { isEvicted: true })).toBe(true);
  });

  test("reports no false loss once its receipt has expired", async () => {
    expect(await release(120_000, { isEvicted: false })).toBe(true);
  });
});

describe("if the backend refuses the receipt's key", () => {
  const hasReceipt = ({ keys }: Call) => keys.some((key) => key.includes("#"));

  describe.each([
    "NOPERM No permissions to access a key",
    "TRYAGAIN Multiple keys request during rehashing of slot",
    "CROSSSLOT Keys in request don't hash to the same slot",
    "ERR keys of a script must be on one node",
  ])("with %s", (message) => {
    test.each(KINDS.slice(0, 4))("the release goes without one, and may be repeated: %j", async (options) => {
      const { locks, network, store } = virtualLocks();
      const lease = await locks.acquire("x", options);
      network.treat = (call) => (hasReceipt(call) ? { refuses: new Error(message) } : { twice: true });

      expect(await lease.release()).toBe(true);
      expect(lockKeys(store)).toEqual([]);
    });
  });

  test("a retry does not take the missing receipt for a loss", async () => {
    const { clock, locks, network } = virtualLocks();
    const lease = await locks.acquire("x");
    const treatments = [{ refuses: new Error("TRYAGAIN") }, { throws: RESET }];
    network.treat = () => treatments.shift();

    expect(await clock.runUntilSettled(lease.release())).toBe(true);
  });

  test("the record still shows that the lock was taken by force", async () => {
    const { locks, rival, network } = virtualLocks();
    const lease = await locks.acquire("x");
    await rival.forceRelease("x");
    network.treat = (call) => (hasReceipt(call) ? { refuses: new Error("NOPERM no access") } : undefined);

    expect(await lease.release()).toBe(false);
  });

  test("a single-flight result is still stored", async () => {
    const { locks, rival, network } = virtualLocks();
    network.treat = (call) => (hasReceipt(call) ? { refuses: new Error("NOPERM no access") } : undefined);

    await singleFlight(locks, "x", { keep: "1m" }, () => "first");

    expect(await singleFlight(rival, "x", { keep: "1m" }, () => "second")).toBe("first");
  });
});

const refuseOtherKeysWith =
  (message: string) =>
  ({ keys }: Call) =>
    keys.length > 1 ? { refuses: new Error(message) } : undefined;

test.each(["CROSSSLOT", "ERR a script may only have one key"])(
  "a lock without fencing is released on a server that refuses several keys with %s",
  async (message) => {
    const { clock, locks, network, store } = virtualLocks({ fence: false });
    network.treat = refuseOtherKeysWith(message);
    const lease = await locks.acquire("x");

    expect(await clock.runUntilSettled(lease.release())).toBe(true);
    expect(lockKeys(store)).toEqual([]);
  },
);

describe.each(["NOPERM", "TRYAGAIN"])("if the backend refuses every key but the lock's with %s", (message) => {
  const refuseOtherKeys = refuseOtherKeysWith(message);

  test.each(KINDS.slice(0, 3))("the lock is still released: %j", async (options) => {
    const { locks, network, rival } = virtualLocks();
    const lease = await locks.acquire("x", options);
    network.treat = refuseOtherKeys;

    expect(await lease.release()).toBe(true);
    expect(await rival.query("x")).toMatchObject({ held: "minHold" in options });
  });

  test("a release is refused only once, because a Cluster client takes seconds to say so", async () => {
    const { locks, network } = virtualLocks();
    const lease = await locks.acquire("x");
    network.treat = refuseOtherKeys;

    await lease.release();

    const releases = network.calls.filter(({ command }) => command === "release");
    expect(releases.map(({ keys }) => keys.length)).toEqual([3, 1]);
  });

  test("a lost lock does not pass for a released one", async () => {
    const { clock, locks, network, rival } = virtualLocks();
    const lease = await locks.acquire("x");
    await evict(rival, lease);
    network.treat = refuseOtherKeys;

    const error = await clock.runUntilSettled(failsWith("BACKEND", lease.release()));

    expect(error.message).toContain(message);
  });

  test("a release that has a result to store does not go without it", async () => {
    const { clock, locks, network } = virtualLocks();
    function compute(): void {
      network.treat = refuseOtherKeys;
    }

    await clock.runUntilSettled(singleFlight(locks, "x", { keep: "1m" }, compute));
    await clock.advance("1m");

    expect(network.calls.filter(({ keys }) => keys.length === 1)).toEqual([]);
  });
});

test("a release that fails for another reason does not leave out the record", async () => {
  const { clock, locks, network } = virtualLocks();
  const lease = await locks.acquire("x");
  network.treat = () => ({ refuses: new Error("READONLY You can't write against a read only replica") });

  await clock.runUntilSettled(failsWith("BACKEND", lease.release()));

  expect(network.calls.filter(({ keys }) => keys.length === 1)).toEqual([]);
});

test("a release reports a loss although an ACL forbids the wait queue", async () => {
  const { locks, rival, network } = virtualLocks();
  const lease = await locks.acquire("x", { fair: true });
  await evict(rival, lease);
  network.treat = ({ command }) =>
    command === "queue-release" ? { refuses: new Error("NOPERM no access") } : undefined;

  expect(await lease.release()).toBe(false);
});

describe("on a quorum of three", () => {
  async function releaseWithout(evictedFrom: number[], treatments: Treatment[] = []) {
    const clock = virtualClock();
    const stores = [0, 1, 2].map(() => memory({ clock }));
    const networks = stores.map((store) => wire(store, clock));
    const lease = await createLocks(quorum(networks, { maxTtl: 0 }), { clock, onEvent() {} }).acquire("x");
    await clock.advance(0);
    for (const index of evictedFrom) await evict(createLocks(stores[index] as Transport, { clock }), lease);

    for (const [index, network] of networks.entries()) network.treat = () => treatments[index];
    return clock.runUntilSettled(lease.release());
  }

  test("one server without the lock is no loss", async () => {
    expect(await releaseWithout([0])).toBe(true);
  });

  test("two are a loss, even if the third is down", async () => {
    expect(await releaseWithout([0, 1])).toBe(false);
    expect(await releaseWithout([0, 1], [{}, {}, { refuses: RESET }])).toBe(false);
  });

  test("two are a loss, even if every server gets two copies", async () => {
    expect(await releaseWithout([0, 1], [{ twice: true }, { twice: true }, { twice: true }])).toBe(false);
  });

  test("a server that got two copies does not count against the lock", async () => {
    expect(await releaseWithout([0], [{}, { twice: true }])).toBe(true);
  });
});

describe("a release that arrives after the expiry", () => {
  /** The work ends a second before its lock expires. */
  function endInStall(requestDelay: number) {
    const all = virtualLocks({ ttl: "10s", renew: false, commandTimeout: "2s" });
    const work = async () => {
      await sleep(all.clock, 9000);
      all.network.treat = () => ({ requestDelay });
      return "done";
    };
    return { ...all, work };
  }

  test("does not fail work that ended in time", async () => {
    const { clock, locks, events, work } = endInStall(1500);

    expect(await clock.runUntilSettled(locks.request("x", work))).toBe("done");
    expect(events.map(({ type }) => type)).toEqual(["acquired", "released"]);
  });

  test("reports an expiry if the clock has jumped by more than two command timeouts, as a Worker's does", async () => {
    const [clock, backendClock] = [virtualClock(), virtualClock()];
    const store = memory({ clock: backendClock });
    let lag = 0;
    const catchUp = () => clock.block(lag);
    const locks = createLocks(
      { set: store.set, eval: (...args) => store.eval(...args).finally(catchUp) },
      { clock, onEvent() {} },
    );

    const call = locks.request("x", async () => {
      await backendClock.advance("40s");
      lag = 40_000;
    });

    await expect(call).rejects.toMatchObject({ code: "LOST", reason: "expired" });
  });

  test("reports a takeover", async () => {
    const { clock, locks, rival, work } = endInStall(1500);

    const call = locks.request("x", () => rival.forceRelease("x").then(work));

    await expect(clock.runUntilSettled(call)).rejects.toMatchObject({ code: "LOST", reason: "taken" });
  });

  test("fails a single-flight call, whose result it could not store", async () => {
    const { clock, locks, work } = endInStall(1500);

    const call = singleFlight(locks, "x", { keep: "1m" }, work);

    await expect(clock.runUntilSettled(call)).rejects.toMatchObject({ code: "LOST", result: "done" });
  });

  test("does not fail a single-flight call that stores nothing", async () => {
    const { clock, locks, work } = endInStall(1500);

    expect(await clock.runUntilSettled(singleFlight(locks, "x", { keep: 0 }, work))).toBe("done");
  });
});
