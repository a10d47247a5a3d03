import fc from "fast-check";
import type { ScriptName } from "../../../src/protocol/all.ts";

/** One step of a run, the same on both sides; locks by number, and in arguments tokens too. */
export type Step =
  | { do: "set"; what: "lock" | "record" | "result"; lock: number; value: string; ttl: number }
  | { do: "eval"; script: ScriptName; lock: number; args: (number | string)[] }
  | { do: "delete"; what: "lock" | "record" | "holders"; lock: number }
  | { do: "pass"; seconds: number };

const ID = "abcdefghijklmnopqrstuv";

/**
 * Tokens with every kind of label, some that say that the lock may go from holder to holder (`:`), and one whose id differs
 * from another's in its last character only.
 */
export const TOKENS: readonly string[] = [
  `t${ID}`,
  `t${ID.slice(0, 21)}w:0`,
  `t0123456789-_ABCDEFGHIJ worker 7`,
  `t0123456789-_ABCDEFGHIK:0 123`,
  `t0123456789-_ABCDEFGHIL [1, "two"]`,
  `tzzzzzzzzzzzzzzzzzzzzzz: line\nbreak\r\t end\n`,
  "tyyyyyyyyyyyyyyyyyyyyyy 🔒 naïve 名前",
  `txxxxxxxxxxxxxxxxxxxxxx ${" ".repeat(3)}`,
  `twwwwwwwwwwwwwwwwwwwwww ${"long ".repeat(51)}`,
  "tvvvvvvvvvvvvvvvvvvvvvv +.!?=%d$1",
  "tuuuuuuuuuuuuuuuuuuuuuu:2",
  "tuuuuuuuuuuuuuuuuuuuuuv:2 worker 8",
  "tssssssssssssssssssssss:3 12:4",
  "trrrrrrrrrrrrrrrrrrrrrr:*",
  "tqqqqqqqqqqqqqqqqqqqqqq:* 🔒",
];

/**
 * Every ttl ends half a second after a full one and time passes in full seconds, so that no key expires at a moment at
 * which the two sides might disagree.
 */
const ttl = fc.constantFrom(1500, 2500, 7500, 30_500, 86_400_500);
const token = fc.nat(TOKENS.length - 1);
const sharing = fc.integer({ min: 10, max: TOKENS.length - 1 });
const lock = fc.nat(1);

/** A token by its number, or by `{ of }` the value that its lock has at that moment. */
export const CURRENT = "the value that is there";

/** The id of the token that is asked with. */
export const ITS_ID = "the id of the token";

/** Milliseconds that differ for each place, so that both sides agree on the order of the places. */
export const ITS_WAIT = "how long the token has waited";

/** A fence that is in the record at that moment, or a little larger. */
export const COUNTER = "the counter that is there";
export const BEYOND = "a little more than the counter";

function evaluate(script: ScriptName, ...args: fc.Arbitrary<number | string>[]): fc.Arbitrary<Step> {
  return fc.record({ do: fc.constant("eval" as const), script: fc.constant(script), lock, args: fc.tuple(...args) });
}

const put = (what: "lock" | "record" | "result", value: fc.Arbitrary<string>): fc.Arbitrary<Step> =>
  fc.record({ do: fc.constant("set" as const), what: fc.constant(what), lock, value, ttl });
const remove = (...what: ("lock" | "record" | "holders")[]): fc.Arbitrary<Step> =>
  fc.record({ do: fc.constant("delete" as const), lock, what: fc.constantFrom(...what) });
const passes = (...seconds: number[]): fc.Arbitrary<Step> =>
  fc.record({ do: fc.constant("pass" as const), seconds: fc.constantFrom(...seconds) });

const text = (...values: number[]) => fc.constantFrom(...values.map(String));
const life = fc.oneof({ weight: 4, arbitrary: text(4500, 3_600_500) }, { weight: 1, arbitrary: fc.constant("") });
const ms = ttl.map(String);

/** Some time in 2100, in microseconds. */
const LATER = "4102444800000000";
const agreed = fc.constantFrom("1", COUNTER, COUNTER, BEYOND, LATER);

/** What other libraries, operators and accidents leave at a lock's key. */
const foreign = fc.constantFrom(
  "",
  "0",
  "f47ac10b-58cc-4372-a567-0e02b2c3d479",
  "t",
  "tshort label",
  `.${TOKENS[2]}`,
  `?${TOKENS[3]}`,
  `?${TOKENS[10]}`,
  "t123:",
  "{}",
  "ü",
);

const [FIRST, SECOND, THIRD] = TOKENS.map((each) => each.slice(0, 23));

/** Seven entries that are nobody's, so that one or two more make the oldest fall out. */
const OLD = [..."1234567"].map((digit) => `.t${digit.repeat(22)}`).join("");

/** Records that are full, that lost their fence, ran far ahead, or are none of ours. */
const record = fc.constantFrom(
  `123+${FIRST}${OLD}`,
  `123+${SECOND}!${FIRST}${OLD.slice(24)}`,
  `123.${FIRST}${OLD}`,
  `123,${FIRST}${OLD}`,
  `123+${SECOND}.${FIRST},${THIRD}`,
  "",
  "0",
  "not ours",
  `.${FIRST}`,
  `123+${SECOND}`,
  `4102444800000000+${SECOND}!${FIRST}`,
  "9007199254740990",
  "9007199254740991",
);

