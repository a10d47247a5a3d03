/** Checks how the ports of both migration guides give up, or do not, in virtual time. */
import { expect, test } from "vitest";
import { sampleBody } from "../../support/docs/samples.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";
import { optionsInRow, optionsInSample, PAGE } from "./ports/page.ts";

const PYTHON = "docs/migrating/python.md";
const HOUR = 3_600_000;

/** Calls `acquireOrNull` as the port of `acquire(timeout=3)`, while another process holds the lock for `ms`. */
async function acquireBehindHolder(ms: number): Promise<unknown> {
  const app = new SimulatedApp();
  await app.run('await locks.request("slot", work);', { work: () => app.sleep(ms) }, 1);

  const port = `${sampleBody(PAGE, "function acquireOrNull")}return acquireOrNull("slot", options);`;
  const { state, value } = await app.run(port, { options: optionsInRow(PYTHON, "`acquire(timeout=3)`") }, 6000);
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
  const lease = await locks.acquire("job", { ...optionsInRow(PYTHON, "`auto_renewal=True`"), ...advice });

  await clock.advance(`${minutes}m`);

  expect(lease.held).toBe(true);
});

test("the port of blocking=False waits out an outage", async () => {
  const app = new SimulatedApp();
  const options = optionsInRow(PYTHON, "`blocking=False`");
  app.outage(2500, "fail");

  const { value } = await app.run('return locks.tryAcquire("job", options);', { options }, 10_000);

  expect(value).toMatchObject({ name: "job" });
});

test("the port of retry_count makes that many attempts", async () => {
  const { clock, rival } = virtualLocks();
  await rival.acquire("job");

  const waiting = clock.runUntilSettled(rival.acquire("job", optionsInRow(PYTHON, "`retry_count=3`")));

  await expect(waiting).rejects.toMatchObject({ code: "TIMEOUT", attempts: 3 });
});

test.each(["fail", "hang"] as const)("counted attempts end in a lasting outage whose requests %s", async (fault) => {
  const app = new SimulatedApp({ wakeups: false });
  const options = await optionsInSample("redlock.using(");
  app.outage(HOUR, fault);

  const { state } = await app.run('await locks.acquire("job", options);', { options }, HOUR / 6);

  expect(state).toMatchObject({ code: "BACKEND" });
});
