/** Runs each call of table.ts beside its port. The slower situations are in ports.long.test.ts. */
import { describe, expect, test } from "vitest";
import { comparisonFixture } from "./caller.ts";
import { expiresAfter, heldForRequests, leftoverLifetime, outageAtAcquisition, outageAtRelease } from "./situations.ts";
import { CALLS } from "./table.ts";

const { compare, runPort } = comparisonFixture();

describe.concurrent.for(CALLS.map((call) => [call.call, call] as const))("%s, and its port", ([, call]) => {
  test("with the lock held for one attempt, both run if they retry", async () => {
    const outcome = call.triesFor > 0 ? "ran" : "refused";

    expect(await compare(call, heldForRequests(1))).toEqual({ old: outcome, port: outcome });
  });

  test("with the lock held for six attempts, both run if they try for seconds", async () => {
    const outcome = call.triesFor > 1 ? "ran" : "refused";

    expect(await compare(call, heldForRequests(6))).toEqual({ old: outcome, port: outcome });
  });

  test("both wait out an outage of 2.5 seconds at the acquisition", async () => {
    expect(await compare(call, outageAtAcquisition(2500))).toEqual({ old: "ran", port: "ran" });
  });

  // On a busy machine, an old release can reach its own timeout first.
  test("with an outage of 2.5 seconds at the release, both run and the port succeeds", async () => {
    expect(await compare(call, outageAtRelease(2500))).toEqual({ old: expect.stringMatching(/^ran/), port: "ran" });
  });

  test("both have the same expiry", async () => {
    expect(await compare(call, expiresAfter(call.expiry))).toEqual({ old: true, port: true });
  });

  test("the port leaves no key behind for more than two hours", async () => {
    expect(await runPort(call, leftoverLifetime)).toBeLessThanOrEqual(2 * 3600);
  });
});
