// Histories of shared locks, mostly with weighted tokens. Each runs in Lua and in the ports, which must agree exactly.
import { afterAll, describe, expect, inject, onTestFinished, test } from "vitest";
import { MAX_LISTED, TOMBSTONE_TTL } from "../../../src/protocol/formats.ts";
import { HOLDERS_PREFIX, QUEUE_PREFIX, RECORD_PREFIX } from "../../../src/protocol/keys.ts";
import { SHARED_ACQUIRE, SHARED_EXTEND, SHARED_QUERY } from "../../../src/protocol/shared-scripts.ts";
import { idOf } from "../../../src/protocol/token.ts";
import { decodeReply, respClient } from "../../support/redis/resp.ts";
import type { Step } from "./commands.ts";
import { compareExactly, type Effect, START_MICROS } from "./exact.ts";
import { acquirePermit, CHANNEL, passTime, releasePermit, runScript, TTL, tokenOf, tryPermit } from "./exact-steps.ts";

const redis = respClient(inject("redisUrl"));
afterAll(redis.close);

const [HEAVY, OTHER_HEAVY] = [tokenOf("h", ":5*3 worker 7"), tokenOf("i", ":5*3")];
const [A, B, C] = [tokenOf("a", ":5"), tokenOf("b", ":5"), tokenOf("c", ":5")];
const FURTHER_PERMITS = [`.${idOf(HEAVY)}#2`, `.${idOf(HEAVY)}#3`];

const notificationOf = (token: string) => `${CHANNEL} ${idOf(token)}`;

/** Resolves to the effect of the last step. `permits` has the members of the holders that have not expired. */
async function runHistory(...steps: Step[]) {
  const { response, published, keys } = (await compareExactly(redis, steps)).at(-1) as Effect;
  const passed = steps.reduce((sum, step) => sum + (step.do === "pass" ? step.seconds * 1000 : 0), 0);
  const now = Math.floor(START_MICROS / 1000) + passed;

  const holders = keys.find(({ key }) => key.startsWith("shared."));
  const members = (holders?.value ?? []) as [member: string, score: number][];
  return {
    outcome: response[0],
    left: Number(response[1]),
    published,
    lock: keys.find(({ key }) => !/^(fence|queue|shared)\./.test(key)),
    holdersTtl: holders?.pttl,
    permits: members.filter(([, score]) => score > now).map(([member]) => member),
  };
}

describe("a weighted token", () => {
  test("has one member for each permit", async () => {
    const { permits } = await runHistory(acquirePermit(HEAVY), acquirePermit(HEAVY));

    expect(permits).toEqual([...FURTHER_PERMITS, HEAVY]);
  });

  test("can take the last permits", async () => {
    const { outcome } = await runHistory(acquirePermit(A), acquirePermit(B), tryPermit(HEAVY));

    expect(outcome).toBe("granted");
  });

  test("takes none if one is missing, and learns when it has room", async () => {
    const holders = [acquirePermit(A), acquirePermit(B, { ttl: 2000 }), acquirePermit(C, { ttl: 3000 })];

    const effect = await runHistory(...holders, tryPermit(HEAVY));

    expect(effect).toMatchObject({ outcome: "busy", left: 2000, permits: [B, C, A] });
  });

  test("renews all of its permits", async () => {
    const renewal = runScript("shared-extend", HEAVY, 2 * TTL);

    const { permits } = await runHistory(acquirePermit(HEAVY), renewal, passTime(TTL + 1));

    expect(permits).toHaveLength(3);
  });

  test("releases all of its permits, and no others", async () => {
    const { permits } = await runHistory(acquirePermit(A), acquirePermit(HEAVY), releasePermit(HEAVY));

    expect(permits).toEqual([A]);
  });

  test("releases its permits even if they have expired, so that setting the clock back revives none", async () => {
    const history = [acquirePermit(A), acquirePermit(HEAVY, { ttl: 1000 }), passTime(1000), releasePermit(HEAVY)];

    const { permits } = await runHistory(...history, passTime(-1));

    expect(permits).toEqual([A]);
  });

  test("keeps all of its permits for minHold, and no longer", async () => {
    const history = [acquirePermit(A), acquirePermit(HEAVY), releasePermit(HEAVY, { keepFor: 1000 })];

    expect((await runHistory(...history, releasePermit(HEAVY), passTime(999))).permits).toHaveLength(4);
    expect((await runHistory(...history, passTime(1000))).permits).toEqual([A]);
  });
});

describe("a first waiter for several permits", () => {
  const BEHIND_THREE = [A, B, C, HEAVY].map((token) => acquirePermit(token));

  test("is admitted with all of them by the release that makes room", async () => {
    const { permits, published } = await runHistory(...BEHIND_THREE, releasePermit(A));

    expect(permits).toEqual([...FURTHER_PERMITS, HEAVY, B, C]);
    expect(published).toEqual([notificationOf(HEAVY)]);
  });

  test("is admitted by a newcomer, which then has no room", async () => {
    const { outcome, permits } = await runHistory(
      acquirePermit(A),
      acquirePermit(B),
      acquirePermit(C, { ttl: 1000 }),
      acquirePermit(HEAVY),
      passTime(1000),
      tryPermit(tokenOf("n", ":5")),
    );

    expect(outcome).toBe("busy");
    expect(permits).toContain(HEAVY);
  });

  test("is not overtaken while too few are free", async () => {
    const { outcome } = await runHistory(...BEHIND_THREE, tryPermit(tokenOf("n", ":5")));

    expect(outcome).toBe("busy");
  });

  test("is not overtaken after kept permits have expired", async () => {
    const { outcome, lock } = await runHistory(
      acquirePermit(OTHER_HEAVY),
      releasePermit(OTHER_HEAVY, { keepFor: 1000 }),
      acquirePermit(HEAVY),
      passTime(1001),
      tryPermit(A),
    );

    expect([outcome, lock?.value]).toEqual(["busy", `?${HEAVY}`]);
  });

  test("is notified of a release that frees too few, because it may now have room sooner", async () => {
    const { permits, published } = await runHistory(
      ...[OTHER_HEAVY, A, HEAVY].map((token) => acquirePermit(token)),
      releasePermit(A),
    );

    expect(permits).not.toContain(HEAVY);
    expect(published).toEqual([notificationOf(HEAVY)]);
  });
});

