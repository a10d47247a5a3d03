// `fresh` calls of both versions wait for the same lock, as in a rolling deploy.
import { describe, expect, test, vi } from "vitest";
import { sleep } from "../../support/virtual/faults-and-timing.ts";
import { virtualObject } from "../../support/virtual/object.ts";
import { PAIRS, released, today, type Version } from "./versions.ts";

function setUp() {
  const { clock, connect } = virtualObject();
  function trigger(version: Version, work: () => unknown, options?: { onFailure: "fail" }): Promise<unknown> {
    const locks = version.createLocks(connect({}, version).transport, { clock });
    const all = { fresh: true, keep: "10s", wait: "1m", ...options } as const;
    return version.singleFlight(locks, "x", all, work).catch((error) => error.code ?? error.message);
  }
  const fail = vi.fn(() => sleep(clock, 3000).then(() => Promise.reject(new Error("broken"))));
  return { clock, trigger, fail };
}

describe.each(PAIRS)("a failure that $holder stores", ({ ours, theirs }) => {
  test("does not reach a trigger of the other version that arrived during its run", async () => {
    const { clock, trigger, fail } = setUp();
    const first = trigger(ours, fail, { onFailure: "fail" });
    await clock.advance(500);

    const second = trigger(theirs, () => "synced", { onFailure: "fail" });

    expect(await clock.runUntilSettled(Promise.all([first, second]))).toEqual(["broken", "synced"]);
  });
});

test("triggers of both versions share one further run, although it fails", async () => {
  const { clock, trigger, fail } = setUp();
  void trigger(today, fail);
  await clock.advance(500);

  const waiting = [released, released, today, today].map((version) => trigger(version, fail));
  const outcomes = await clock.runUntilSettled(Promise.all(waiting));

  expect(outcomes.sort()).toEqual(["FAILED", "FAILED", "FAILED", "broken"]);
});
