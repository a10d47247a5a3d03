// The cases in which `minHold` does not stop a second instance from running the same cron job.
import { expect, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type Transport } from "../../src/index.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { virtualLocks } from "../support/virtual/locks.ts";

test.each([
  { minHold: "2s", runs: 2 },
  { minHold: "5s", runs: 1 },
])("with a minHold of $minHold, a request that arrives just within commandTimeout makes $runs run(s)", async (row) => {
  const { clock, network, locks, rival } = virtualLocks({ commandTimeout: "5s" });
  network.treat = ({ command }) => (command === "acquire" ? { requestDelay: 4900 } : undefined);
  const options = { skipIfHeld: true, minHold: row.minHold };
  const job = vi.fn();

  await clock.runUntilSettled(Promise.all([rival, locks].map((instance) => instance.request("job", options, job))));

  expect(job).toHaveBeenCalledTimes(row.runs);
});

test("a job runs again within minHold after a failover to a replica that missed the lock", async () => {
  const clock = virtualClock();
  const replica = memory({ clock });
  let primary = memory({ clock });
  const backend: Transport = { set: (...args) => primary.set(...args), eval: (...args) => primary.eval(...args) };
  const job = vi.fn();
  const runOnNewInstance = () =>
    createLocks(backend, { clock }).request("job", { skipIfHeld: true, minHold: "50s" }, job);

  await runOnNewInstance();
  await runOnNewInstance();
  expect(job).toHaveBeenCalledTimes(1);

  primary = replica;
  await runOnNewInstance();
  expect(job).toHaveBeenCalledTimes(2);
});
