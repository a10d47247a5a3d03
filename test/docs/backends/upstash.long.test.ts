// Runs the Upstash Worker in real time, with a `wait` that outlasts its `ttl`.
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { startWorker } from "../../support/docs/upstash-worker.ts";
import { SYNC_PATH } from "../../support/docs/walkthroughs.ts";
import { walkthroughWorker, withWaiting } from "../../support/docs/worker-samples.ts";

const WAITING = withWaiting(walkthroughWorker("upstash"));
const SYNC = [SYNC_PATH, { method: "POST" }] as const;

test("the Upstash Worker serves a second request that waits for 15 s of work", async () => {
  const work = vi.fn().mockImplementationOnce(() => sleep(15_000));
  const { fetchText } = await startWorker(work, undefined, WAITING);
  expect(await Promise.all([fetchText(...SYNC), fetchText(...SYNC)])).toEqual(["200 Synced\n", "200 Synced\n"]);
  expect(work).toHaveBeenCalledTimes(2);
});

test("the Upstash Worker serves the next request after the holder was killed", async () => {
  const work = vi.fn().mockReturnValueOnce(new Promise(() => {}));
  const { fetchText, restart } = await startWorker(work, undefined, WAITING);
  fetchText(...SYNC).catch(() => {});
  await expect.poll(() => work.mock.calls.length).toBeGreaterThan(0);
  await restart();
  expect(await fetchText(...SYNC)).toBe("200 Synced\n");
});