test("a first waiter for one permit is overtaken on a free lock", async () => {
  const holder = acquirePermit(tokenOf("h", ":5*5"), { ttl: 1000 });

  const { outcome } = await runHistory(holder, acquirePermit(A), passTime(1001), tryPermit(B));

  expect(outcome).toBe("granted");
});

describe("the keys expire with the holders that remain", () => {
  const HOLDERS = [acquirePermit(A, { ttl: 2000 }), acquirePermit(HEAVY, { ttl: 9000 })];

  test.each([
    ["the latest holder leaves", [releasePermit(HEAVY)], 2000],
    ["an earlier holder leaves", [releasePermit(A)], 9000],
    ["an earlier holder's permit is kept for longer", [releasePermit(A, { keepFor: 12_000 })], 12_000],
  ])("if %s", async (_, steps, left) => {
    const { lock, holdersTtl } = await runHistory(...HOLDERS, ...steps);

    expect([lock?.pttl, holdersTtl]).toEqual([left, left + TOMBSTONE_TTL]);
  });
});

const LONG_TTL = "600000";

async function readOutcome(script: string, keys: string[], args: string[]): Promise<string | undefined> {
  const [outcome] = decodeReply(await redis.send("EVAL", script, `${keys.length}`, ...keys, ...args)) as string[];
  return outcome;
}

/** Lists `count` holders of a lock whose own key does not exist. Holder 0 expires first. */
async function addHolders(count: number): Promise<{ lock: string; keys: string[] }> {
  const lock = `${inject("redisPrefix")}lost-holders:${count}`;
  const keys = [lock, RECORD_PREFIX + lock, QUEUE_PREFIX + lock, HOLDERS_PREFIX + lock];
  onTestFinished(async () => void (await redis.send("DEL", ...keys)));
  const expiry = Date.now() + Number(LONG_TTL);
  const holders = Array.from({ length: count }, (_, index) => [`${expiry + index}`, tokenOf(index, ":*")]);
  await redis.send("ZADD", HOLDERS_PREFIX + lock, ...holders.flat());
  return { lock, keys };
}

test("a holder of a deleted shared lock cannot renew, even if there are too many to mark as lost", async () => {
  const { lock, keys } = await addHolders(MAX_LISTED + 10);

  expect(await readOutcome(SHARED_ACQUIRE, keys, [tokenOf("new", ":*"), LONG_TTL, LONG_TTL, CHANNEL, "", "", ""])).toBe(
    "granted",
  );

  expect(await readOutcome(SHARED_EXTEND, [lock, HOLDERS_PREFIX + lock], [tokenOf(0, ":*"), LONG_TTL])).toBe("busy");
});

test("a query lists a limited number of holders", async () => {
  const { keys } = await addHolders(MAX_LISTED + 1);

  const holders = decodeReply(await redis.send("EVAL", SHARED_QUERY, `${keys.length}`, ...keys, ""));

  expect(holders).toHaveLength(MAX_LISTED);
});

test("a query appends the holders after its first 1,000 members, but no expired or released one", async () => {
  const tokens = Array.from({ length: 27 }, (_, index) => tokenOf(index, ":3000*100"));
  const [expired = "", released = "", ...holders] = tokens;
  // With equal scores, all tokens would come before the further permits.
  const acquisitions = [released, ...holders].map((token, index) => acquirePermit(token, { ttl: TTL + index }));
  const history = [acquirePermit(expired), passTime(TTL - 1000), ...acquisitions, passTime(1000)];

  const effects = await compareExactly(redis, [...history, releasePermit(released), runScript("shared-query", "")]);

  const members = ((effects.at(-1) as Effect).response as string[]).map((text) => text.split(" ")[1]);
  expect(members.filter((member) => member?.startsWith("t")).toSorted()).toEqual(holders.toSorted());
});

test("a query's limit counts holders, however many further permits they have", async () => {
  const { lock, keys } = await addHolders(MAX_LISTED + 1);
  const later = `${Date.now() + 2 * Number(LONG_TTL)}`;
  const further = Array.from({ length: 1.5 * MAX_LISTED }, (_, index) => [later, `.${idOf(tokenOf(index))}#2`]);
  await redis.send("ZADD", HOLDERS_PREFIX + lock, ...further.flat());

  const members = decodeReply(await redis.send("EVAL", SHARED_QUERY, `${keys.length}`, ...keys, "")) as string[];

  expect(members).toHaveLength(2 * MAX_LISTED);
  expect(members.at(-1)).toContain(tokenOf(1, ":*"));
});
