import * as fc from "fast-check";
import { expect, test } from "vitest";
import { formatError } from "../../../src/backend/redact.ts";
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
