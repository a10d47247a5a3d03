/** Checks what docs/start/how-locks-work.md says about its examples. */
import { setImmediate } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, type Lease } from "../../../src/index.ts";
import { AsyncFunction, sampleBody } from "../../support/docs/samples.ts";

test("the verify() example skips its step and rejects if the lock was force-released", async () => {
  await using locks = createLocks(memory());
  const request = (name: string, options: object, callback: (lease: Lease) => unknown) =>
    locks.request(name, options, async (lease: Lease) => {
      await locks.forceRelease(name);
      return callback(lease);
    });
  const charge = vi.fn();
  const example = new AsyncFunction("locks", "charge", sampleBody("docs/start/how-locks-work.md", "lease.verify()"));
  await expect(example({ request }, charge)).rejects.toMatchObject({ code: "LOST" });
  expect(charge).not.toHaveBeenCalled();
});

test.each([
  { statement: "return await", held: true },
  { statement: "return", held: false },
])("with $statement, the await using example holds its lock during the work: $held", async ({ statement, held }) => {
  await using locks = createLocks(memory());
  let wasHeld: boolean | undefined;
  async function fetchRates(): Promise<void> {
    await setImmediate();
    wasHeld = (await locks.query("rates")).held;
  }
  const body = sampleBody("docs/start/how-locks-work.md", "refreshRates").replace("return await", statement);

  await new AsyncFunction("locks", "fetchRates", body)(locks, fetchRates);

  expect(wasHeld).toBe(held);
});

test("the default prefix lists and force-releases the locks of a prefix that starts with it", async () => {
  const store = memory();
  await using locks = createLocks(store);
  await using preview = createLocks(store, { prefix: "lock:preview:" });
  const lease = await preview.acquire("job");

  for await (const { name } of locks.list()) await locks.forceRelease(name);
  expect(await lease.verify()).toBe(false);
});

test.each([
  { name: "job", held: false },
  { name: "preview:job", held: true },
])("while a longer prefix holds job, the default prefix finds $name held: $held", async ({ name, held }) => {
  const store = memory();
  await using locks = createLocks(store);
  await using preview = createLocks(store, { prefix: "lock:preview:" });

  await preview.acquire("job");

  expect(await locks.query(name)).toMatchObject({ held });
});
