/** Checks that the examples in docs/tasks/semaphores.md and docs/operate/runbook.md do what they promise, not only that they run. */
import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing/virtual-clock.ts";
import { AsyncFunction, findSample } from "../../support/docs/samples.ts";

test("the rate limit example stays within its limit per minute across all callers", async () => {
  const clock = virtualClock();
  const store = memory({ clock });
  const sample = findSample("docs/tasks/semaphores.md", "limit: 60");
  const began: number[] = [];
  const fetchRates = async () => void began.push(clock.monotonic());
  const call = new AsyncFunction("locks", "fetchRates", sample.replace("limit: 60", "limit: 4"));
  const calls = Array.from({ length: 10 }, () => call(createLocks(store, { clock }), fetchRates));
  await clock.runUntilSettled(Promise.all(calls));
  const apart = began.slice(4).map((at, index) => at - (began[index] as number));
  expect(apart).toHaveLength(6);
  expect(Math.min(...apart)).toBeGreaterThanOrEqual(60_000);
});

test("force-releasing a prefix frees only the locks under it", async () => {
  const locks = createLocks(memory());
  for (const name of ["import:a", "import:b", "importer"]) await locks.acquire(name);
  const sample = findSample("docs/operate/runbook.md", "locks.list()");
  await new AsyncFunction("locks", sample)(locks);
  const left: string[] = [];
  for await (const { name } of locks.list()) left.push(name);
  expect(left).toEqual(["importer"]);
});

test("a nested read lock works until a writer queues, and then times out", async () => {
  const clock = virtualClock();
  const locks = createLocks(memory({ clock }), { clock });
  const readAgain = () => clock.runUntilSettled(locks.request("cache", { mode: "shared" }, () => "read"));
  const outer = await locks.acquire("cache", { mode: "shared" });
  expect(await readAgain()).toBe("read");

  const writer = locks.request("cache", { wait: "2m" }, () => {});
  await clock.advance(2000);
  await expect(readAgain()).rejects.toMatchObject({ code: "TIMEOUT" });
  await outer.release();
  await clock.runUntilSettled(writer);
});

test("the body of a wrapped generator runs without the lock", async () => {
  await using locks = createLocks(memory());
  async function* isHeld() {
    yield (await locks.query("rows")).held;
  }
  const generator = await locks.wrap(isHeld, { name: "rows" })();
  expect((await generator.next()).value).toBe(false);
});
