import { expect, test } from "vitest";
import { expectBackendError } from "../../support/outcome.ts";
import { sendOnce } from "../../support/redis/resp.ts";
import { startsProcesses } from "../support.ts";
import { countReplicaTwice, followRecoverySteps } from "./replica-count.ts";

startsProcesses();

test("a replica that was counted twice stops locks until the recovery steps are done", async () => {
  const { primary, locks } = await countReplicaTwice();
  await expectBackendError(locks.tryAcquire("x"), /only 1 of 2 required/, /listed twice.* holdfast doctor/);

  await followRecoverySteps(primary);

  expect(await locks.acquire("y", { wait: "1m" })).toMatchObject({ held: true });
  expect(await sendOnce(primary.url, "GET", "holdfast.replicas")).toMatch(/^1 /);
});
