import { afterAll, expect, inject, test } from "vitest";
import { ACQUIRE, FORCE, QUERY } from "../../../src/protocol/lock-scripts.ts";
import { QUEUE_ACQUIRE, QUEUE_RELEASE } from "../../../src/protocol/queue-scripts.ts";
import { SHARED_ACQUIRE, SHARED_EXTEND, SHARED_QUERY, SHARED_RELEASE } from "../../../src/protocol/shared-scripts.ts";
import { respClient } from "../../support/redis/resp.ts";

const client = respClient(inject("redisUrl"));
afterAll(() => client.close());

const RECORD_TTL = "90000";

/** Simulates the passage of time by moving every expiry earlier. */
const PASS = `
for at, key in ipairs(KEYS) do
  redis.call('PEXPIRE', key, redis.call('PTTL', key) - ARGV[1])
  local members = at > 2 and redis.call('ZRANGEBYSCORE', key, '1000000000001', '+inf') or {}
  for _, member in ipairs(members) do redis.call('ZINCRBY', key, -ARGV[1], member) end
end`;

let names = 0;

/**
 * Creates a unique lock on a real Redis. A caller is written as a letter followed by its limit, with `*` for unlimited.
 */
function name() {
  const lock = `${inject("redisPrefix")}rules:${names++}`;
  const keys = ["", "fence.7t5:", "queue.b0v5:", "shared.nla:"].map((prefix) => prefix + lock);
  const token = (who: string) => `t${(who[0] ?? "").repeat(22)}${who.slice(1) && `:${who.slice(1)}`}`;
  const run = async (script: string, count: number, ...args: string[]): Promise<string[]> => {
    const reply = await client.send("EVAL", script, `${count}`, ...keys.slice(0, count), ...args);
    // The most common replies are a single number: 1 for a release, or the fencing token for a grant.
    return Array.isArray(reply) ? reply.map(String) : [Number(reply) === 1 ? "freed" : "granted"];
  };
  /** With `enqueue`, the caller joins the queue if no permit is available. */
  const acquire = async (who: string, ttl = 60_000, enqueue = false, fair = enqueue) => {
    const [script, count] = who.length > 1 ? ([SHARED_ACQUIRE, 4] as const) : ([QUEUE_ACQUIRE, 3] as const);
    const id = token(who).slice(0, 23);
    const place = enqueue ? "11000" : "";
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
      return (await run(script, count, token(who), `${keep}`, RECORD_TTL, token(who).slice(0, 23), "", "", ""))[0];
    },
    pass: (ms: number) => run(PASS, 4, `${ms}`),
    value: async () => String(await client.send("GET", lock)),
    /** The lock's remaining TTL in seconds. */
    taken: async () => Math.ceil(Number(await client.send("PTTL", lock)) / 1000),
    holders: async () => (await run(SHARED_QUERY, 4, "")).map((text) => text[text.indexOf(" t") + 2]).join(""),
  };
}

test("the lock expires exactly when its last holder does", async () => {
  const { acquire, extend, release, taken } = name();
  await acquire("a*", 60_000);
  await acquire("b*", 5000);
  expect(await taken()).toBe(60);
  await release("a*");
  expect(await taken()).toBe(5);
  await extend("b*", 20_000);
  expect(await taken()).toBe(20);
});

test.each(["b", "b*"])("a waiter that was handed the lock gets its full TTL when it confirms: %s", async (who) => {
  const { acquire, outcome, release, taken } = name();
  await acquire("a");
  await acquire(who, 60_000, true);
  await release("a");
  expect(await taken()).toBeLessThanOrEqual(11);
  expect(await outcome(who)).toBe("granted");
  expect(await taken()).toBeGreaterThan(30);
});

test("acquiring a free lock discards earlier holders, and a late duplicate cannot restore their permits", async () => {
  const { lock, outcome, extend, release, holders } = name();
  for (const who of ["a2", "b2"]) expect(await outcome(who)).toBe("granted");
  await client.send("DEL", lock);
  expect([await outcome("c2"), await outcome("d2"), await outcome("e2")]).toEqual(["granted", "granted", "busy"]);
  await release("d2");
  expect([await outcome("b2"), await extend("b2"), await holders()]).toEqual(["spent", "busy", "c"]);
});

