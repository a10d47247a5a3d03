/** Checks how the examples in docs/nextjs.md respond to a lost lock, without building a Next.js project. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, isLockError, type Locks } from "../../src/index.ts";
import { faulty, virtualClock } from "../../src/testing.ts";
import { exported } from "./exported.ts";

type Work = (lease: { signal: AbortSignal }) => Promise<unknown>;

/** Calls a function of the page while every renewal fails. */
function call(name: "POST" | "sync", syncShop: Work): Promise<unknown> {
  const clock = virtualClock();
  const network = faulty(memory({ clock }));
  network.next("fail", { on: "extend", times: Infinity });
  const locks: Locks = createLocks(network, { clock });
  const app = { getLocks: () => locks, syncShop };
  const modules = { holdfast: { isLockError }, "../../locks": app, "../../shop": app, "./locks": app, "./shop": app };
  type Exports = Record<typeof name, () => Promise<unknown>>;
  const example = exported<Exports>("docs/nextjs.md", `function ${name}(`, modules, { console: { error() {} } });
  return clock.runUntilSettled(example[name]());
}

/** Rejects with an `AbortError` whose cause is the lock error, like the page's `syncShop`. */
const slowWork: Work = ({ signal }) => sleep(600_000, null, { signal });

test("the route responds with 503 if the lock is lost during the work", async () => {
  expect(await call("POST", slowWork)).toMatchObject({ status: 503 });
});

test("the server action asks to try again if the lock is lost during the work", async () => {
  expect(await call("sync", slowWork)).toBe("Try again later");
});

test.each(["POST", "sync"] as const)("%s rethrows the work's own error", async (name) => {
  const bug = new TypeError("a bug");
  await expect(call(name, () => Promise.reject(bug))).rejects.toBe(bug);
});
