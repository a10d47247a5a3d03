// Runs the examples from the docs in workerd, in real time and with their own `ttl` and `wait`.
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test, vi } from "vitest";
import { SYNC_PATH } from "../../support/docs/walkthroughs.ts";
import {
  type Sample,
  startD1Sample,
  startSample,
  walkthroughWorker,
  withWaiting,
} from "../../support/docs/worker-samples.ts";

const LONG = { timeout: 120_000 };

interface Program {
  name: string;
  start(work: () => unknown): Promise<Sample>;
  call(sample: Sample): Promise<unknown>;
  answer: unknown;
}

describe.each<Program>([
  {
    name: "the walkthrough",
    start: (work) => startSample(withWaiting(walkthroughWorker()), work),
    call: ({ fetchText }) => fetchText(SYNC_PATH, { method: "POST" }),
    answer: "200 Synced\n",
  },
  {
    name: "the D1 example",
    start: startD1Sample,
    call: ({ fetchText }) => fetchText("/"),
    answer: "200 Updated",
  },
])("$name", ({ start, call, answer }) => {
  test("serves a second caller that waits for 15 s of work", LONG, async () => {
    const work = vi.fn().mockImplementationOnce(() => sleep(15_000));
    const sample = await start(work);
    expect(await Promise.all([call(sample), call(sample)])).toEqual([answer, answer]);
    expect(work).toHaveBeenCalledTimes(2);
  });

  test("serves the next caller after the holder was killed", LONG, async () => {
    const work = vi.fn().mockReturnValueOnce(new Promise(() => {}));
    const sample = await start(work);
    call(sample).catch(() => {});
    await expect.poll(() => work.mock.calls.length).toBeGreaterThan(0);
    await sample.restart();
    expect(await call(sample)).toEqual(answer);
    expect(work).toHaveBeenCalledTimes(2);
  });
});
