import { expect, test } from "vitest";
import { createMemoryBackend } from "../../cli/dev/memory-backend.ts";

test("MGET returns the values in order, so that a multi-key lock can prove its grant", async () => {
  const backend = createMemoryBackend();
  await backend.run({ name: "SET", args: ["b", "token", "NX", "PX", "60000"] });

  expect(await backend.run({ name: "MGET", args: ["a", "b"] })).toEqual([null, "token"]);
});
