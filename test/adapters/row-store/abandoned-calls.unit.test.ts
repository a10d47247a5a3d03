import { aroundEach, expect, test, vi } from "vitest";
import type { RowStore } from "../../../adapters/row-store/store.ts";
import { createRowTransport } from "../../../adapters/row-store/transport.ts";
import { createLocks } from "../../../src/index.ts";
import { outcome } from "../../support/outcome.ts";
import { withOwnFakeTimers } from "../../support/own-timers.ts";

aroundEach((runTest) => withOwnFakeTimers(runTest, { toFake: ["setTimeout", "clearTimeout", "performance", "Date"] }));

/** How many attempts a client with one connection makes at a time. */
const SLOTS = 8;

test("a call that gives up while it waits for a connection lets later calls go first", async () => {
  const reads: string[] = [];
  const store: RowStore = {
    list: async () => [],
    reserve: async () => undefined,
    write: async () => "written",
    async read(lock) {
      reads.push(lock);
      await new Promise((resolve) => setTimeout(resolve, 100));
      return { version: 0, reservedAt: 0, fence: 0, state: {}, time: Date.now() * 1000 };
    },
  };
  const transport = createRowTransport(store, { sharesProcess: true }, { server: "The database", advice: "Check it" });
  const locks = createLocks(transport, { prefix: "", onEvent() {} });
  const busy = Array.from({ length: SLOTS }, (_, index) => locks.query(`busy ${index}`));

  const controller = new AbortController();
  const abandoned = outcome(locks.acquire("abandoned", { signal: controller.signal }));
  await vi.advanceTimersByTimeAsync(10);
  controller.abort();
  await vi.advanceTimersByTimeAsync(10);
  const later = locks.request("later", () => {});
  await vi.advanceTimersByTimeAsync(10_000);

  await Promise.all([...busy, abandoned, later]);
  expect(reads.slice(SLOTS, SLOTS + 2)).toEqual(["later", "abandoned"]);
});
