/** Counts the requests of a release while Upstash is down, in virtual time. */
import { expect, test } from "vitest";
import { upstash } from "../../adapters/upstash.ts";
import { createLocks } from "../../src/index.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";

/** The delays between retries are random, so the figures cover this many runs. */
const RUNS = 200;

async function countRequests(seed: number): Promise<{ untilResolved: number; total: number }> {
  const clock = virtualClock(seed);
  let isDown = false;
  let sent = 0;

  async function fetch(): Promise<Response> {
    if (!isDown) return Response.json({ result: "1700000000000000" });

    sent++;
    return new Response("Bad Gateway", { status: 502 });
  }

  const locks = createLocks(upstash({ url: "https://example.test", token: "local", fetch }), { clock });
  const startedAt = clock.monotonic();
  await clock.runUntilSettled(
    locks.request("job", () => {
      isDown = true;
    }),
  );
  const untilResolved = sent;

  await clock.advance(startedAt + 30_000 - clock.monotonic());
  return { untilResolved, total: sent };
}

test("a release during an outage sends 6 to 10 requests before its call resolves, and at most 24", {
  timeout: 120_000,
}, async () => {
  const runs = [];
  for (let seed = 1; seed <= RUNS; seed++) runs.push(await countRequests(seed));

  const untilResolved = runs.map((run) => run.untilResolved);
  const figures = [Math.min(...untilResolved), Math.max(...untilResolved), Math.max(...runs.map((run) => run.total))];

  expect(figures).toEqual([6, 10, 24]);
});
