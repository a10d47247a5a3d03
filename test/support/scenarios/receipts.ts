import { equal, rejectsWithCode } from "../../../src/conformance/assert.ts";
import type { Scenario } from "./fixture.ts";
import { createTap, executeTwice } from "./tap.ts";

const KINDS = [
  ["with fencing", { ttl: "30s" }],
  ["without fencing", { ttl: "30s", fence: false }],
  ["with a long TTL", { ttl: "5m" }],
] as const;

/** A release tells a lock that was lost from one that its own earlier copy has freed. */
export function testReceipts(scenario: Scenario): void {
  for (const [how, options] of KINDS) {
    scenario(`a repeated release reports that its key was deleted, ${how}`, async ({ transport, open, remove }) => {
      const locks = open(createTap(transport, executeTwice).transport, options);

      const request = locks.request("a", { renew: false }, (lease) => remove(lease));
      const error = await rejectsWithCode(request, "LOST", "request() whose key was deleted");
      equal(error.reason, "deleted", "the loss reason");
    });

    scenario(`a release is recognized if it is repeated after later holders, ${how}`, async (fixture) => {
      const { transport, open, otherLocks } = fixture;
      const tapped = createTap(transport);
      const lease = await open(tapped.transport, options).acquire("a");

      // Only once, because more holders for each server of a quorum and each retry would slow one another down.
      let laterHolders: Promise<void> | undefined;
      const takeTurn = () => otherLocks.request("a", () => {});
      tapped.intercept = async (request) => {
        await request();
        laterHolders ??= takeTurn().then(takeTurn);
        await laterHolders;
        return request();
      };
      equal(await lease.release(), true, "release()");
    });
  }

  scenario("only one of two leases that are restored from a token releases it", async ({ locks, otherLocks }) => {
    const { name, token } = await locks.acquire("a");
    const [first, second] = [otherLocks.restore({ name, token }), otherLocks.restore({ name, token })];
    equal(await second.verify(), true, "verify() of the second lease");

    equal(await first.release(), true, "release() of the first lease");
    equal(await second.release(), false, "release() of the second lease");
  });
}
