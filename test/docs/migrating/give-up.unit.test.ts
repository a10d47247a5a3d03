/** Checks how the ports of both migration guides give up, or do not, in virtual time. */
import { expect, test } from "vitest";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";
import { ACQUIRE_OR_NULL, optionsInCell, optionsInSample, PAGE, SET_NX_PAGE } from "./ports/page.ts";

const HOUR = 3_600_000;

/** Calls `acquireOrNull` as the port of `acquire(timeout=3)`, while another process holds the lock for `ms`. */
async function acquireBehindHolder(ms: number): Promise<unknown> {
  const app = new SimulatedApp();
  await app.run('await locks.request("slot", work);', { work: () => app.sleep(ms) }, 1);

  const port = `${ACQUIRE_OR_NULL}return acquireOrNull("slot", options);`;
  const { state, value } = await app.run(port, { options: optionsInCell(PAGE, '`wait: "3s"`') }, 6000);
  expect(state).toBe("ended");
  return value;
}

test("acquireOrNull gets its turn after a short hold", async () => {
  expect(await acquireBehindHolder(2000)).toMatchObject({ name: "slot" });
});

test("acquireOrNull resolves to null after a long hold", async () => {
  expect(await acquireBehindHolder(4000)).toBe(null);
});

test.for([
  { minutes: 14, advice: {} },
  { minutes: 60, advice: { maxHold: Infinity } },
])("the port of auto_renewal with $advice keeps the lock for $minutes minutes", async ({ minutes, advice }) => {
  const { clock, locks } = virtualLocks();
  const lease = await locks.acquire("job", { ...optionsInCell(PAGE, "`renew: true`"), ...advice });

  await clock.advance(`${minutes}m`);

  expect(lease.held).toBe(true);
});

test("the port of blocking=False waits out an outage", async () => {
  const app = new SimulatedApp();
  const options = optionsInCell(PAGE, "`wait: 0,");
  app.outage(2500, "fail");

  const { value } = await app.run('return locks.tryAcquire("job", options);', { options }, 10_000);

  expect(value).toMatchObject({ name: "job" });
});

test("the options for three attempts make that many", async () => {
  const { clock, rival } = virtualLocks();
  await rival.acquire("job");

  const waiting = clock.runUntilSettled(rival.acquire("job", optionsInCell(SET_NX_PAGE, "`maxAttempts: 3")));

  await expect(waiting).rejects.toMatchObject({ code: "TIMEOUT", attempts: 3 });
});

test.each(["fail", "hang"] as const)("counted attempts end in a lasting outage whose requests %s", async (fault) => {
  const app = new SimulatedApp({ wakeups: false });
  const options = await optionsInSample("redlock.using(");
  app.outage(HOUR, fault);

  const { state } = await app.run('await locks.acquire("job", options);', { options }, HOUR / 6);

  expect(state).toMatchObject({ code: "BACKEND" });
});