test("an expired holder no longer counts, and a renewal cannot restore it", async () => {
  const { outcome, extend, pass, holders } = name();
  await outcome("a2", 2000);
  await outcome("b2");
  expect(await outcome("c2")).toBe("busy");
  await pass(3000);
  expect([await extend("a2"), await outcome("c2"), await holders()]).toEqual(["busy", "granted", "cb"]);
});

test("holders that never release are pruned, even while new ones keep arriving", async () => {
  const { lock, outcome, pass } = name();
  for (const who of "abcdefgh") {
    expect(await outcome(`${who}2`, 5000)).toBe("granted");
    await pass(10_000);
  }
  expect(await client.send("ZCARD", `shared.nla:${lock}`)).toBeLessThan(4);
});

test("newcomers cannot bypass the queue, and all eligible readers are admitted together when a writer releases", async () => {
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

test("one request admits at most 64 waiters, and each admitted waiter admits more", async () => {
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

test("force removes only the holders that were read, so a late duplicate does not affect new ones", async () => {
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

test("minHold reserves only the permit of the holder that set it", async () => {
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

test("an exclusive caller is told that a shared lock may never become free, so it has to queue", async () => {
  const { token, run, outcome } = name();
  await outcome("a*");
  expect((await run(ACQUIRE, 2, token("W"), "60000", RECORD_TTL, ""))[0]).toBe("relayed");
});

test("a release hands the lock to the first waiter even if it polls, ahead of later waiters and newcomers", async () => {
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

test("a late duplicate request cannot acquire a lock that its caller was handed and then gave up", async () => {
  const { outcome, release, run, token, value } = name();
  await outcome("W");
  await outcome("a", 60_000, true, false);
  await release("W");
  expect(await value()).toBe(`?${token("a")}`);
  await release("a");
  expect(await value()).toBe("null");
  expect((await run(ACQUIRE, 2, token("a"), "60000", RECORD_TTL, ""))[0]).toBe("spent");
});

test("a waiter that lost its queue entry is reinserted by the start time of its call, and keeps that position", async () => {
  const { outcome, run, token } = name();
  await outcome("W");
  const aheadOf = async (who: string, waited: string) =>
    (await run(QUEUE_ACQUIRE, 3, token(who), "60000", RECORD_TTL, token(who), "11000", waited, ""))[4];
  expect([await aheadOf("a", ""), await aheadOf("b", "900000"), await aheadOf("c", "600000")]).toEqual(["0", "0", "1"]);
  expect(await aheadOf("a", "1200000")).toBe("2");
});

test("the queue is deleted with its last entry, even if the process's address has not expired", async () => {
  const { lock, token, run, outcome } = name();
  await outcome("W");
  const who = "holdfast:one";
  await run(QUEUE_ACQUIRE, 3, token("a"), "60000", RECORD_TTL, who, "3000", "", "");
  expect(await client.send("EXISTS", `queue.b0v5:${lock}`)).toBe(1);
  await run(QUEUE_RELEASE, 3, token("a"), "0", RECORD_TTL, who, "", "", "");
  expect(await client.send("EXISTS", `queue.b0v5:${lock}`)).toBe(0);
});

test("the response to a release grants the lock to the first waiter if it is in the same process", async () => {
  const { lock, token, run, outcome, taken, value } = name();
  const who = "holdfast:one";
  await outcome("W");
  for (const each of ["a", "b"]) await run(QUEUE_ACQUIRE, 3, token(each), "60000", RECORD_TTL, who, "3000", "", "");
  const release = (from: string, to: string) =>
    run(QUEUE_RELEASE, 3, token(from), "0", RECORD_TTL, who, token(to), "30000", "");
  // Waiter a is ahead of b.
  expect(await release("W", "b")).toEqual(["freed"]);
  expect(await value()).toBe(`?${token("a")}`);
  expect(await release("a", "b")).toEqual(["granted"]);
  expect([await value(), await taken()]).toEqual([token("b"), 30]);
  expect(await client.send("EXISTS", `queue.b0v5:${lock}`)).toBe(0);
});
