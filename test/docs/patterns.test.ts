/** Checks that the examples in docs/patterns.md and docs/runbook.md do what they promise, not only that they run. */
import { expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type Transport } from "../../src/index.ts";
import { virtualClock } from "../support/virtual-clock.ts";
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
