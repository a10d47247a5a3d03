import { expect, onTestFinished, test } from "vitest";
import { createNodeProject } from "../../support/docs/node-project.ts";
import { findSample } from "../../support/docs/samples.ts";
import { startProcess } from "../../support/processes/start.ts";
import { startRedis } from "../../support/servers/redis.ts";

const PAGE = "docs/start/first-lock.md";

const bug = findSample("charge.mjs");
const runBug = findSample(PAGE, "charge.mjs 1");
const chargedTwice = findSample(PAGE, "charged invoice:1");
const fix = findSample(PAGE, "locks.request(invoice");
const runFix = findSample(PAGE, "charge.mjs 2");
const chargedOnce = findSample(PAGE, "charged invoice:2");

/** Runs the script, with a payment that lasts until `condition` holds, so that the processes always overlap. */
async function outputOf(script: string, command: string, condition: string): Promise<string[]> {
  const payment = `await redis.incr("paying"); while (!(${condition})) await sleep(10);`;
  expect(script).toMatch(/await sleep\(\d+\);/);
  const folder = createNodeProject({ "charge.mjs": script.replace(/await sleep\(\d+\);/, payment) });
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  return linesOf(await startProcess(folder, ["/bin/sh", "-ec", command], { REDIS_URL: redis.url }).succeeds());
}

const linesOf = (text = "") => text.trimEnd().split("\n").sort();

test("the invoice example charges twice without a lock", { timeout: 60_000 }, async () => {
  expect(await outputOf(bug, runBug, '(await redis.get("paying")) === "2"')).toEqual(linesOf(chargedTwice));
});

test("the invoice example charges once with the lock", { timeout: 60_000 }, async () => {
  const fixed = bug.replace(/^async function charge.*/ms, () => fix);
  expect(await outputOf(fixed, runFix, "(await locks.query(invoice)).waiting")).toEqual(linesOf(chargedOnce));
});

test("the invoice example does not charge once its lock is lost", { timeout: 60_000 }, async () => {
  const losesLock = fix.replace('"already paid";', "$& await locks.close();");
  const script = bug.replace(/^async function charge.*/ms, () => losesLock);

  // A payment would end the process successfully.
  await expect(outputOf(script, "node charge.mjs 3", "process.exit()")).rejects.toThrow("LockLostError");
});
