import { equal, ok, rejectsWithCode } from "./assert.ts";
import type { Scenario, TimedScenario } from "./fixture.ts";
import { beforeExpiry, unlessExpired } from "./pace.ts";
import { createTap } from "./tap.ts";
import { sleep, until } from "./time.ts";

/** `close`, with and without a grace period. */
export function testClosing(scenario: Scenario, timed: TimedScenario): void {
  scenario(
    "close rejects pending waits and cleans up after them",
    async ({ transport, open, otherLocks, assertFree }) => {
      const holder = await otherLocks.acquire("a");
      const locks = open(transport);
      const waits = [locks.acquire("a"), locks.request("a", () => {}), locks.acquire("a", { wait: "1h" })];
      const failures = waits.map((wait) => rejectsWithCode(wait, "CLOSED", "a wait during close()"));

      await locks.close();
      await Promise.all(failures);
      await holder.release();
      await assertFree("a", "after the waits");
    },
  );

  scenario("calls after close reject without sending a request", async ({ transport, open }) => {
    const tapped = createTap(transport);
    const locks = open(tapped.transport);
    await locks.close();

    await rejectsWithCode(locks.acquire("a"), "CLOSED", "acquire() after close()");
    await rejectsWithCode(locks.tryAcquire("a"), "CLOSED", "tryAcquire() after close()");
    await rejectsWithCode(
      locks.request("a", () => {}),
      "CLOSED",
      "request() after close()",
    );
    await rejectsWithCode(
      locks.withOptions({ ttl: "20s" }).acquire("a"),
      "CLOSED",
      "acquire() of withOptions() after close()",
    );

    await locks.close();
    equal(tapped.requests.length, 0, "requests sent");
  });

  scenario(
    "close ends a lease, and leaves its lock until the holder releases it",
    async ({ transport, open, assertTaken, assertFree }) => {
      const locks = open(transport);
      const lease = await locks.acquire("a");
      const { signal } = lease;

      await locks.close();
      ok(signal.aborted, "the signal did not abort");
      const error = await rejectsWithCode(Promise.reject(signal.reason), "LOST", "the signal's reason");
      equal(error.reason, "closed", "the loss reason");
      equal(lease.held, false, "held");
      await assertTaken("a", "after close()");

      equal(await lease.release(), true, "release() after close()");
      await assertFree("a", "after the release");
    },
  );

  scenario(
    "closing during a callback keeps its lock until it returns, and rejects with its result",
    async ({ transport, open, assertTaken, assertFree }) => {
      const locks = open(transport);
      let closed: Promise<void> | undefined;
      const request = locks.request("a", async ({ signal }) => {
        closed = locks.close();
        await until(() => signal.aborted, "the signal did not abort");
        await assertTaken("a", "while the callback is running");
        return "done";
      });

      const error = await rejectsWithCode(request, "LOST", "request() during close()");
      equal(error.reason, "closed", "the loss reason");
      equal(error.result, "done", "result");
      await closed;
      await assertFree("a", "after close()");
    },
  );

  timed(
    "leases are still renewed during the grace period",
    async ({ transport, open, assertTaken, assertFree }, ms) => {
      const locks = open(transport);
      let closed: Promise<void> | undefined;
      const result = locks.request("a", { ttl: ms(1500) }, async (lease) => {
        // close() resolves as soon as no lock is held, so it does not wait for the whole hour.
        closed = locks.close({ grace: "1h" });
        await sleep(ms(1800));
        await beforeExpiry(lease, async () => {
          equal(lease.held, true, "held during the grace period, after its TTL");
          await assertTaken("a", "during the grace period");
        });
        return "done";
      });

      equal(await unlessExpired(result), "done", "what request() resolves to");
      await closed;
      await assertFree("a", "after close()");
    },
  );

  scenario(
    "a lease stays valid after the grace period, until its holder releases it",
    async ({ transport, open, assertFree }) => {
      const locks = open(transport);
      const lease = await locks.acquire("a");

      const closed = locks.close({ grace: "200ms" });
      await until(() => lease.signal.aborted, "the signal did not abort");
      equal(lease.held, true, "held after the signal has aborted");

      equal(await lease.release(), true, "release() during close()");
      await closed;
      await assertFree("a", "after close()");
    },
  );

  scenario("locks are disposable", async ({ transport, open }) => {
    const locks = open(transport);
    await locks[Symbol.asyncDispose]();
    await rejectsWithCode(locks.acquire("a"), "CLOSED", "acquire() after the disposal");
  });

  scenario("closing stops renewals", async ({ transport, open }) => {
    const tapped = createTap(transport);
    const locks = open(tapped.transport);
    const lease = await locks.acquire("a", { ttl: "1s", renew: true });
    await until(() => tapped.requests.length > 1 || !lease.held, "nothing was renewed");

    await locks.close();
    const sent = tapped.requests.length;
    await sleep(500);
    equal(tapped.requests.length, sent, "requests sent after close()");
    await lease.release();
  });
}
