// Runs the Upstash Worker in real time, with its own `ttl` and `wait`.
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { startWorker } from "./worker.ts";

test("the Upstash Worker serves a second request that waits for 15 s of work", async () => {
  const work = vi.fn().mockImplementationOnce(() => sleep(15_000));
  const { fetchText } = await startWorker(work);
  expect(await Promise.all([fetchText("/"), fetchText("/")])).toEqual(["200 Synced\n", "200 Synced\n"]);
  expect(work).toHaveBeenCalledTimes(2);
});

test("the Upstash Worker serves the next request after the holder was killed", async () => {
  const work = vi.fn().mockReturnValueOnce(new Promise(() => {}));
  const { fetchText, restart } = await startWorker(work);
  fetchText("/").catch(() => {});
  await expect.poll(() => work.mock.calls.length).toBeGreaterThan(0);
  await restart();
  expect(await fetchText("/")).toBe("200 Synced\n");
});

test("the Upstash Worker fails without doing its work while Upstash is down", async () => {
  const work = vi.fn();
  const { fetchText } = await startWorker(work, () => true);
  expect(await fetchText("/")).toMatch(/^500 .*LockBackendError/s);
  expect(work).not.toHaveBeenCalled();
});
