import { expect, test } from "vitest";
import { singleFlight } from "../../../src/single-flight.ts";
import { rejection } from "../../support/outcome.ts";
import { closeLocks, locks, resetLocks } from "./copied-mock.ts";

test("a mock that was copied from an earlier manual still resets and closes its locks", async () => {
  await locks.acquire("held");
  await singleFlight(locks, "cached", { keep: "1h" }, () => "old");
  const waiter = rejection(locks.acquire("held"));

  resetLocks();

  expect(await waiter).toMatchObject({ code: "CLOSED" });
  expect(await locks.tryAcquire("held")).not.toBeNull();
  expect(await singleFlight(locks, "cached", { keep: "1h" }, () => "new")).toBe("new");

  await closeLocks();
  await expect(locks.acquire("job")).rejects.toMatchObject({ code: "CLOSED" });
});
