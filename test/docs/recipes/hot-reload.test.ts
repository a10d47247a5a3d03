import { expect, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, type Locks } from "../../../src/index.ts";
import { lockManager } from "../../../src/web-locks.ts";
import { AsyncFunction, sampleBody, sampleExports } from "../../support/docs/samples.ts";

test("the Next.js example creates one store in development, however often its module is evaluated", async () => {
  const createStore = vi.fn(() => memory());
  const modules = {
    holdfast: { createLocks },
    "holdfast/memory": { memory: createStore },
    "next/server": { after() {} },
  };
  const globals = { globalThis: {}, process: { env: { NODE_ENV: "development" } } };
  const load = () => sampleExports<{ getLocks(): Locks }>("docs/platforms/nextjs.md", "globalThis", modules, globals);
  await using first = load().getLocks();
  expect(load().getLocks()).toBe(first);
  expect(createStore).toHaveBeenCalledTimes(1);
});

test("the Web Locks example can be evaluated again", async () => {
  await using locks = createLocks(memory());
  const charge = vi.fn();
  const scope = { globalThis: {}, navigator: {}, lockManager, locks, charge };
  const evaluate = new AsyncFunction(...Object.keys(scope), sampleBody("docs/tasks/semaphores.md", "lockManager"));

  await evaluate(...Object.values(scope));
  await evaluate(...Object.values(scope));
  expect(charge).toHaveBeenCalledTimes(2);
});
