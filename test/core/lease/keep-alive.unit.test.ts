/** What `waitUntil` covers for `acquire` and `tryAcquire`. */
import { expect, test } from "vitest";
import type { AcquireOptions } from "../../../src/index.ts";
import { failsWith } from "../../support/outcome.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";

/** `gaps` counts how often the runtime could have ended the request, because nothing was pending. */
function createCoveredLocks() {
  const cover = { pending: 0, gaps: 0 };
  function waitUntil(promise: Promise<unknown>): void {
    cover.pending++;
    void promise.then(() => {
      cover.pending--;
      if (cover.pending === 0) cover.gaps++;
    });
  }
  return { ...virtualLocks({ waitUntil }), cover };
}

test.each([
  { method: "acquire", names: "x" },
  { method: "tryAcquire", names: "x" },
  { method: "acquire", names: ["x", "y"] },
] as const)("$method of $names is covered from the call until its release has settled", async ({ method, names }) => {
  const { clock, network, locks, cover } = createCoveredLocks();
  network.treat = () => ({ responseDelay: 100 });

  const call = locks[method](names);
  expect(cover.pending).toBe(1);
  const lease = await clock.runUntilSettled(call);
  await clock.advance("5s");

  void lease?.release();
  await clock.advance(99);
  expect(cover).toEqual({ pending: 1, gaps: 0 });

  await clock.advance(1);
  expect(cover).toEqual({ pending: 0, gaps: 1 });
});

test("a forgotten lease is covered for 30 seconds after its grant, and stays held", async () => {
  const { clock, locks, rival, cover } = createCoveredLocks();
  await rival.acquire("x", { ttl: "5s" });
  const lease = await clock.runUntilSettled(locks.acquire("x"));

  await clock.advance(29_999);
  expect(cover).toEqual({ pending: 1, gaps: 0 });

  await clock.advance(1);
  expect(cover.pending).toBe(0);
  expect(await lease.verify()).toBe(true);
});

test.each<AcquireOptions>([{ ttl: "1m" }, { minHold: "1m" }, { renew: false }])(
  "a lease with %o does not renew, and is not covered",
  async (options) => {
    const { clock, locks, cover } = createCoveredLocks();

    await locks.acquire("x", options);
    await clock.advance(0);

    expect(cover.pending).toBe(0);
  },
);

test("a lost lease stays covered until its release, because the work may go on", async () => {
  const { clock, locks, rival, cover } = createCoveredLocks();
  const lease = await locks.acquire("x");

  await rival.forceRelease("x");
  expect(await lease.verify()).toBe(false);
  await clock.advance("1s");
  expect(cover.pending).toBe(1);

  await lease.release();
  await clock.advance(0);
  expect(cover.pending).toBe(0);
});

test.each([{ names: "x" }, { names: ["x", "y"] }])("a handover of $names ends the cover", async ({ names }) => {
  const { clock, locks, cover } = createCoveredLocks();

  (await locks.acquire(names)).handOver();
  await clock.advance(0);

  expect(cover.pending).toBe(0);
});

test("close ends the cover, and does not wait for it", async () => {
  const { clock, locks, cover } = createCoveredLocks();
  await locks.acquire("x");
  const began = clock.monotonic();

  await clock.runUntilSettled(locks.close());
  await clock.advance(0);

  expect(cover.pending).toBe(0);
  expect(clock.monotonic()).toBe(began);
});

test("the cover ends with a call that gets no lease", async () => {
  const { clock, locks, rival, cover } = createCoveredLocks();
  await rival.acquire("x", { ttl: "1m" });

  expect(await locks.tryAcquire("x")).toBeNull();
  await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire("x")));
  await clock.advance(0);

  expect(cover.pending).toBe(0);
});
