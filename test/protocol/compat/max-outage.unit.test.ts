import { expect, test, vi } from "vitest";
import { createLocks, type Transport } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing.ts";
import { failsWith } from "../../support/outcome.ts";
import { RELEASED, type Version } from "./versions.ts";

const { quorum } = RELEASED.cd281c22 as Version;

/** Loses its response to the first grant, and then keeps that token, as if the cleanup had not arrived. */
function serverThatKeepsFirstToken(): Transport {
  let firstToken: string | undefined;
  return {
    set: vi.fn(),
    async eval(script, _keys, [token]) {
      const isAcquire = script.includes("busy");
      if (firstToken && isAcquire) return ["busy", 30_000, "", `=${firstToken}`];

      firstToken ??= token;
      throw new Error("read ECONNRESET");
    },
  };
}

test("on the quorum of an earlier version, a retry does not report its own token as the holder", async () => {
  const clock = virtualClock();
  const servers = [1, 2, 3].map(serverThatKeepsFirstToken);
  const locks = createLocks(quorum(servers, { maxTtl: 0 }), { clock, maxOutage: "20s" });
  const began = clock.monotonic();

  await clock.runUntilSettled(failsWith("BACKEND", locks.tryAcquire("x")));

  // Had the servers kept failing, the call would have used all its time.
  expect(clock.monotonic() - began).toBeLessThan(5000);
});
