import { afterAll, expect, inject, test } from "vitest";
import { ACQUIRE, FORCE, QUERY } from "../../../src/protocol/lock-scripts.ts";
import { QUEUE_ACQUIRE, QUEUE_RELEASE } from "../../../src/protocol/queue-scripts.ts";
import { SHARED_ACQUIRE, SHARED_EXTEND, SHARED_QUERY, SHARED_RELEASE } from "../../../src/protocol/shared-scripts.ts";
import { respClient } from "../../support/resp.ts";

const client = respClient(inject("redisUrl"));
afterAll(() => client.close());

const RECORD_TTL = "90000";

/** Time passes by shortening every life. */
const PASS = `
for at, key in ipairs(KEYS) do
  redis.call('PEXPIRE', key, redis.call('PTTL', key) - ARGV[1])
  local members = at > 2 and redis.call('ZRANGEBYSCORE', key, '1000000000001', '+inf') or {}
  for _, member in ipairs(members) do redis.call('ZINCRBY', key, -ARGV[1], member) end
end`;

let names = 0;

/** A name of its own in a real Redis, and callers who are a letter and their limit, `*` for any number. */
function name() {
  const lock = `${inject("redisPrefix")}rules:${names++}`;
  const keys = ["", "fence.7t5:", "queue.b0v5:", "shared.nla:"].map((prefix) => prefix + lock);
  const token = (who: string) => `t${(who[0] ?? "").repeat(22)}${who.slice(1) && `:${who.slice(1)}`}`;
  const run = async (script: string, count: number, ...args: string[]): Promise<string[]> => {
    const reply = await client.send("EVAL", script, `${count}`, ...keys.slice(0, count), ...args);
    // The commonest answers are a number: 1 for a release, a fence for a grant.
    return Array.isArray(reply) ? reply.map(String) : [Number(reply) === 1 ? "freed" : "granted"];
  };
  /** `stands`: takes a place in line if there is no room. */
  const acquire = async (who: string, ttl = 60_000, stands = false, fair = stands) => {
    const [script, count] = who.length > 1 ? ([SHARED_ACQUIRE, 4] as const) : ([QUEUE_ACQUIRE, 3] as const);
    const id = token(who).slice(0, 23);
    const place = stands ? "11000" : "";
    return run(script, count, token(who), `${ttl}`, RECORD_TTL, id, place, "", fair ? "1" : "");
  };
  return {
    lock,
    token,
    run,
    acquire,
    outcome: async (...args: Parameters<typeof acquire>) => (await acquire(...args))[0],
    extend: async (who: string, ttl = 60_000) => {
      const reply = await client.send("EVAL", SHARED_EXTEND, "2", lock, `shared.nla:${lock}`, token(who), `${ttl}`);
      return String((reply as unknown[])[0]);
    },
    release: async (who: string, keep = 0) => {
      const [script, count] = who.length > 1 ? ([SHARED_RELEASE, 4] as const) : ([QUEUE_RELEASE, 3] as const);
      return (await run(script, count, token(who), `${keep}`, RECORD_TTL, token(who).slice(0, 23)))[0];
    },
    pass: (ms: number) => run(PASS, 4, `${ms}`),
    value: async () => String(await client.send("GET", lock)),
    /** Seconds for which the name is taken. */
    taken: async () => Math.ceil(Number(await client.send("PTTL", lock)) / 1000),
    holders: async () => (await run(SHARED_QUERY, 4, "")).map((text) => text[text.indexOf(" t") + 2]).join(""),
  };
}

test("the name is taken for exactly as long as the last who holds it", async () => {
  const { acquire, extend, release, taken } = name();
  await acquire("a*", 60_000);
  await acquire("b*", 5000);
  expect(await taken()).toBe(60);
  await release("a*");
  expect(await taken()).toBe(5);
  await extend("b*", 20_000);
  expect(await taken()).toBe(20);
});

