// These run inside Cloudflare's Vitest plugin.
import { exports } from "cloudflare:workers";
import { createLocks } from "holdfast";
import { memory } from "holdfast/memory";
import { afterEach, describe, expect, test, vi } from "vitest";
import { APIS, REQUESTS } from "./worker.js";

afterEach(() => {
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

async function expectAllServed(path) {
  const bodies = Array.from({ length: REQUESTS }, (_, index) => `${index}`);
  const responses = bodies.map((body) => exports.default.fetch(`http://localhost/${path}`, { method: "POST", body }));

  expect(await Promise.all(responses.map(async (response) => (await response).text()))).toEqual(bodies);
}

describe.each(["request", "module"])("with one locks object per %s", (scope) => {
  test.each(Object.keys(APIS))("competing requests take turns in %s", (api) => expectAllServed(`${api}/${scope}`));
});

test("competing requests take turns on a fake date", async () => {
  vi.setSystemTime("2030-01-01");
  await expectAllServed("request/date");
});

test.each([
  ["fake timers", (timer) => timer],
  ["fake timers behind a wrapper", (timer) => (callback, delay) => timer(callback, delay)],
])("callers in one request take turns in order and without a delay, on %s", async (_, wrap) => {
  vi.useFakeTimers({ now: 0 });
  vi.stubGlobal("setTimeout", wrap(setTimeout));
  const locks = createLocks(memory());
  const work = () => new Promise((resolve) => setTimeout(() => resolve(Date.now()), 100));

  const calls = [1, 2, 3].map(() => locks.request("job", work));
  await vi.advanceTimersByTimeAsync(300);
  expect(await Promise.all(calls)).toEqual([100, 200, 300]);
  expect(vi.getTimerCount()).toBe(0);
});

function takeTurns() {
  const locks = createLocks(memory());
  return Promise.all([1, 2].map((turn) => locks.request("job", () => scheduler.wait(20).then(() => turn))));
}

test("a waiter does not spin on a setTimeout that skips short delays", async () => {
  const startTimer = setTimeout;
  const MAX_SKIPS = 1000;
  let skips = 0;
  vi.stubGlobal("setTimeout", (callback, delay) => {
    if (delay > 10 || skips === MAX_SKIPS) return startTimer(callback, delay);

    skips += 1;
    return queueMicrotask(callback);
  });

  expect(await takeTurns()).toEqual([1, 2]);
  expect(skips).toBeLessThan(MAX_SKIPS);
});

test("a waiter leaves no interval behind", async () => {
  vi.stubGlobal("setInterval", vi.fn(setInterval.bind(globalThis)));
  vi.stubGlobal("clearInterval", vi.fn(clearInterval.bind(globalThis)));

  await takeTurns();
  const timers = setInterval.mock.results.map(({ value }) => value);
  expect(timers).not.toEqual([]);
  await expect.poll(() => clearInterval.mock.calls.flat(), { timeout: 30_000 }).toEqual(timers);
});

test("the waiters of one request share an interval", async () => {
  vi.stubGlobal("setInterval", vi.fn(setInterval.bind(globalThis)));
  const locks = createLocks(memory());

  await Promise.all(Array.from({ length: 20 }, () => locks.request("job", () => scheduler.wait(1))));
  expect(setInterval).toHaveBeenCalledOnce();
});
