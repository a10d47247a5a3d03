import { afterEach, expect, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { MAX_ENTRY_SCORE, QUEUE_EPOCH } from "../../../src/protocol/formats.ts";
import { EXTEND } from "../../../src/protocol/lock-scripts.ts";
import { RESERVED } from "../../../src/protocol/token.ts";
import { virtualClock } from "../../../src/testing.ts";
import { runCommand } from "../../support/processes/command.ts";
import { countHoldersAfterLateExtension, READS_BEFORE_EXPIRY } from "../../support/virtual/last-millisecond.ts";

test.each(["worker", "worker-$$", "$&"])("a renewal confirms a lock that is reserved for owner %j", async (owner) => {
  const transport = memory({ clock: { now: () => 0 } });
  const token = `t${"a".repeat(22)}: ${owner}`;
  await transport.set("lock", RESERVED + token, { nx: true, px: 1000 });

  expect(await transport.eval(EXTEND, ["lock"], [token, "5000"])).toEqual(["held", 5000, "", "="]);
  expect(transport.entries()).toEqual([{ key: "lock", value: token, pttl: 5000 }]);
});

test.for(READS_BEFORE_EXPIRY)("a lock that expires during an extension has one holder: %d", async (reads) => {
  const clock = virtualClock();
  const locks = createLocks(memory(), { clock });

  expect(await countHoldersAfterLateExtension(reads, { locks, clock })).toBe(1);
});

test.each([
  { wakeups: undefined, queued: 1 },
  { wakeups: false, queued: 0 },
])("with wakeups: $wakeups, the queue has $queued waiters", async ({ wakeups, queued }) => {
  const clock = virtualClock();
  const locks = createLocks(memory({ clock, wakeups }), { clock });
  const holder = await locks.acquire("x");
  const waiter = locks.request("x", () => "ran");

  await clock.advance(2000);
  expect((await locks.query("x")).waiting ?? 0).toBe(queued);

  await holder.release();
  expect(await clock.runUntilSettled(waiter)).toBe("ran");
});

const urlOf = (file: string): string => new URL(`../../../${file}`, import.meta.url).href;

const PROGRAM = `
import { memory } from "${urlOf("adapters/memory.ts")}";
import { createLocks } from "${urlOf("src/index.ts")}";
import { singleFlight } from "${urlOf("src/single-flight.ts")}";
import { virtualClock } from "${urlOf("src/testing.ts")}";

const clock = virtualClock();
const locks = createLocks(memory({ clock }), { clock });
let total = 0;
for (let page = 0; page < 400; page++) {
  total += (await singleFlight(locks, "page:" + page, { keep: "1s" }, () => "x".repeat(500_000))).length;
  await clock.advance("1m");
}
console.log(String(total));`;

test("200 MB of results that expire one by one fit in a heap of 64 MB", async () => {
  const flags = ["--max-old-space-size=64", "--input-type=module"];

  const { stdout } = await runCommand(process.execPath, [...flags, "--eval", PROGRAM]);

  expect(Number(stdout)).toBe(200_000_000);
});

afterEach(() => void vi.useRealTimers());

/** The callers queue while the clock crosses these times, so the first two cross the limits of the queue's scores. */
const DATES = [
  MAX_ENTRY_SCORE,
  QUEUE_EPOCH + MAX_ENTRY_SCORE,
  0,
  100,
  ...[1900, 2026, 2099, 9999].map((year) => Date.UTC(year, 0)),
];

test.each(DATES.map((time) => new Date(time)))("the wait queue works at %s", async (date) => {
  const locks = createLocks(memory(), { fair: true });
  // The store has already seen the real date.
  if (date.getTime() === 100) await locks.request("job", () => {});
  vi.useFakeTimers({ now: date.getTime() - 100 });

  const holder = await locks.acquire("job");
  const served: number[] = [];
  const fences = [holder.fence];
  for (const caller of [0, 1, 2, 3, 4]) {
    void locks.request("job", ({ fence }) => [served.push(caller), fences.push(fence)]);
    await vi.advanceTimersByTimeAsync(50);
  }
  expect((await locks.query("job")).waiting).toBe(5);

  await holder.release();
  await vi.advanceTimersByTimeAsync(10);
  expect(served).toEqual([0, 1, 2, 3, 4]);
  expect(fences).toEqual([...new Set(fences)].sort((a, b) => a - b));
  await locks.close();
});

test.each([
  [2026, 2099],
  [2026, 1970, 2026],
  [1970, 2000, 2010, 2040],
])("fencing tokens increase when the clock jumps from %i to %i", async (...years) => {
  vi.useFakeTimers();
  const locks = createLocks(memory());

  let lastFence = 0;
  for (const year of years) {
    vi.setSystemTime(Date.UTC(year, 0));
    const fence = await locks.request("job", (lease) => lease.fence);
    expect(fence, `in ${year}`).toBeGreaterThan(lastFence);
    lastFence = fence;
  }
});

test.each([1900, 1970, 2000, 2026, 2099])(
  "in %i, a later memory() starts with a larger fencing token",
  async (year) => {
    vi.useFakeTimers({ now: Date.UTC(year, 0) });
    const firstFence = () => createLocks(memory()).request("job", (lease) => lease.fence);

    const before = await firstFence();
    vi.advanceTimersByTime(1);
    expect(await firstFence()).toBeGreaterThan(before);
  },
);

test("the wait queue works after the clock has run past the end of its scores", async () => {
  vi.useFakeTimers({ now: Date.UTC(2026, 0) });
  const locks = createLocks(memory(), { fair: true });
  await locks.request("job", () => {});
  vi.setSystemTime(QUEUE_EPOCH + MAX_ENTRY_SCORE - 1);
  const holder = await locks.acquire("job");
  await vi.advanceTimersByTimeAsync(200);

  const served: number[] = [];
  for (const caller of [0, 1, 2]) {
    void locks.request("job", () => served.push(caller));
    await vi.advanceTimersByTimeAsync(50);
  }
  expect(await locks.query("job")).toMatchObject({ held: true, waiting: 3 });

  await holder.release();
  await vi.advanceTimersByTimeAsync(10);
  expect(served).toEqual([0, 1, 2]);
  await locks.close();
});
