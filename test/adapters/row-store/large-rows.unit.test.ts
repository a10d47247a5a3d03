// The rows that a shared read leaves out, in virtual time. "Large rows" in docs/internals/row-stores.md has the rules.
import { aroundEach, expect, test, vi } from "vitest";
import { oneAtATime } from "../../../adapters/database/query.ts";
import type { Change, Row } from "../../../adapters/row-store/row.ts";
import type { RowStore } from "../../../adapters/row-store/store.ts";
import { createRowTransport } from "../../../adapters/row-store/transport.ts";
import { AdapterError } from "../../../src/backend/adapter-error.ts";
import { createLocks } from "../../../src/index.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { outcome } from "../../support/outcome.ts";
import { withOwnFakeTimers } from "../../support/own-timers.ts";
import { namesOf } from "../../support/stores/shared-writes.ts";

aroundEach((runTest) => withOwnFakeTimers(runTest, { toFake: ["setTimeout", "clearTimeout", "performance", "Date"] }));

/** How long the link needs for a large row, in milliseconds. Any other statement takes 10. */
const LARGE_READ = 150;

const isLarge = (lock: string): boolean => lock.startsWith("large");

async function finish<T>(call: Promise<T>): Promise<T> {
  let isSettled = false;
  void outcome(call).then(() => {
    isSettled = true;
  });
  while (!isSettled) await vi.advanceTimersByTimeAsync(10);
  return call;
}

/** Locks on one slow connection, and `count` large rows that have a cached result. */
async function setUp(count: number) {
  const rows = new Map<string, Change>();
  const largeReads: string[] = [];
  const onWritten = vi.fn(async () => {});
  const link = oneAtATime((ms) => new Promise((resolve) => setTimeout(resolve, Number(ms))));
  const transfer = (ms: number) => link(`${ms}`, []);

  function rowOf(lock: string): Row {
    const { version = 0, fence = 0, state = {} } = rows.get(lock) ?? {};
    return { version, fence, state, reservedAt: 0, time: Date.now() * 1000 };
  }
  const store: RowStore = {
    mustReadFirst: true,
    list: async () => [],
    reserve: async () => undefined,
    async read(lock) {
      await transfer(isLarge(lock) ? LARGE_READ : 10);
      if (isLarge(lock)) largeReads.push(lock);
      return rowOf(lock);
    },
    async readTogether(locks) {
      await transfer(10);
      return locks.map((lock) => (isLarge(lock) ? undefined : rowOf(lock)));
    },
    async write(lock, change) {
      await transfer(10);
      if (change.from.version !== rowOf(lock).version) return "conflict";
      rows.set(lock, change);
      await onWritten();
      return "written";
    },
  };
  const transport = createRowTransport(store, { sharesProcess: true }, { server: "The database", advice: "Check it" });
  const locks = createLocks(transport, { prefix: "", ttl: "1h", wait: "20s", renew: false, onEvent() {} });

  const names = namesOf(count).map((name) => `large ${name}`);
  const load = (name: string) => singleFlight(locks, name, { keep: "1h" }, () => name);
  for (const name of names) await finish(load(name));
  largeReads.length = 0;

  return {
    store,
    locks,
    names,
    largeReads,
    onWritten,
    load,
    burst: () => Promise.all(names.map((name) => outcome(load(name)))),
  };
}

test("a burst that needs three quarters of its wait is served, and reads each row once", async () => {
  const { names, largeReads, burst } = await setUp(100);

  const results = await finish(burst());

  expect(results.map(({ value }) => value)).toEqual(names);
  expect(largeReads).toHaveLength(names.length);
});

test("the time that a request has spent on its shared read counts toward its wait for a slot", async () => {
  const { locks, names } = await setUp(100);
  // These take every slot, and delay the shared reads by over a second.
  const busy = Promise.all(namesOf(8).map((name) => locks.query(`large query ${name}`)));
  const startedAt = performance.now();

  const endTimes = await finish(
    Promise.all(names.map((name) => outcome(locks.acquire(name, { maxAttempts: 1 })).then(() => performance.now()))),
  );

  expect(Math.max(...endTimes) - startedAt).toBeLessThan(4500);
  await busy;
});

test.each(["extend", "release"] as const)("%s on a large row does not wait for a burst", async (method) => {
  const { locks, largeReads, burst } = await setUp(20);
  const leases = await finish(Promise.all(["large a", "large b", "large c"].map((name) => locks.acquire(name))));
  const calls = burst();
  await vi.advanceTimersByTimeAsync(500);
  largeReads.length = 0;

  await finish(Promise.all(leases.map((lease) => (method === "extend" ? lease.extend("2h") : lease.release()))));

  expect(largeReads.length).toBeLessThanOrEqual(leases.length + 4);
  await finish(calls);
});