test.each(["b", "b*"])("a waiter that was handed the name has it for its whole ttl once it asks: %s", async (who) => {
  const { acquire, outcome, release, taken } = name();
  await acquire("a");
  await acquire(who, 60_000, true);
  await release("a");
  expect(await taken()).toBeLessThanOrEqual(11);
  expect(await outcome(who)).toBe("granted");
  expect(await taken()).toBeGreaterThan(30);
});

test("whoever finds the name free begins anew: who held it before has no place, and gets none by a late copy", async () => {
  const { lock, outcome, extend, release, holders } = name();
  for (const who of ["a2", "b2"]) expect(await outcome(who)).toBe("granted");
  await client.send("DEL", lock);
  expect([await outcome("c2"), await outcome("d2"), await outcome("e2")]).toEqual(["granted", "granted", "busy"]);
  await release("d2");
  expect([await outcome("b2"), await extend("b2"), await holders()]).toEqual(["spent", "busy", "c"]);
});

test("who is over counts no more, and no renewal brings it back", async () => {
  const { outcome, extend, pass, holders } = name();
  await outcome("a2", 2000);
  await outcome("b2");
  expect(await outcome("c2")).toBe("busy");
  await pass(3000);
  expect([await extend("a2"), await outcome("c2"), await holders()]).toEqual(["busy", "granted", "cb"]);
});

test("callers who never release are forgotten, though others come all the time", async () => {
  const { lock, outcome, pass } = name();
  for (const who of "abcdefgh") {
    expect(await outcome(`${who}2`, 5000)).toBe("granted");
    await pass(10_000);
  }
  expect(await client.send("ZCARD", `shared.nla:${lock}`)).toBeLessThan(4);
});

test("nobody enters past a line, and all who may enter when a writer leaves enter together", async () => {
  const { outcome, release, holders } = name();
  await outcome("a*");
  expect(await outcome("W", 60_000, true)).toBe("waiting");
  expect([await outcome("b*", 60_000, true), await outcome("c*")]).toEqual(["waiting", "busy"]);
  await release("a*");
  expect(await outcome("W")).toBe("granted");
  expect(await outcome("d*", 60_000, true)).toBe("waiting");
  await release("W");
  expect(await outcome("b*")).toBe("granted");
  expect([...(await holders())].sort().join("")).toBe("bd");
});

test("one request lets in 64 from the line at most, and each that begins lets in more", async () => {
  const { lock, run, outcome, release } = name();
  const token = (number: number) => `t${`${number}`.padStart(22, "0")}:*`;
  const acquire = (number: number) =>
    run(SHARED_ACQUIRE, 4, token(number), "60000", RECORD_TTL, token(number).slice(0, 23), "11000", "", "1");
  const inside = async () => Number(await client.send("ZCOUNT", `shared.nla:${lock}`, `(${Date.now()}`, "+inf"));
  await outcome("W");
  for (let number = 0; number < 150; number++) await acquire(number);
  await release("W");
  const counts: number[] = [];
  for (const number of [0, 1, 2]) {
    await acquire(number);
    counts.push(await inside());
  }
  expect(counts).toEqual([65, 129, 150]);
});

test("force takes the name from exactly those who were read: a late copy takes it from nobody else", async () => {
  const { lock, token, run, outcome, release, extend, value } = name();
  await outcome("a*");
  const [, , , read = ""] = await run(QUERY, 2, "1");
  const force = () => run(FORCE, 2, token("F"), "60000", RECORD_TTL, read.slice(1));
  await client.send("DEL", lock);
  await outcome("b*");
  expect((await force())[0]).toBe("busy");
  expect(await extend("b*")).toBe("held");
  const now = await value();
  expect((await run(FORCE, 2, token("G"), "60000", RECORD_TTL, now))[0]).toBe("granted");
  expect([await extend("b*"), await release("b*"), await value()]).toEqual(["forced", "forced", token("G")]);
});

