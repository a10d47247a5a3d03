// The type checker runs the assertions about types.
import { expect, expectTypeOf, test } from "vitest";
import { cached, type Jsonified, singleFlight } from "../../src/single-flight.ts";
import { virtualLocks } from "../support/virtual/locks.ts";

const KEEP = { keep: "1m" };

interface Token {
  expiresAt: Date;
}
const fetchToken = async (): Promise<Token> => ({ expiresAt: new Date(0) });

test("a Date is typed as the string that it becomes", async () => {
  const token = await singleFlight(virtualLocks().locks, "x", KEEP, fetchToken);

  expectTypeOf(token).toEqualTypeOf<{ expiresAt: string }>();
  expect(token).toEqual({ expiresAt: "1970-01-01T00:00:00.000Z" });
});

test("an annotation cannot restore the computed type", async () => {
  const { locks } = virtualLocks();
  const accept = ({ expiresAt }: Token) => expiresAt > new Date();

  // @ts-expect-error The result has a string.
  const token: Token = await singleFlight(locks, "x", KEEP, fetchToken);
  // @ts-expect-error So does the argument of `accept`.
  await singleFlight(locks, "y", { ...KEEP, accept }, fetchToken);

  expect(token.expiresAt).toBeTypeOf("string");
});

test("cached has the same result types", async () => {
  const { locks } = virtualLocks();
  const withDecode = { ...KEEP, decode: (text: string) => new Date(JSON.parse(text)) };

  expectTypeOf(await cached(locks, "x", KEEP, fetchToken)).toEqualTypeOf<Jsonified<Token>>();
  expectTypeOf(await cached(locks, "y", withDecode, () => new Date(0))).toEqualTypeOf<Date>();
});

test("decode decides the type", async () => {
  const options = { ...KEEP, decode: (text: string) => new Date(JSON.parse(text)) };

  const date = await singleFlight(virtualLocks().locks, "x", options, () => new Date(0));

  expectTypeOf(date).toEqualTypeOf<Date>();
  expect(date).toEqual(new Date(0));
});

test("types that JSON preserves stay as they are", () => {
  interface User {
    name?: string;
    boss: User | null;
    pair: [string, number?];
  }
  type Id = string & { readonly brand: "id" };

  expectTypeOf<Jsonified<User>>().toExtend<User>();
  expectTypeOf<Jsonified<readonly User[]>>().toExtend<readonly User[]>();
  expectTypeOf<Jsonified<Id>>().toEqualTypeOf<Id>();
  expectTypeOf<Jsonified<ReturnType<typeof JSON.parse>>>().toBeAny();
  expectTypeOf<Jsonified<unknown>>().toBeUnknown();
  expectTypeOf<Jsonified<undefined>>().toBeUndefined();
});

test("types that JSON changes say so", () => {
  expectTypeOf<Jsonified<{ total: number; format(): string }>>().toEqualTypeOf<{ total: number }>();
  expectTypeOf<Jsonified<Map<string, number>>>().toEqualTypeOf<object>();
  expectTypeOf<Jsonified<(Date | undefined)[]>>().toEqualTypeOf<(string | null)[]>();
});
