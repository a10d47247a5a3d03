/** Checks both ways in which docs/testing.md resets shared locks between tests. */
import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, type Locks } from "../../../src/index.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { faulty, virtualClock } from "../../../src/testing.ts";
import { exported } from "../../docs/exported.ts";
import { sampleOf } from "../../docs/fleet.ts";
import { AsyncFunction } from "../../docs/programs.ts";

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

test("resetLocks removes locks and results, and rejects waiters and users of the old instance", async () => {
  const modules = { holdfast: { createLocks }, "holdfast/memory": { memory } };
  const shared = exported<{ locks: Locks; resetLocks(): void }>("docs/testing.md", "resetLocks", modules);
  const old = shared.locks;
  await leaveState(old);
  const waiter = old.acquire("held").catch((error: unknown) => error);
  shared.resetLocks();
  expect(await waiter).toMatchObject({ code: "CLOSED" });
  await expect(old.acquire("other")).rejects.toMatchObject({ code: "CLOSED" });
  await expectFree(shared.locks);
  expect(await cached(shared.locks, "new")).toBe("new");
  await shared.locks.close();
});

test("resetLocks does not wait for the test's clock after a simulated outage", async () => {
  const clock = virtualClock();
  const network = faulty(memory({ clock }));
  const modules = { holdfast: { createLocks: () => createLocks(network, { clock }) }, "holdfast/memory": { memory } };
  const shared = exported<{ locks: Locks; resetLocks(): unknown }>("docs/testing.md", "resetLocks", modules);
  const old = shared.locks;
  network.next("fail", { times: Infinity });
  await expect(clock.runUntilSettled(old.tryAcquire("job"))).rejects.toMatchObject({ code: "BACKEND" });
  network.clear();
  await shared.resetLocks();
  expect(shared.locks).not.toBe(old);
});

test("force-releasing every listed lock frees them all, but keeps single-flight results", async () => {
  await using locks = createLocks(memory());
  await leaveState(locks);
  await new AsyncFunction("locks", sampleOf("docs/testing.md", "locks.list()"))(locks);
  await expectFree(locks);
  expect(await cached(locks, "new")).toBe("old");
});
