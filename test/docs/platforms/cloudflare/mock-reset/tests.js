// These run inside Cloudflare's Vitest plugin.
import { exports } from "cloudflare:workers";
import { lead } from "holdfast/leader";
import { beforeEach, expect, test, vi } from "vitest";
import { locks, resetLocks } from "./locks.mock.js";
import { state } from "./worker.js";

const PATIENCE = { timeout: 30_000 };

const send = async () => (await exports.default.fetch("http://localhost/")).text();

beforeEach(resetLocks);

test("a holder and a waiter finish on the old backend", async () => {
  Object.assign(state, { isPaused: true, arrived: 0 });
  const responses = Promise.all([send(), send()]);
  await expect.poll(() => state.arrived, PATIENCE).toBe(2);

  resetLocks();

  expect(await locks.tryAcquire("job")).not.toBeNull();
  state.isPaused = false;
  expect(await responses).toEqual(["done", "done"]);
});

test.each([
  ["a reset", resetLocks],
  ["close", locks.close],
])("%s leaves a request's cleanup alone", async (_, endTest) => {
  resetLocks({ maxAttempts: 1 }).next("fail", { times: Infinity });
  expect(await send()).toBe("BACKEND");

  await endTest();

  resetLocks();
  expect(await send()).toBe("done");
});

test("close stops the test's own leader", async () => {
  const service = { start: vi.fn(), stop: vi.fn() };
  const leading = lead(locks, "job", service);
  await expect.poll(() => service.start, PATIENCE).toHaveBeenCalled();

  await locks.close();

  await leading;
  expect(service.stop).toHaveBeenCalledOnce();
});

test("the hook revives the closed locks", async () => {
  expect(await send()).toBe("done");
});
