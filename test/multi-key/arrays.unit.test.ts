// `query` and `forceRelease` with several names.
import { expect, test } from "vitest";
import { failsWith } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { heldNames, numbered } from "./fixtures.ts";

test("query resolves to a snapshot for each name, in their order", async () => {
  const { locks } = virtualLocks();
  await locks.acquire("a");

  expect(await locks.query(["b", "a", "b"])).toMatchObject([
    { name: "b", held: false },
    { name: "a", held: true },
    { name: "b", held: false },
  ]);
  expect(await locks.query([])).toEqual([]);
});

test("forceRelease releases the matching names, and resolves to whether there were any", async () => {
  const { locks, rival, store } = virtualLocks();
  await rival.acquire(["b", "c"], { owner: "order-81" });
  await rival.acquire("d", { owner: "order-82" });

  expect(await locks.forceRelease(["a", "b", "c", "d"], { owner: "order-81" })).toBe(true);
  expect(heldNames(store)).toBe("d");
  expect(await locks.forceRelease(["a", "d"], { owner: "order-81" })).toBe(false);
  expect(await locks.forceRelease(["a", "d"])).toBe(true);
  expect(heldNames(store)).toBe("");
});

test.each([
  ["an invalid name", ["a", ""]],
  ["more than 5,000 names", numbered(5001)],
])("a list with %s is rejected before anything is sent", async (_, names) => {
  const { locks, network } = virtualLocks();

  await failsWith("OPTIONS", locks.query(names));
  await failsWith("OPTIONS", locks.forceRelease(names));

  expect(network.calls).toEqual([]);
});
