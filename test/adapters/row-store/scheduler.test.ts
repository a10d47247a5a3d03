// Real clients and schedulers in virtual time, on a model of one row in a database that serves statements in order.
import { afterEach, aroundEach, expect, test, vi } from "vitest";
import { isReserved, type Row } from "../../../adapters/row-store/row.ts";
import type { RowStore } from "../../../adapters/row-store/store.ts";
import { createRowTransport } from "../../../adapters/row-store/transport.ts";
import { createLocks, type Transport } from "../../../src/index.ts";
import { SCRIPTS } from "../../../src/protocol/all.ts";
import { RECORD_PREFIX } from "../../../src/protocol/keys.ts";
import { outcome } from "../../support/outcome.ts";
import { withOwnFakeTimers } from "../../support/own-timers.ts";

aroundEach((runTest) => withOwnFakeTimers(runTest, { toFake: ["setTimeout", "clearTimeout", "performance", "Date"] }));
afterEach(() => void vi.restoreAllMocks());

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

class SlowDatabase {
  /** How long the next statement occupies the database, in milliseconds. */
  cost: () => number;
  /** Whether another process wins every race. */
  isContended = false;
  /** When each write was answered. */
  readonly writes: number[] = [];
  #row: Omit<Row, "time"> = { version: 0, reservedAt: 0, fence: 0, state: {} };
  #freeAt = 0;
  readonly #listeners = new Map<string, (message: string) => void>();

  constructor(cost: () => number) {
    this.cost = cost;
  }