/** Results and failures of earlier and later grants, and what is none. */
const result = fc.constantFrom(
  `123 ="made"`,
  "123 =",
  "124 =line\nbreak\r\t end\n",
  "124 !",
  "9007199254740991 =ü 🔒",
  "4102444800000000 !",
);
const noResult = fc.constantFrom("", "!", "=", "123", "123=x", " =x", "0 =x", "-1 =x", "123 ?x", "x 123 =y");

/** What a result that counts is later than; "" until that is known. */
const after = fc.constantFrom("0", "0", "123", "4102444800000000", "");

/** How long a place lives after each request; none is taken by who does not wait. */
const places = fc.constantFrom("", "1500", "2500", "2500", "4500", "11500");

/** Who waits alone, and who does so with others of its process. */
const who = fc.constantFrom(ITS_ID, "holdfast:one", "holdfast:two");

const flag = fc.constantFrom("", "1");
/** For how long a caller that had a place has waited. */
const waited = fc.constantFrom("", "", ITS_WAIT);
/** The first waiter of the process that releases. */
const first = fc.oneof(fc.constant(""), fc.nat(5));

/** Callers who stand in one line, alone or with others. */
const waiting = [
  {
    weight: 9,
    arbitrary: evaluate("line-acquire", token, ms, text(4500, 3_600_500), who, places, waited, flag),
  },
  {
    weight: 6,
    arbitrary: evaluate("line-release", token, text(0, 0, 0, 2500), text(4500, 3_600_500), who, first, ms),
  },
  {
    weight: 14,
    arbitrary: evaluate("shared-acquire", sharing, ms, text(4500, 3_600_500), who, places, waited, flag),
  },
  { weight: 4, arbitrary: evaluate("shared-extend", sharing, fc.oneof(ms, fc.constant(""))) },
  { weight: 8, arbitrary: evaluate("shared-release", sharing, text(0, 0, 0, 2500), text(4500, 3_600_500), who) },
  { weight: 1, arbitrary: evaluate("shared-query", fc.constant("")) },
];

/** They alone, and what takes a lock from them: so that many meet in one run. */
export const meeting: fc.Arbitrary<Step> = fc
  .oneof(
    ...waiting,
    { weight: 1, arbitrary: evaluate("force", token, ms, text(4500, 3_600_500), fc.constant(CURRENT)) },
    { weight: 1, arbitrary: evaluate("acquire", token, ms, text(4500), fc.constant("1")) },
    { weight: 1, arbitrary: remove("lock") },
    { weight: 3, arbitrary: passes(1, 2, 21) },
  )
  .map((each) => ("lock" in each ? { ...each, lock: 0 } : each));

export const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 6, arbitrary: evaluate("acquire", token, ms, life, fc.constantFrom("", "1")) },
  {
    weight: 2,
    arbitrary: put(
      "lock",
      token.map((at) => TOKENS[at] as string),
    ),
  },
  { weight: 4, arbitrary: evaluate("extend", token, fc.oneof(ms, fc.constant(""))) },
  { weight: 3, arbitrary: evaluate("join", token, ms, text(4500, 3_600_500), agreed) },
  { weight: 5, arbitrary: evaluate("release", token, text(0, 0, 2500, 7500), life) },
  {
    weight: 3,
    arbitrary: evaluate("force", token, ms, text(4500, 3_600_500), fc.oneof(fc.constant(CURRENT), foreign)),
  },
  { weight: 2, arbitrary: evaluate("query", fc.constantFrom("", "1")) },
  { weight: 4, arbitrary: evaluate("quorum-acquire", token, ms, life, fc.constantFrom("", "1"), fc.constant("")) },
  { weight: 3, arbitrary: evaluate("quorum-extend", token, fc.oneof(ms, fc.constant(""))) },
  { weight: 4, arbitrary: evaluate("quorum-repair", token, fc.constant(""), life, agreed, fc.constant("")) },
  { weight: 4, arbitrary: evaluate("quorum-repair", token, ms, life, agreed, fc.constantFrom("1", LATER)) },
  { weight: 4, arbitrary: evaluate("quorum-release", token, text(0, 0, 2500, 7500), life) },
  { weight: 2, arbitrary: evaluate("quorum-query", fc.constant("")) },
  {
    weight: 5,
    arbitrary: evaluate("flight-acquire", token, ms, life, flag, fc.constantFrom("", "0", "124"), after),
  },
  { weight: 3, arbitrary: evaluate("result-release", token, text(0, 0, 2500), life, ms, result) },
  { weight: 2, arbitrary: evaluate("flight-query", flag) },
  { weight: 3, arbitrary: evaluate("flight-store", token, ms, result) },
  ...waiting,
  { weight: 1, arbitrary: put("result", fc.oneof(result, noResult)) },
  { weight: 1, arbitrary: put("lock", foreign) },
  { weight: 2, arbitrary: put("record", record) },
  { weight: 1, arbitrary: remove("lock", "record", "holders") },
  { weight: 2, arbitrary: passes(1, 2, 5) },
);
