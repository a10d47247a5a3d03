// A single-flight call has one start and one deadline, however many steps it takes.
import { expect, test, vi } from "vitest";
import { singleFlight } from "../../src/single-flight.ts";
import { failsWith } from "../support/outcome.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";
import { virtualLocks } from "../support/virtual/locks.ts";

test("a call that is checking a result during close() does not compute", async () => {
  const { clock, locks } = virtualLocks();
  await singleFlight(locks, "x", { keep: "1h" }, () => "old");
  const compute = vi.fn();
  const accept = () => locks.close().then(() => false);
  await clock.runUntilSettled(failsWith("CLOSED", singleFlight(locks, "x", { keep: "1h", accept }, compute)));
  expect(compute).not.toHaveBeenCalled();
});

test("a call whose accept uses up its wait times out instead of blaming the backend", async () => {
  const { clock, locks, network } = virtualLocks();
  await singleFlight(locks, "x", { keep: "1h" }, () => "old");
  network.treat = () => ({ responseDelay: 30 });
  const accept = () => sleep(clock, 9960).then(() => false);
  const call = singleFlight(locks, "x", { keep: "1h", accept }, () => "new");
  expect(await clock.runUntilSettled(failsWith("TIMEOUT", call))).toMatchObject({ waited: 10_000 });
});

test("a call that joined another one times out, even if no time is left for its own request", async () => {
  const { clock, locks, rival, network } = virtualLocks();
  await rival.acquire("x", { owner: "rival" });
  network.treat = () => ({ responseDelay: 100 });
  const call = () =>
    failsWith(
      "TIMEOUT",
      singleFlight(locks, "x", { keep: "1h", wait: 300, share: true }, () => 1),
    );
  const [, joined] = await clock.runUntilSettled(Promise.all([call(), call()]));
  expect(joined).toMatchObject({ holder: "rival", waited: 300 });
});

test.each([-1000, -0.5, "-1s"] as const)(
  "a computed keep of %s returns the result and stores nothing",
  async (keep) => {
    const { locks } = virtualLocks();
    expect(await singleFlight(locks, "x", { keep: () => keep }, () => "first")).toBe("first");
    expect(await singleFlight(locks, "x", { keep: "1h" }, () => "second")).toBe("second");
  },
);
