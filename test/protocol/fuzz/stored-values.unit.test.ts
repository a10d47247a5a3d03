// The readers of the two stored values that are not parsed whole.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { membersInJson, SortedSet } from "../../../adapters/js-scripts/sorted-set.ts";
import {
  emptyValueOf,
  failureValueOf,
  readStoredResult,
  resultValueOf,
  storedFenceOf,
} from "../../../src/protocol/stored-result.ts";
import { fuzz } from "../../support/random/fuzz.ts";

const text = fc.string({ unit: fc.constantFrom(...'[]",\\ =!\n1t😀') });

test("the members of a serialized set are read in order, whatever characters they have", async () => {
  await fuzz(2000, fc.array(fc.tuple(text, fc.integer())), async (pairs) => {
    const set = new SortedSet();
    for (const [member, score] of pairs) set.set(member, score);

    expect([...membersInJson(JSON.stringify(set))]).toEqual(set.slice(0).map(([member]) => member));
  });
});

test("a stored result, a failure and an empty value are told apart, and keep their fencing token", async () => {
  await fuzz(2000, fc.tuple(fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }), text), async ([fence, result]) => {
    const values = [resultValueOf(fence, result), failureValueOf(fence), emptyValueOf(fence)];

    expect(values.map((value) => readStoredResult(value))).toEqual([
      { fence: `${fence}`, kind: "=", text: result },
      { fence: `${fence}`, kind: "!", text: "" },
      undefined,
    ]);
    expect(values.map((value) => storedFenceOf(value))).toEqual([fence, fence, fence]);
  });
});
