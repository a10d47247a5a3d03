import { expect, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type Locks } from "../../src/index.ts";
import { Redis } from "./clients.ts";
import { exported } from "./exported.ts";

test("the hot reload example connects once, however often its module is evaluated", async () => {
  const ioredis = vi.fn(() => memory());
  const modules = {
    "node:os": { hostname: () => "host" },
    holdfast: { createLocks },
    "holdfast/ioredis": { ioredis },
    ioredis: { Redis },
  };
  const globals = { globalThis: {} };
  const load = () => exported<{ getLocks(): Locks }>("docs/frameworks.md", "globalThis", modules, globals);
  await using first = load().getLocks();
  expect(load().getLocks()).toBe(first);
  expect(ioredis).toHaveBeenCalledTimes(1);
});
