import { atLeast, equal, rejectsWithCode } from "../../../src/conformance/assert.ts";
import type { Scenario } from "./fixture.ts";
import type { Interceptor } from "./tap.ts";
import { createTap, loseReply, loseRequest, onFirstRequest, passThrough } from "./tap.ts";

const LOSSES: readonly (readonly [what: string, intercept: Interceptor])[] = [
  ["the reply", loseReply],
  ["the request", loseRequest],
];

/** A retry recovers from one lost request or reply, whether or not the request was executed. */
export function testLostReplies(scenario: Scenario): void {
  for (const [what, lost] of LOSSES) {
    for (const fence of [true, false]) {
      const how = `${what} is lost, ${fence ? "with" : "without"} fencing`;

      scenario(
        `acquire succeeds although ${how}`,
        async ({ transport, open, otherLocks, fair, assertTaken, assertFree }) => {
          const tapped = createTap(transport, onFirstRequest(lost));
          const lease = await open(tapped.transport, { fence }).acquire("a", { owner: "me", wait: "1m" });
          await assertTaken("a", "after acquire()");
          const [holder] = (await otherLocks.query("a")).holders;
          equal(holder?.owner, "me", "the owner in the backend");
          if (fence || !fair) equal(holder?.fence, fence ? lease.fence : undefined, "the fencing token in the backend");

          equal(await lease.verify(), true, "verify()");
          equal(await lease.release(), true, "release()");
          await assertFree("a", "after the release");
        },
      );

      scenario(`tryAcquire leaves nothing behind when ${how}`, async (fixture) => {
        const { transport, open, assertFree, waitUntil, cleanedUp } = fixture;
        const tapped = createTap(transport, onFirstRequest(lost));
        const call = open(tapped.transport, { fence }).tryAcquire("a", { waitUntil });
        await rejectsWithCode(call, "BACKEND", "tryAcquire() without a response");
        await cleanedUp();
        await assertFree("a", "after the cleanup");
      });

      scenario(`a lease's requests succeed although ${how}`, async ({ transport, open, otherLocks, assertFree }) => {
        const tapped = createTap(transport);
        const lease = await open(tapped.transport, { fence }).acquire("a", { ttl: "20s" });
        const loseNext = () => {
          const next = tapped.requests.length + 1;
          tapped.intercept = (request, number) => (number === next ? lost : passThrough)(request, number);
        };

        loseNext();
        await lease.extend("60s");
        atLeast(lease.remaining(), 30_000, "remaining() after extend()");
        atLeast((await otherLocks.query("a")).remaining, 30_000, "milliseconds left in the backend");

        loseNext();
        equal(await lease.verify(), true, "verify()");

        loseNext();
        equal(await lease.release(), true, "release()");
        await assertFree("a", "after the release");
      });
    }

    scenario(
      `query and forceRelease succeed although ${what} is lost`,
      async ({ transport, open, locks, assertFree }) => {
        await locks.acquire("a", { owner: "me" });

        // Lose every third, because forceRelease sends requests in pairs and would never finish if every other one were
        // lost.
        const everyThird: Interceptor = (request, number) => (number % 3 === 1 ? lost : passThrough)(request, number);
        const operator = open(createTap(transport, everyThird).transport);
        equal((await operator.query("a")).holders[0]?.owner, "me", "the owner from query()");
        equal(await operator.forceRelease("a"), true, "forceRelease()");
        equal((await operator.query("a")).held, false, "held after forceRelease()");
        await assertFree("a", "after forceRelease()");
      },
    );

    scenario(`request succeeds although every other time ${what} is lost`, async (fixture) => {
      const { transport, open, assertFree, isQuorum } = fixture;
      // A quorum follows each failed attempt with a release, so every other request would be every attempt.
      const period = isQuorum ? 3 : 2;
      const everyOther: Interceptor = (request, number) =>
        (number % period === 1 ? lost : passThrough)(request, number);
      const locks = open(createTap(transport, everyOther).transport);
      for (let turn = 0; turn < 3; turn++) {
        equal(await locks.request("a", { wait: "1m" }, () => turn), turn, "what request() resolves to");
        await assertFree("a", "after request()");
      }
    });
  }
}
