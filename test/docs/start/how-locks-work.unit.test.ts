/** Checks what docs/start/how-locks-work.md says about its examples. */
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
