import { expect, test } from "vitest";
import { SharedState } from "../../../adapters/support/shared-state.ts";

const createState = () => ({});

test("a copy of holdfast that a hot reload has evaluated finds the state of the first", () => {
  const client = {};
  const first = new SharedState("holdfast.test").getOrCreate(client, createState);

  expect(new SharedState("holdfast.test").getOrCreate(client, createState)).toBe(first);
});

test("a sealed client also gets its state only once", () => {
  const client = Object.seal({});
  const states = new SharedState("holdfast.test");

  expect(states.getOrCreate(client, createState)).toBe(states.getOrCreate(client, createState));
});
