import { expect, test } from "vitest";
import { expectBackendError } from "../../support/outcome.ts";
import { sendOnce } from "../../support/redis/resp.ts";
import { startsProcesses } from "../support.ts";
import { countReplicaTwice, diagnose, followRecoverySteps, untilInfo } from "./replica-count.ts";

startsProcesses();

test("while the dead connection is listed, doctor gives the recovery steps for a replica counted twice", async () => {
  const { primary, locks } = await countReplicaTwice();
  await untilInfo(primary, /slave0:\S*lag=([5-9]|\d\d)/);

  expect(await diagnose(primary)).toMatchObject({
    status: "fail",
    found: expect.stringContaining("counted twice"),
    advice: expect.stringMatching(/CLIENT KILL TYPE replica.* online.* DEL holdfast\.replicas/),
  });

  await followRecoverySteps(primary);
  expect(await locks.acquire("x", { wait: "1m" })).toMatchObject({ held: true });
  expect(await diagnose(primary)).not.toMatchObject({ status: "fail" });
});

test("once repl-timeout has closed the dead connection, the error and doctor advise deleting the count", async () => {
  const { primary, locks } = await countReplicaTwice();
  await sendOnce(primary.url, "CONFIG", "SET", "repl-timeout", "5");
  await untilInfo(primary, /connected_slaves:1/);

  const advice = /counted twice.* DEL holdfast\.replicas/;
  await expectBackendError(locks.tryAcquire("x"), /only \d of 2 required/, advice);
  expect(await diagnose(primary)).toMatchObject({ status: "fail", advice: expect.stringMatching(advice) });

  await followRecoverySteps(primary);
  expect(await locks.acquire("y", { wait: "1m" })).toMatchObject({ held: true });
});
