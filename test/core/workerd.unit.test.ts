// The default `waitUntil` of a Worker. test/docs/platforms/cloudflare/workers-runtime.test.ts runs it in workerd.
import { afterEach, expect, test, vi } from "vitest";
import { poseAsWorkerd } from "../support/cloudflare/pose-as-workerd.ts";
import { virtualLocks } from "../support/virtual/locks.ts";

afterEach(() => void vi.restoreAllMocks());

function stubPlatform() {
  const waitUntil = vi.fn();
  const lookUp = vi.spyOn(process, "getBuiltinModule").mockReturnValue({ waitUntil });
  return { waitUntil, lookUp };
}

test("a Worker's call goes to the platform's waitUntil by default", async () => {
  using _ = poseAsWorkerd();
  const { waitUntil, lookUp } = stubPlatform();

  await virtualLocks().locks.request("x", () => {});

  expect(lookUp).toHaveBeenCalledWith("cloudflare:workers");
  expect(waitUntil).toHaveBeenCalledWith(expect.any(Promise));
});

test("a Worker's call that has its own waitUntil does not pay for loading process", async () => {
  using _ = poseAsWorkerd();
  const { lookUp } = stubPlatform();

  await virtualLocks().locks.request("x", { waitUntil() {} }, () => {});

  expect(lookUp).not.toHaveBeenCalled();
});

test("other runtimes have no default waitUntil", async () => {
  const { lookUp } = stubPlatform();

  await virtualLocks().locks.request("x", () => {});

  expect(lookUp).not.toHaveBeenCalled();
});
