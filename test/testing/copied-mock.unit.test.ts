import { expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type LocksOptions } from "../../src/index.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { faulty } from "../../src/testing.ts";
import { rejection } from "../support/outcome.ts";

// The mock that the manual of 7711b79e had its readers copy. It must keep working, so do not update it.

const createBackend = () => faulty(memory({ wakeups: false }));

const locks = createLocks(createBackend());
const getLocks = () => locks;
const closeLocks = () => locks.close();

function resetLocks(options?: LocksOptions) {
  void locks.close(); // Not awaited, because an outage would delay it.

  const backend = createBackend();
  Object.assign(locks, createLocks(backend, options));
  return backend;
}

test("a mock that was copied from an earlier manual still resets and closes its locks", async () => {
  await locks.acquire("held");
  await singleFlight(locks, "cached", { keep: "1h" }, () => "old");
  const waiter = rejection(locks.acquire("held"));

  resetLocks();

  expect(await waiter).toMatchObject({ code: "CLOSED" });
  expect(await getLocks().tryAcquire("held")).not.toBeNull();
  expect(await singleFlight(locks, "cached", { keep: "1h" }, () => "new")).toBe("new");

  await closeLocks();
  await expect(locks.acquire("job")).rejects.toMatchObject({ code: "CLOSED" });
});
