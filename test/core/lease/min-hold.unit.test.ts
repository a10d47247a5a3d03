// The limits of `minHold`, such as the cases in which it does not stop a second instance from running the same cron job.
import { expect, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, type Transport } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing/virtual-clock.ts";
import { failsWith } from "../../support/outcome.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";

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

const HOUR = 3_600_000;

test("a live holder with a minHold of 12 hours counts down for four hours", async () => {
  const clock = virtualClock();
  const locks = createLocks(memory({ clock }), { clock });
  const hoursLeft = async () => Number((await locks.query("job")).remaining) / HOUR;
  await locks.acquire("job", { minHold: "12h", maxHold: Infinity, renew: true });

  await clock.advance(3.5 * HOUR);
  expect(await hoursLeft()).toBeCloseTo(8.5);

  await clock.advance(0.6 * HOUR);
  expect(await hoursLeft()).toBeGreaterThan(11);
  await locks.close();
});

test("the error for a long minHold only suggests valid values", async () => {
  const { message } = await failsWith("OPTIONS", createLocks(memory()).acquire("job", { minHold: "7d" }));
  const suggestions = message.match(/(?<=")\d+[a-z]+(?=".*but got)/g) ?? [];

  expect(suggestions).not.toEqual([]);
  for (const minHold of suggestions) expect(() => createLocks(memory(), { minHold })).not.toThrow();
});
