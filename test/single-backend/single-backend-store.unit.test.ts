// The requests that the store of a single backend chooses for a forced release, a steal and a cleanup.
import { describe, expect, onTestFinished, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type Lease, type Transport } from "../../src/index.ts";
import { quorum } from "../../src/quorum.ts";
import { failsWith, outcome } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { createTimedLocks } from "../support/virtual/timed-locks.ts";
import { LOST_REPLY } from "../support/virtual/wire.ts";

describe.each([
  ["on one server", 1],
  ["on a quorum", 3],
])("forceRelease with a condition %s", (_, size) => {
  interface Interruption {
    /** Which of the operator's requests is affected, starting at 1. */
    nth: number;
    /** Runs before that request. */
    before?(): Promise<unknown>;
    losesResponse?: boolean;
  }

  function setUp({ nth, before, losesResponse }: Interruption) {
    const servers = Array.from({ length: size }, () => memory());
    let sent = 0;
    let interruption: Promise<unknown> | undefined;
    const withInterruption = (server: Transport): Transport => ({
      ...server,
      async eval(...args) {
        const isChosen = ++sent === nth;
        if (isChosen) interruption = before?.();
        await interruption;
        const reply = await server.eval(...args);
        return isChosen && losesResponse ? Promise.reject(new Error("ECONNRESET")) : reply;
      },
    });
    const open = (transports: Transport[]) =>
      createLocks(size === 1 ? transports[0]! : quorum(transports, { maxTtl: 0 }), { retry: { min: 1 } });

    const locks = open(servers);
    const operator = open(servers.map(withInterruption));
    onTestFinished(async () => void (await Promise.all([locks.close(), operator.close()])));
    return { locks, operator, interruptionEnds: () => interruption };
  }

  const requests = Array.from({ length: 5 * size }, (_, index) => index + 1);
  const conditions = { owner: () => ({ owner: "old" }), fence: ({ fence }: Lease) => ({ fence }) };

  test.each(["owner", "fence"] as const)("by %s frees the lock, whichever response is lost", async (by) => {
    for (const nth of requests) {
      const { locks, operator } = setUp({ nth, losesResponse: true });
      const oldLease = await locks.acquire("x", { owner: "old" });

      const freed = await operator.forceRelease("x", conditions[by](oldLease));

      expect(freed, `request ${nth}`).toBe(true);
      expect(await locks.tryAcquire("x"), `request ${nth}`).not.toBeNull();
    }
  });

  test.each(["owner", "fence"] as const)("by %s never frees a later holder, whenever it arrives", async (by) => {
    for (const nth of requests) {
      let nextLease: Lease | null | undefined;
      async function changeHolder(): Promise<void> {
        await oldLease.release();
        nextLease = await locks.tryAcquire("x", { owner: "next" });
      }
      const { locks, operator, interruptionEnds } = setUp({ nth, before: changeHolder });
      const oldLease = await locks.acquire("x", { owner: "old" });

      const freed = await operator.forceRelease("x", conditions[by](oldLease));
      await interruptionEnds();

      // If the operator came first, there is no later holder.
      expect(nextLease ? await nextLease.verify() : freed, `before request ${nth}`).toBe(true);
    }
  });
});

test("a steal takes the lock from a holder that arrived after its query", async () => {
  const { clock, locks, network, rival } = virtualLocks();
  const first = await rival.acquire("x");
  network.treat = ({ command }) => (command === "force" ? { requestDelay: 10 } : undefined);

  const stealing = locks.acquire("x", { steal: true });
  await clock.advance(5);
  await first.release();
  const second = await rival.acquire("x");

  expect((await clock.runUntilSettled(stealing)).fence).toBeGreaterThan(second.fence);
  expect(await second.verify()).toBe(false);
});

describe("the cleanup of a request that was in flight when the wait ended", () => {
  test("takes two requests with fencing", async () => {
    const { clock, locks, rival, network } = createTimedLocks();
    await rival.acquire("x");
    network.treat = ({ nth }) => ({ responseDelay: nth === 1 ? 0 : 2000 });

    await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire("x", { wait: "1s" })));
    await clock.advance(10_000);

    expect(network.sent("release")).toBe(2);
  });

  test.for([true, false])("only goes without a forbidden record if it has no fencing: %s", async (fence) => {
    const { clock, locks, network, rival } = createTimedLocks(undefined, { fence });
    const forbidden = { refuses: new Error("NOPERM No permissions to access a key") };
    network.treat = ({ command, keys }) => {
      if (command !== "release") return LOST_REPLY;
      return keys.length > 1 ? forbidden : undefined;
    };
    const controller = new AbortController();
    clock.timer(100, () => controller.abort());

    await clock.runUntilSettled(outcome(locks.acquire("x", { signal: controller.signal })));
    await clock.advance(10_000);

    expect(await rival.query("x")).toMatchObject({ held: fence });
    expect(network.calls.find(({ command }) => command === "release")?.keys).toHaveLength(fence ? 2 : 1);
  });
});
