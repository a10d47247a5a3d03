/** Checks both ways in which docs/testing.md resets shared locks between tests. */
import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, type Locks } from "../../../src/index.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { faulty, virtualClock } from "../../../src/testing.ts";
import { AsyncFunction, sampleBody, sampleExports } from "../../support/docs/samples.ts";

const MODULES = { holdfast: { createLocks }, "holdfast/memory": { memory }, "holdfast/testing": { faulty } };

const cached = (locks: Locks, value: string) => singleFlight(locks, "cached", { keep: "1h" }, () => value);

async function leaveState(locks: Locks): Promise<void> {
  await locks.acquire("held");
  await locks.acquire("semaphore", { limit: 2 });
  await locks.request("kept", { minHold: "1h" }, () => {});
  await cached(locks, "old");
}

async function expectFree(locks: Locks): Promise<void> {
  for (const name of ["held", "semaphore", "kept"]) expect(await locks.tryAcquire(name), name).not.toBeNull();
}

test("resetLocks removes locks and results, and rejects waiters and what was derived from the old instance", async () => {
  const shared = sampleExports<{ locks: Locks; resetLocks(): void }>("docs/testing.md", "resetLocks", MODULES);
  // node:test's `mock.module` also reads each export only once.
  const { locks, resetLocks } = shared;
  const [scoped, wrapped] = [locks.withOptions({}), locks.wrap(() => {}, { name: "other" })];
  await leaveState(locks);
  const waiter = locks.acquire("held").catch((error: unknown) => error);
  resetLocks();
  expect(await waiter).toMatchObject({ code: "CLOSED" });
  await expect(scoped.acquire("other")).rejects.toMatchObject({ code: "CLOSED" });
  await expect(wrapped()).rejects.toMatchObject({ code: "CLOSED" });
  await expectFree(locks);
  expect(await cached(locks, "new")).toBe("new");
  await locks.close();
});

test("the mock has the closeLocks of locks.ts", async () => {
  const mock = sampleExports<{ locks: Locks; closeLocks(): Promise<void> }>("docs/testing.md", "resetLocks", MODULES);

  await mock.closeLocks();

  await expect(mock.locks.acquire("job")).rejects.toMatchObject({ code: "CLOSED" });
});

test("resetLocks does not wait for the test's clock after a simulated outage", async () => {
  const clock = virtualClock();
  const network = faulty(memory({ clock }));
  const modules = { ...MODULES, holdfast: { createLocks: () => createLocks(network, { clock }) } };
  const shared = sampleExports<{ locks: Locks; resetLocks(): unknown }>("docs/testing.md", "resetLocks", modules);
  network.next("fail", { times: Infinity });
  await expect(clock.runUntilSettled(shared.locks.tryAcquire("job"))).rejects.toMatchObject({ code: "BACKEND" });
  network.clear();
  await shared.resetLocks();
  expect(await shared.locks.tryAcquire("other")).not.toBeNull();
});

test("force-releasing every listed lock frees them all, but keeps single-flight results", async () => {
  await using locks = createLocks(memory());
  await leaveState(locks);
  await new AsyncFunction("locks", sampleBody("docs/testing.md", "locks.list()"))(locks);
  await expectFree(locks);
  expect(await cached(locks, "new")).toBe("old");
});
