import * as fc from "fast-check";
import { expect, test } from "vitest";
import { membersInJson, SortedSet } from "../../../adapters/js-scripts/sorted-set.ts";
import { formatError } from "../../../src/backend/redact.ts";
import {
  emptyValueOf,
  failureValueOf,
  readStoredResult,
  resultValueOf,
  storedFenceOf,
} from "../../../src/protocol/stored-result.ts";
import { fuzz } from "../../support/random/fuzz.ts";

/** Occurs nowhere but in a password, where it stands between all other characters, so that any part of one shows. */
const MARK = "Q";

const punctuation = fc.constantFrom(..."'\"@:/?#&=%()[]<>\\!*.,;~ \n", "://", "é", "password=", "Bearer ");
const password = fc.array(punctuation, { maxLength: 6 }).map((parts) => ["", ...parts, ""].join(MARK));

/** A well-formed URL, in which `encodeURIComponent` and `URL` each keep different characters. */
const urlWithPassword = fc
  .record({
    scheme: fc.constantFrom("redis", "rediss", "postgres", "mysql", "mongodb+srv", "https"),
    user: fc.constantFrom("", "default", "o'brien", "app@server"),
    encodedPassword: fc.oneof(
      password.map(encodeURIComponent),
      password.map((text) => Object.assign(new URL("redis://host"), { password: text }).password),
    ),
    rest: fc.constantFrom("db.example", "[::1]:6379/0", "a:1,b:2/shop?appName=it's@home"),
  })
  .map(({ scheme, user, encodedPassword, rest }) => `${scheme}://${user}:${encodedPassword}@${rest}`);

const otherText = fc.oneof(punctuation, fc.constantFrom("https://shop.example/1", "redis://", "bob@example.com", "a"));

test("no password in a URL survives redaction, whatever surrounds the URL", async () => {
  const parts = fc.array(fc.oneof(urlWithPassword, otherText, otherText), { minLength: 1, maxLength: 12 });

  await fuzz(20_000, parts, async (texts) => {
    expect(formatError(new Error(texts.join("")))).not.toContain(MARK);
  });
});

// The readers of the two stored values that are not parsed whole.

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
