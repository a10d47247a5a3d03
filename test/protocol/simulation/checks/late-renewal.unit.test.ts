// Few seeds restore a token twice in one client, whose two leases then have the same events.
import { expect, test } from "vitest";
import type { ClientPlan, Plan, Restore, Take } from "../planner/plan.ts";
import { simulate } from "../run.ts";

const HAND_OVER: Take = {
  do: "acquire",
  after: 0,
  name: "a",
  ttl: 900,
  wait: 0,
  minHold: 0,
  maxHold: 900,
  fence: true,
  renew: false,
  maxAttempts: null,
  abortAfter: null,
  uses: [{ do: "handOver" }],
  end: "release",
};

function restoreTask({ renew }: { renew: boolean }): Restore {
  return { do: "restore", after: 10, renew, again: true, uses: [{ do: "sleep", ms: 3000 }], end: "release" };
}

/** The lease that is not renewed is lost after 900 ms. The other one's renewal at `at` has a slow response. */
function planWithSlowRenewal({ at, by }: { at: number; by: number }): Plan {
  const client: ClientPlan = {
    id: 0,
    wire: "plain",
    clock: { start: 0, offset: 0, rate: 1, late: 0, frozen: false },
    commandTimeout: 100,
    retry: { min: 50, max: 50 },
    programs: [[HAND_OVER], [restoreTask({ renew: true })], [restoreTask({ renew: false })]],
  };
  return {
    seed: 1,
    regime: "kept",
    names: ["a"],
    trip: 1,
    servers: [{ offset: 0, rate: 1 }],
    clients: [client],
    messages: [],
    mishaps: [{ kind: "slow-replies", at, whom: 0, ms: 1000, by }],
  };
}

test("a late renewal may extend a restored lease whose twin is lost", async () => {
  const { violations, tally } = await simulate(planWithSlowRenewal({ at: 1000, by: 150 }));

  expect(violations).toEqual([]);
  expect(tally.has("late renewal: extended a lease")).toBe(true);
});

test("a late renewal does not extend a lost lease whose token was restored twice", async () => {
  const { violations, tally } = await simulate(planWithSlowRenewal({ at: 100, by: 700 }));

  expect(violations).toEqual([]);
  expect(tally.has("late renewal: arrived after the lease was lost")).toBe(true);
});
