import { aroundEach, beforeEach, expect, test, vi } from "vitest";
import { Limiter, Priority } from "../../../adapters/row-store/limiter.ts";
import { outcome } from "../../support/outcome.ts";
import { withOwnFakeTimers } from "../../support/own-timers.ts";

aroundEach((runTest) => withOwnFakeTimers(runTest, { toFake: ["setTimeout", "clearTimeout", "performance"] }));

let limiter: Limiter;
beforeEach(() => {
  limiter = new Limiter({ slots: 1, slotTtl: Infinity }, "Check it");
});

const start = (runTime: number, priority: Priority = Priority.request) =>
  outcome(limiter.run({}, priority, () => new Promise((resolve) => setTimeout(resolve, runTime))));

/** Starts tasks with these run times together, and waits for all of them. */
async function finish(...runTimes: number[]): Promise<void> {
  for (const runTime of runTimes) void start(runTime);
  await vi.runAllTimersAsync();
}

/** Whether a task gets the slot after waiting for the last `wait` milliseconds of one that runs for `behind`. */
async function isAdmitted(times: { wait: number; behind: number }, priority?: Priority): Promise<boolean> {
  void start(times.behind);
  await vi.advanceTimersByTimeAsync(times.behind - times.wait);

  const task = start(0, priority);
  await vi.runAllTimersAsync();
  return !(await task).error;
}

test.each([
  [999, true],
  [1000, false],
])("under overload, a request needs time left to run: after %i ms, admitted is %s", async (wait, expected) => {
  await finish(3000, 3000);
  expect(await isAdmitted({ wait, behind: 3000 })).toBe(expected);
});

test.each(["renewal", "release", "cleanup"] as const)("under overload, a %s still runs late", async (kind) => {
  await finish(3000, 3000);
  expect(await isAdmitted({ wait: 3000, behind: 3000 }, Priority[kind])).toBe(true);
});

test("a slow database is not overloaded while its tasks end in time", async () => {
  await finish(2500, 2500);
  expect(await isAdmitted({ wait: 2500, behind: 2500 })).toBe(true);
});

test("one task that hung does not get the requests behind it rejected", async () => {
  await finish(10);
  expect(await isAdmitted({ wait: 3000, behind: 10_000 })).toBe(true);
});

test("one stall of several tasks does not get the requests behind them rejected", async () => {
  limiter = new Limiter({ slots: 2, slotTtl: Infinity }, "Check it");
  await finish(10);
  for (const runTime of [6000, 6000]) void start(runTime);
  await vi.advanceTimersByTimeAsync(4000);

  const tasks = [start(10), start(10), start(10)];
  await vi.runAllTimersAsync();
  for (const task of tasks) expect((await task).error).toBeUndefined();
});

test("a request that has just arrived runs however slow the database is", async () => {
  await finish(10_000);
  expect(await isAdmitted({ wait: 99, behind: 10_000 })).toBe(true);
});

test.each([
  [29_999, false],
  [30_000, true],
])("an overload ends 30 s after the last late task: after %i ms, admitted is %s", async (elapsed, expected) => {
  await finish(3000, 3000);
  await vi.advanceTimersByTimeAsync(elapsed - 3000);
  expect(await isAdmitted({ wait: 3000, behind: 3000 })).toBe(expected);
});

test.each([
  ["release", ["resumed", "release", "request"]],
  ["request", ["release", "resumed", "request"]],
  ["cleanup", ["release", "resumed", "request"]],
] as const)("if a %s takes its slot again, the order is %j", async (kind, expected) => {
  const order: string[] = [];
  void limiter.run({}, Priority[kind], async (slot) => {
    slot.giveUp();
    void start(100);
    void limiter.run({}, Priority.request, async () => order.push("request"));
    await slot.retake();
    order.push("resumed");
  });
  void limiter.run({}, Priority.release, async () => order.push("release"));

  await vi.runAllTimersAsync();

  expect(order).toEqual(expected);
});
