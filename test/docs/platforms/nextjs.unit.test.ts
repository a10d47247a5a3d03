/** Checks the examples in docs/platforms/nextjs.md without building a Next.js project. */
import { setTimeout as sleep } from "node:timers/promises";
import { transformSync } from "esbuild";
import { expect, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, isLockError, type Locks } from "../../../src/index.ts";
import { cached } from "../../../src/single-flight.ts";
import { faulty, virtualClock } from "../../../src/testing.ts";
import { AsyncFunction, findSample, sampleExports } from "../../support/docs/samples.ts";
import { NEXT_PAGE } from "../../support/docs/walkthroughs.ts";

type Work = (shop: number, lease: { signal: AbortSignal }) => Promise<unknown>;

/** Calls the server action while every command of one kind fails. */
function callAction(syncShop: Work, on: "acquire" | "extend" = "extend"): Promise<unknown> {
  const clock = virtualClock();
  const network = faulty(memory({ clock, wakeups: false }));
  network.next("fail", { on, times: Infinity });
  const locks: Locks = createLocks(network, { clock });
  const app = { getLocks: () => locks, syncShop };
  const modules = { holdfast: { isLockError }, "./locks": app, "./shop": app };
  const { sync } = sampleExports<{ sync(): Promise<string> }>(NEXT_PAGE, "function sync(", modules);
  return clock.runUntilSettled(sync());
}

/** Rejects with an `AbortError` whose cause is the lock error, as Node.js APIs do. */
const slowWork: Work = (_shop, { signal }) => sleep(600_000, null, { signal });

test("the server action does not invite a retry if the lock is lost during the work", async () => {
  await expect(callAction(slowWork)).rejects.toMatchObject({ cause: { code: "LOST" } });
});

test("the server action asks to try again in an outage", async () => {
  expect(await callAction(slowWork, "acquire")).toBe("Try again later");
});

test("the server action rethrows the work's own error", async () => {
  const bug = new TypeError("a bug");
  await expect(callAction(() => Promise.reject(bug))).rejects.toBe(bug);
});

test.each(["development", "test"])(
  "with NODE_ENV=%s, the locks stay in memory despite credentials",
  async (NODE_ENV) => {
    const fromEnv = vi.fn();
    const modules = {
      holdfast: { createLocks },
      "holdfast/memory": { memory },
      "holdfast/upstash": { upstash: { fromEnv } },
      "next/server": {
        after() {
          throw new Error("`after` was called outside a request scope");
        },
      },
    };
    const env = { NODE_ENV, UPSTASH_REDIS_REST_URL: "https://upstash.invalid", UPSTASH_REDIS_REST_TOKEN: "token" };
    const globals = { globalThis: {}, process: { env } };
    const { getLocks } = sampleExports<{ getLocks(): Locks }>(NEXT_PAGE, "// app/locks.ts", modules, globals);

    await using locks = getLocks();
    expect(await locks.request("sync:shop", () => "Synced")).toBe("Synced");
    expect(fromEnv).not.toHaveBeenCalled();
  },
);

test("in development, a hot reload keeps the locks", async () => {
  const createStore = vi.fn(() => memory());
  const modules = {
    holdfast: { createLocks },
    "holdfast/memory": { memory: createStore },
    "next/server": { after() {} },
  };
  const globals = { globalThis: {}, process: { env: { NODE_ENV: "development" } } };
  const load = () => sampleExports<{ getLocks(): Locks }>(NEXT_PAGE, "globalThis", modules, globals);

  await using first = load().getLocks();

  expect(load().getLocks()).toBe(first);
  expect(createStore).toHaveBeenCalledTimes(1);
});

test("the page caches a report for its own user only, and checks access every time", async () => {
  await using locks = createLocks(memory());
  const page = findSample("app/report/page.tsx").replace(/^import .*\n|^export default /gm, "");
  const { code } = transformSync(page, { loader: "tsx", jsxFactory: "render" });
  const buildReport = vi.fn(async (userId: string) => `report of ${userId}`);
  function renderFor(requireUserId: () => Promise<string>): Promise<string> {
    const render = (_tag: string, _props: null, text: string) => text;
    const scope = { getLocks: () => locks, connection() {}, cached, buildReport, requireUserId, render };
    return new AsyncFunction(...Object.keys(scope), `${code} return Report();`)(...Object.values(scope));
  }

  for (const user of ["ann", "bob", "ann"]) expect(await renderFor(async () => user)).toBe(`report of ${user}`);

  expect(buildReport).toHaveBeenCalledTimes(2);
  await expect(renderFor(() => Promise.reject(new Error("Signed out")))).rejects.toThrow("Signed out");
});