test("minHold keeps the place of who left, and no other", async () => {
  const { outcome, release, pass, taken } = name();
  await outcome("a2");
  await outcome("b2");
  expect(await release("a2", 5000)).toBe("freed");
  expect(await release("b2")).toBe("freed");
  expect(await taken()).toBe(5);
  expect([await outcome("c2"), await outcome("d2"), await outcome("W")]).toEqual(["granted", "busy", "busy"]);
  await pass(6000);
  expect(await outcome("e2")).toBe("granted");
});

test("who wants the name alone is told that it may never be free, and has to stand in line", async () => {
  const { token, run, outcome } = name();
  await outcome("a*");
  expect((await run(ACQUIRE, 2, token("W"), "60000", RECORD_TTL, ""))[0]).toBe("relayed");
});

test("a release hands the lock to the first waiter although it polls: no later one gets it, and no newcomer", async () => {
  const { outcome, release, run, token, value } = name();
  await outcome("W");
  const polls = (who: string) => outcome(who, 60_000, true, false);
  expect([await polls("a"), await polls("b")]).toEqual(["watch", "waiting"]);
  await run(QUEUE_ACQUIRE, 3, token("c"), "60000", RECORD_TTL, "holdfast:one", "3000", "", "");
  await release("W");
  expect(await value()).toBe(`?${token("a")}`);
  expect((await run(ACQUIRE, 2, token("n"), "60000", RECORD_TTL, "1"))[0]).toBe("busy");
  expect([await polls("b"), await polls("a")]).toEqual(["handed", "granted"]);
  expect((await run(QUERY, 3, ""))[4]).toBe("2");
});

test("a late copy of a request takes no lock that had waited for its caller, which has given up since", async () => {
  const { outcome, release, run, token, value } = name();
  await outcome("W");
  await outcome("a", 60_000, true, false);
  await release("W");
  expect(await value()).toBe(`?${token("a")}`);
  await release("a");
  expect(await value()).toBe("null");
  expect((await run(ACQUIRE, 2, token("a"), "60000", RECORD_TTL, ""))[0]).toBe("spent");
});

test("a waiter that lost its place gets one by the time at which its call began, and keeps it", async () => {
  const { outcome, run, token } = name();
  await outcome("W");
  const aheadOf = async (who: string, waited: string) =>
    (await run(QUEUE_ACQUIRE, 3, token(who), "60000", RECORD_TTL, token(who), "11000", waited, ""))[4];
  expect([await aheadOf("a", ""), await aheadOf("b", "900000"), await aheadOf("c", "600000")]).toEqual(["0", "0", "1"]);
  expect(await aheadOf("a", "1200000")).toBe("2");
});

test("a line goes with its last place, though the process that had it is known for longer", async () => {
  const { lock, token, run, outcome } = name();
  await outcome("W");
  const who = "holdfast:one";
  await run(QUEUE_ACQUIRE, 3, token("a"), "60000", RECORD_TTL, who, "3000", "", "");
  expect(await client.send("EXISTS", `queue.b0v5:${lock}`)).toBe(1);
  await run(QUEUE_RELEASE, 3, token("a"), "0", RECORD_TTL, who);
  expect(await client.send("EXISTS", `queue.b0v5:${lock}`)).toBe(0);
});

test("the reply to a release grants the lock to the first in line, if that is a waiter of its process", async () => {
  const { lock, token, run, outcome, taken, value } = name();
  const who = "holdfast:one";
  await outcome("W");
  for (const each of ["a", "b"]) await run(QUEUE_ACQUIRE, 3, token(each), "60000", RECORD_TTL, who, "3000", "", "");
  const release = (from: string, to: string) =>
    run(QUEUE_RELEASE, 3, token(from), "0", RECORD_TTL, who, token(to), "30000");
  // Another is before it.
  expect(await release("W", "b")).toEqual(["freed"]);
  expect(await value()).toBe(`?${token("a")}`);
  expect(await release("a", "b")).toEqual(["granted"]);
  expect([await value(), await taken()]).toEqual([token("b"), 30]);
  expect(await client.send("EXISTS", `queue.b0v5:${lock}`)).toBe(0);
});
