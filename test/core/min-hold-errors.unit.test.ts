import { expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks } from "../../src/index.ts";
import { failsWith } from "../support/outcome.ts";

test("the error for a long minHold only suggests valid values", async () => {
  const { message } = await failsWith("OPTIONS", createLocks(memory()).acquire("job", { minHold: "7d" }));
  const suggestions = message.match(/(?<=")\d+[a-z]+(?=".*but got)/g) ?? [];

  expect(suggestions).not.toEqual([]);
  for (const minHold of suggestions) expect(() => createLocks(memory(), { minHold })).not.toThrow();
});