test("releases that are left out still go ahead of other steps", async () => {
  const { locks, largeReads } = await setUp(0);
  const leases = await finish(Promise.all(namesOf(6).map((name) => locks.acquire(`large ${name}`))));
  const queries = Promise.all(namesOf(40).map((name) => outcome(locks.query(`large query ${name}`))));
  await vi.advanceTimersByTimeAsync(5);
  largeReads.length = 0;

  await finish(Promise.all(leases.map((lease) => lease.release())));

  // The first release was alone, and so not left out.
  expect(largeReads.join()).toContain("large 1,large 2,large 3,large 4,large 5");
  await finish(queries);
});

test("a request that has read its row may retry a conflict, however long it has waited", async () => {
  const { store, locks, names, largeReads } = await setUp(40);
  const { write } = store;
  const raced = new Set<string>();
  store.write = async (lock, change) => {
    if (raced.has(lock)) return write(lock, change);
    raced.add(lock);
    return "conflict";
  };

  const results = await finish(Promise.all(names.map((name) => outcome(locks.acquire(name, { maxAttempts: 1 })))));

  expect(new Set(results.flatMap(({ value }) => value?.name ?? []))).toEqual(new Set(largeReads));
});

test("a call that gives up after its shared read lets later calls go first", async () => {
  const { locks, largeReads, load, burst } = await setUp(10);
  const controller = new AbortController();
  const calls: Promise<unknown>[] = [burst()];
  await vi.advanceTimersByTimeAsync(5);
  calls.push(outcome(locks.acquire("large abandoned", { signal: controller.signal })), load("large later"));
  await vi.advanceTimersByTimeAsync(500);

  controller.abort();
  await finish(Promise.all(calls));
  await vi.advanceTimersByTimeAsync(5000);

  expect(largeReads.indexOf("large abandoned")).toBeGreaterThan(largeReads.indexOf("large later"));
});

/** Acquires "large lost" on a connection that drops after the write, and resolves to the error once all calls have ended. */
async function loseGrant(
  { locks, onWritten }: Awaited<ReturnType<typeof setUp>>,
  startOtherCalls: () => Promise<unknown>,
  beforeDrop?: () => void,
): Promise<unknown> {
  let calls: Promise<unknown> | undefined;
  onWritten.mockImplementationOnce(async () => {
    calls = startOtherCalls();
    await new Promise((resolve) => setTimeout(resolve, 5));
    beforeDrop?.();
    throw Object.assign(new Error("read ECONNRESET"), { code: "ECONNRESET" });
  });

  const { error } = await finish(outcome(locks.acquire("large lost", { maxAttempts: 1 })));
  await finish(Promise.resolve(calls));
  await vi.advanceTimersByTimeAsync(30_000);
  return error;
}

test("a grant whose response was lost is released, although its resend never gets a slot", async () => {
  const setup = await setUp(60);

  const error = await loseGrant(setup, setup.burst);

  expect(error).toMatchObject({ code: "BACKEND" });
  expect(await finish(setup.locks.query("large lost"))).toMatchObject({ held: false });
});

test("a grant whose response was lost is released, although the database refuses its resend's own read", async () => {
  const setup = await setUp(0);
  const loadSmallRows = () => Promise.all(namesOf(3).map(setup.load));
  const refuseRead = () =>
    vi.spyOn(setup.store, "read").mockRejectedValueOnce(new AdapterError("no free connection", { definitive: true }));

  const error = await loseGrant(setup, loadSmallRows, refuseRead);

  expect(error).toMatchObject({ code: "BACKEND" });
  expect(await finish(setup.locks.query("large lost"))).toMatchObject({ held: false });
});

test("a step that gets no slot does not fail with the size error of an attempt that it had shared", async () => {
  const { store, locks } = await setUp(0);
  let queries: Promise<unknown> | undefined;
  vi.spyOn(store, "write").mockImplementationOnce(async () => {
    queries = Promise.all(namesOf(60).map((name) => outcome(locks.query(`large query ${name}`))));
    await new Promise((resolve) => setTimeout(resolve, 5));
    throw new AdapterError("the row is too large", { kind: "too-large", definitive: true });
  });

  const results = await finish(Promise.all([1, 2].map(() => outcome(locks.acquire("x", { limit: 2 })))));
  await finish(Promise.resolve(queries));

  expect(results.map(({ error }) => error)).toEqual([undefined, undefined]);
});
