import { memory } from "holdfast/memory";
import { faulty } from "holdfast/testing";
import { expect, test } from "vitest";
import { runTrial } from "../../cli/doctor/trial.ts";
import { lockKeys } from "../support/virtual/locks.ts";

test.each(["extend", "query"] as const)("a trial whose %s fails releases its test lock", async (on) => {
  const store = memory();
  const transport = faulty(store);
  transport.next("fail", { on, times: Infinity, error: new Error("NOPERM this user has no permissions") });
  // As with the development server, nothing else deletes the lock.
  const backend = { transport, cleanUp: async () => {} };

  const findings = await runTrial({ ...backend, prefix: "lock:", ttl: 30_000, timeout: 5000, redact: (text) => text });

  expect(findings).toMatchObject([{ check: "locks", status: "fail" }]);
  expect(lockKeys(store)).toEqual([]);
});
