/** Checks that the examples in docs/patterns.md and docs/runbook.md do what they promise, not only that they run. */
import { AsyncLocalStorage } from "node:async_hooks";
import { describe, expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type Lease, type Transport } from "../../src/index.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { sampleOf } from "./fleet.ts";
import { blocksOf, read } from "./markdown.ts";
import { AsyncFunction, declared } from "./programs.ts";

type Lead = (work: (signal: AbortSignal) => Promise<void>) => Promise<void>;

test("there is one leader at a time, replaced within the TTL after a crash and promptly after a stop", async () => {
  const clock = virtualClock();
  const store = memory({ clock });
  const leading: { by: number; signal: AbortSignal }[] = [];
  const now = () => leading.filter(({ signal }) => !signal.aborted).map(({ by }) => by);
  const dead = new Set<number>();
  const candidates: { stop: AbortController; ended: Promise<unknown> }[] = [];
  for (const by of [0, 1, 2]) {
    const live = <T>(answer: () => Promise<T>) => (dead.has(by) ? new Promise<T>(() => {}) : answer());
    const connection: Transport = {
      set: (...args) => live(() => store.set(...args)),
      eval: (...args) => live(() => store.eval(...args)),
    };
    const locks = createLocks(connection, { clock });
    const stop = new AbortController();
    const lead = await declared<Lead>("docs/patterns.md", "lead", { locks, stop });
    const work = (signal: AbortSignal) => {
      leading.push({ by, signal });
      expect(now()).toEqual([by]);
      // Reject the way Node's timers do when they are aborted.
      const aborted = () => Object.assign(new Error("aborted", { cause: signal.reason }), { name: "AbortError" });
      return new Promise<void>((_, stop) => signal.addEventListener("abort", () => stop(aborted())));
    };
    candidates.push({ stop, ended: lead(work).catch((error) => error) });
  }
  await clock.advance(3_600_000);
  const [first = 0] = now();
  expect(leading).toHaveLength(1);

  dead.add(first);
  await clock.advance(11_000);
  const [second = 0, ...others] = now();
  expect([second === first, others]).toEqual([false, []]);

  candidates[second]?.stop.abort();
  await clock.advance(1100);
  expect(await candidates[second]?.ended).toBeUndefined();
  expect(now()).toHaveLength(1);
  expect(now()).not.toContain(second);
});

describe("the reentrant wrapper", () => {
  type WithLock = <T>(name: string, work: (lease: Lease) => Promise<T>) => Promise<T>;

  async function setUp() {
    const clock = virtualClock();
    const locks = createLocks(memory({ clock }), { clock });
    const code = `${sampleOf("docs/patterns.md", "function withLock")}return withLock;`;
    const load = new AsyncFunction("locks", "AsyncLocalStorage", "rebuildCache", code);
    const withLock: WithLock = await clock.runUntilSettled(load(locks, AsyncLocalStorage, async () => {}));
    const sleep = (ms: number) => new Promise<void>((resolve) => void clock.timer(ms, resolve));
    let running = 0;
    /** Resolves to the number of calls that were running when this one began, including itself. */
    async function work(): Promise<number> {
      const atOnce = ++running;
      await sleep(1000);
      running--;
      return atOnce;
    }
    return { clock, locks, withLock, sleep, work };
  }

  test("reuses a lease through other locks, and releases it only when the outer call returns", async () => {
    const { clock, locks, withLock } = await setUp();
    const call = withLock("a", async (outer) => {
      const inner = await withLock("b", () => withLock("a", async (lease) => lease));
      return [inner === outer, (await locks.query("a")).held, (await locks.query("b")).held];
    });
    expect(await clock.runUntilSettled(call)).toEqual([true, true, false]);
    expect((await locks.query("a")).held).toBe(false);
  });

  test("excludes unrelated calls, but not concurrent nested calls", async () => {
    const { clock, withLock, work } = await setUp();
    const twice = () => Promise.all([withLock("a", work), withLock("a", work)]);
    expect(await clock.runUntilSettled(twice())).toEqual([1, 1]);
    expect(await clock.runUntilSettled(withLock("a", twice))).toEqual([1, 2]);
  });

  test("acquires the lock again in a call that starts after the outer one has returned", async () => {
    const { clock, withLock, sleep } = await setUp();
    const first = withLock("a", async ({ fence }) => ({
      fence,
      later: sleep(1000).then(() => withLock("a", async (lease) => lease.fence)),
    }));
    const { fence, later } = await clock.runUntilSettled(first);
    expect(await clock.runUntilSettled(later)).toBeGreaterThan(fence);
  });
});

test("the rate limit example stays within its limit per minute across all callers", async () => {
  const clock = virtualClock();
  const store = memory({ clock });
  const sample = blocksOf({ path: "", text: read("docs/patterns.md") }).find(({ code }) => code.includes("limit: 60"));
  const began: number[] = [];
  const fetchRates = async () => void began.push(clock.monotonic());
  const call = new AsyncFunction("locks", "fetchRates", sample?.code.replace("limit: 60", "limit: 4") ?? "");
  const calls = Array.from({ length: 10 }, () => call(createLocks(store, { clock }), fetchRates));
  await clock.runUntilSettled(Promise.all(calls));
  const apart = began.slice(4).map((at, index) => at - (began[index] as number));
  expect(apart).toHaveLength(6);
  expect(Math.min(...apart)).toBeGreaterThanOrEqual(60_000);
});

test("force-releasing a prefix frees only the locks under it", async () => {
  const locks = createLocks(memory());
  for (const name of ["import:a", "import:b", "importer"]) await locks.acquire(name);
  const sample = blocksOf({ path: "", text: read("docs/runbook.md") }).find(({ code }) =>
    code.includes("locks.list()"),
  );
  await new AsyncFunction("locks", sample?.code ?? "")(locks);
  const left: string[] = [];
  for await (const { name } of locks.list()) left.push(name);
  expect(left).toEqual(["importer"]);
});

test("a nested read lock works until a writer queues, and then times out", async () => {
  const clock = virtualClock();
  const locks = createLocks(memory({ clock }), { clock });
  const readAgain = () => clock.runUntilSettled(locks.request("cache", { mode: "shared" }, () => "read"));
  const outer = await locks.acquire("cache", { mode: "shared" });
  expect(await readAgain()).toBe("read");

  const writer = locks.request("cache", { wait: "2m" }, () => {});
  await clock.advance(2000);
  await expect(readAgain()).rejects.toMatchObject({ code: "TIMEOUT" });
  await outer.release();
  await clock.runUntilSettled(writer);
});

test("the body of a wrapped generator runs without the lock", async () => {
  await using locks = createLocks(memory());
  async function* isHeld() {
    yield (await locks.query("rows")).held;
  }
  const generator = await locks.wrap(isHeld, { name: "rows" })();
  expect((await generator.next()).value).toBe(false);
});