  /** The transport of one more process. */
  connect(): Transport {
    return {
      ...createRowTransport(this.#store, { sharesProcess: true }, { server: "The database", advice: "Check it" }),
      wakeups: {
        listen: async (channel, onMessage) => {
          this.#listeners.set(channel, onMessage);
          return () => this.#listeners.delete(channel);
        },
      },
    };
  }

  readonly #store: RowStore = {
    list: async () => [],
    read: () => this.#serve(),
    reserve: async () => {
      await this.#serve();
      if (this.isContended || isReserved(this.#read())) return undefined;
      this.#row.reservedAt = Date.now();
      return this.#read();
    },
    write: async (_, { from, version, fence, state, messages }) => {
      await this.#serve();
      this.writes.push(performance.now());
      if (this.isContended || from.version !== this.#row.version || from.reservedAt !== this.#row.reservedAt)
        return "conflict";
      this.#row = { version, reservedAt: 0, fence, state };
      for (const [channel, message] of messages) this.#listeners.get(channel)?.(message);
      return "written";
    },
  };

  #read(): Row {
    return { ...this.#row, time: Date.now() * 1000 };
  }

  async #serve(): Promise<Row> {
    this.#freeAt = Math.max(this.#freeAt, performance.now()) + this.cost();
    await sleep(this.#freeAt - performance.now());
    return this.#read();
  }
}

test("100 processes keep passing a lock along on a database that serves 300 statements a second", async () => {
  const db = new SlowDatabase(() => 1000 / 300);
  let seed = 1;
  vi.spyOn(Math, "random").mockImplementation(() => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed / 2_147_483_647;
  });
  let isOver = false;
  let [handovers, holders, mostHolders] = [0, 0, 0];
  async function hold(): Promise<void> {
    mostHolders = Math.max(mostHolders, ++holders);
    await sleep(5);
    holders--;
    handovers++;
  }
  const all = Array.from({ length: 100 }, () => createLocks(db.connect(), { wait: "10m" }));
  const loops = all.map(async (locks) => {
    while (!isOver) await locks.request("a", hold).catch(() => sleep(100));
  });
  await vi.advanceTimersByTimeAsync(10_000);
  expect(handovers).toBeGreaterThan(30);
  expect(mostHolders).toBe(1);
  db.cost = () => 0;
  isOver = true;
  const closed = all.map((locks) => locks.close({ grace: 0 }));
  await vi.advanceTimersByTimeAsync(10_000);
  await Promise.all([...loops, ...closed]);
});

/** A step that keeps losing races and always draws the longest backoff, in a database with the given `cost`. */
function losing(cost: () => number) {
  vi.spyOn(Math, "random").mockReturnValue(1);
  const db = new SlowDatabase(cost);
  db.isContended = true;
  const store = db.connect();
  const send = (script: "acquire" | "release" | "extend", ...args: string[]) =>
    store.eval(SCRIPTS[script], ["a", `${RECORD_PREFIX}a`], [`t${script.padStart(22, "x")}`, ...args]);
  return {
    db,
    send,
    /** The times between the first writes of a step, which then succeeds. */
    async intervalsOf(step: Promise<unknown>, count: number): Promise<number[]> {
      while (db.writes.length <= count) await vi.advanceTimersToNextTimerAsync();
      db.isContended = false;
      await vi.runAllTimersAsync();
      await step;
      return db.writes.slice(1, count + 1).map((at, index) => at - (db.writes[index] as number));
    },
  };
}

// A retry takes three statements here: a refused reservation, a read and a write.
test.each([
  ["stays short on a healthy database", 10, [0, 4, 8, 16, 32, 64, 128, 250, 250]],
  ["grows with the duration of slow attempts, up to 8 s", 200, [0, 2800, 6600, 8000, 8000]],
])("the backoff %s", async (_, cost, pauses) => {
  const { send, intervalsOf } = losing(() => cost);
  const intervals = await intervalsOf(send("acquire", "60000", "900000"), pauses.length);
  expect(intervals.map((ms) => ms - 3 * cost)).toEqual(pauses);
});

test("the backoff leaves time for a retry before the caller's timeout", async () => {
  const { db } = losing(() => 300);
  vi.mocked(Math.random).mockReturnValue(0.99);
  const lease = createLocks(db.connect()).tryAcquire("a");
  await vi.advanceTimersByTimeAsync(1600);
  db.isContended = false;
  await vi.advanceTimersByTimeAsync(5000);
  expect((await lease)?.held).toBe(true);
});

test("a single stall does not lengthen the backoff", async () => {
  const costs = [10, 10, 2000];
  const { send, intervalsOf } = losing(() => costs.shift() ?? 10);
  expect(await intervalsOf(send("acquire", "60000", "900000"), 3)).toEqual([2020, 34, 38]);
});

test("the backoff of a release stays short on a slow database", async () => {
  const { send, intervalsOf } = losing(() => 200);
  expect(await intervalsOf(send("release", "0", "900000"), 3)).toEqual([600, 604, 608]);
});

test.each([
  ["release", ["0", "900000"]],
  ["extend", ["60000"]],
] as const)("%s does not wait for the backoff of a request in its process", async (script, args) => {
  const { db, send } = losing(() => 200);
  const request = send("acquire", "60000", "900000");
  await vi.advanceTimersByTimeAsync(1100);
  db.isContended = false;
  const answered = vi.fn();
  void send(script, ...args).then(answered);
  await vi.advanceTimersByTimeAsync(600);
  expect(answered).toHaveBeenCalled();
  expect(await request).toContain("granted");
  expect(vi.getTimerCount()).toBe(0);
});

test.each([
  ["a pool", 2, /^Check the server.*more connections$/],
  ["a client without a pool", undefined, /^Check the server.*fewer locks at a time$/],
])("the overload error of %s has its backend's advice", async (_, connections, hint) => {
  const { promise: response, reject } = Promise.withResolvers<never>();
  const store = { read: () => response } as unknown as RowStore;
  const identity = { server: "The database", advice: "Check the server" };
  const transport = createRowTransport(store, { sharesProcess: true, connections }, identity);
  const set = (_: unknown, index: number) => outcome(transport.set(`${index}`, "token", { nx: true, px: 1000 }));
  const calls = Array.from({ length: 20 }, set);

  await vi.advanceTimersByTimeAsync(4000);
  reject(new Error("closed"));

  expect((await Promise.all(calls)).at(-1)?.error).toMatchObject({ hint: expect.stringMatching(hint) });
});
