import { expect, test } from "vitest";
import { isToken, Tokens } from "../../src/protocol/token.ts";
import { virtualClock } from "../../src/testing.ts";

test("tokens never repeat, and every position uses all 64 characters", () => {
  const tokens = new Tokens(virtualClock());
  const minted = Array.from({ length: 2000 }, () => tokens.mint(undefined));

  expect(minted.every(isToken)).toBe(true);
  expect(new Set(minted).size).toBe(minted.length);
  for (let position = 1; position <= 22; position++) {
    expect(new Set(minted.map((token) => token[position])).size).toBe(64);
  }
});
