// A release that finds no lock reports a loss, unless another copy of it may have freed the lock.
import { describe, expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { type AcquireOptions, createLocks, type Lease, type Locks, type Transport } from "../../../src/index.ts";
import { quorum } from "../../../src/quorum.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { virtualClock } from "../../../src/testing.ts";
import { rejection } from "../../support/outcome.ts";
import { CALLBACK_CALLS } from "../../support/virtual/callbacks.ts";
import { sleep } from "../../support/virtual/faults-and-timing.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";
import { LOST_REPLY, type Treatment, wire } from "../../support/virtual/wire.ts";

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

describe("after a first request", () => {
  async function releaseAfter(first: Treatment, { isEvicted }: { isEvicted: boolean }): Promise<boolean> {
    const { clock, locks, rival, network } = virtualLocks();
    const lease = await locks.acquire("x");
    if (isEvicted) await evict(rival, lease);

    network.treat = ({ nth }) => (nth === 1 ? first : undefined);
    return clock.runUntilSettled(lease.release());
  }

  test.each<[string, Treatment]>([
    ["whose response is lost", LOST_REPLY],
    ["whose connection is reset", { throws: RESET }],
    ["whose response is malformed", { replacementReply: "<html>" }],
    ["that is executed twice", { twice: true }],
    ["that is resent and then refused", { twice: true, throws: LOADING }],
  ])("%s, a release that freed the lock succeeds", async (_, first) => {
    expect(await releaseAfter(first, { isEvicted: false })).toBe(true);
  });

  test("that is refused, a release still reports the loss", async () => {
    expect(await releaseAfter({ refuses: LOADING }, { isEvicted: true })).toBe(false);
  });
});

describe("an adapter", () => {
  async function releaseEvicted(override: (store: Transport) => Partial<Transport>): Promise<boolean> {
    const clock = virtualClock();
    const store = memory({ clock, wakeups: false });
    const lease = await createLocks({ ...store, ...override(store) }, { clock, onEvent() {} }).acquire("x");
    await evict(createLocks(store, { clock }), lease);
    return clock.runUntilSettled(lease.release());
  }

  const answerDeleteIf = (copies: number, answer: () => Promise<unknown>) => (): Partial<Transport> => ({
    deleteIf(_key, _value, _timeout, onCopy) {
      for (let copy = 0; copy < copies; copy++) onCopy?.();
      return answer();
    },
  });

  test("that cannot count never reports a loss", async () => {
    expect(await releaseEvicted((store) => ({ eval: (script, keys, args) => store.eval(script, keys, args) }))).toBe(
      true,
    );
  });

  test("that never sent its first request reports the loss", async () => {
    let calls = 0;
    const failSecondCall = (store: Transport): Partial<Transport> => ({
      eval: (...args) => (++calls === 2 ? Promise.reject(RESET) : store.eval(...args)),
    });

    expect(await releaseEvicted(failSecondCall)).toBe(false);
  });

  test.each([
    { copies: 1, answer: 0, isReported: true },
    { copies: 1, answer: LOADING, isReported: true },
    { copies: 1, answer: RESET, isReported: false },
    { copies: 1, answer: null, isReported: false },
    { copies: 2, answer: 0, isReported: false },
    { copies: 0, answer: 0, isReported: false },
    { copies: 0, answer: RESET, isReported: false },
  ])(
    "with $copies copies of deleteIf and the answer $answer reports it: $isReported",
    async ({ copies, answer, isReported }) => {
      const settle = () => (answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer));

      expect(await releaseEvicted(answerDeleteIf(copies, settle))).toBe(!isReported);
    },
  );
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
