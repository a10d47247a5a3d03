// Rules at boundaries that random runs rarely reach. Each history runs in Lua and in the ports, which must agree exactly.
import { afterAll, describe, expect, inject, test } from "vitest";
import { IMPOSSIBLE_ENTRY_TTL, TOMBSTONE_TTL } from "../../../src/protocol/formats.ts";
import { respClient } from "../../support/redis/resp.ts";
import { CURRENT, type Step } from "./commands.ts";
import { compareExactly, type Effect, START_MICROS } from "./exact.ts";
import {
  acquireLock,
  acquireOrQueue,
  acquirePermit,
  CHANNEL,
  deleteLock,
  ENTRY_TTL,
  passTime,
  RECORD_TTL,
  releaseLock,
  releasePermit,
  releaseToQueue,
  runScript,
  setKey,
  TTL,
  tokenOf,
} from "./exact-steps.ts";

const redis = respClient(inject("redisUrl"));
afterAll(redis.close);

const [A, B, C] = [tokenOf("a"), tokenOf("b"), tokenOf("c")];
const [READER, OTHER_READER] = [tokenOf("r", ":*"), tokenOf("s", ":*")];

function summarizeEffect({ response, published, keys }: Effect) {
  const [outcome, , fence] = response === "error" ? [response] : response;
  const findKey = (pattern: RegExp) => keys.find(({ key }) => pattern.test(key));
  return {
    outcome,
    fence: Number(fence),
    published,
    lock: findKey(/^(?!(fence|queue|shared|result)\.)/),
    record: findKey(/^fence\./),
    queue: findKey(/^queue\./),
  };
}

/** Resolves to the effect of the last step. */
async function runHistory(...steps: Step[]) {
  return summarizeEffect((await compareExactly(redis, steps)).at(-1) as Effect);
}

/** The ways for B to get the lock after A. */
const GRANTS: [string, Step[]][] = [
  ["a plain request", [releaseLock(A), acquireLock(B)]],
  ["a request that may queue", [releaseLock(A), acquireOrQueue(B)]],
  ["a handover", [acquireOrQueue(B), releaseToQueue(A), acquireOrQueue(B)]],
  ["a handover within one process", [acquireOrQueue(B), releaseToQueue(A, { next: B }), acquireOrQueue(B)]],
  ["a takeover", [runScript("force", B, TTL, RECORD_TTL, CURRENT)]],
  ["a shared request", [releaseLock(A), acquirePermit(READER)]],
];

describe.each(GRANTS)("the fencing token of %s", (_, grant) => {
  test.each([
    ["has not advanced", START_MICROS],
    ["was set back", START_MICROS + 60_000_000],
  ])("exceeds the last one if the server's clock %s", async (_, lastFence) => {
    const { fence } = await runHistory(setKey("lock", A), setKey("record", `${lastFence}+${A}`), ...grant);

    expect(fence).toBe(lastFence + 1);
  });

  test("stays in the record for longer if it is ahead of the clock", async () => {
    const { record } = await runHistory(setKey("lock", A), setKey("record", `${START_MICROS}+${A}`), ...grant);

    expect(record?.pttl).toBe(RECORD_TTL + 1);
  });
});

test("the largest safe integer is a valid fencing token", async () => {
  const { fence } = await runHistory(setKey("record", `${Number.MAX_SAFE_INTEGER - 1}`), acquireLock(A));

  expect(fence).toBe(Number.MAX_SAFE_INTEGER);
});

test("a lock is not granted if its fencing token would not be a safe integer", async () => {
  const effect = await runHistory(setKey("record", `${Number.MAX_SAFE_INTEGER}`), acquireLock(A));

  expect(effect).toMatchObject({ outcome: "error", lock: undefined });
});

// A record has eight items. The last grant always keeps one, which leaves seven for cleanups.
describe.each<[string, number, (token: string) => Step[]]>([
  ["plain grants", 8, (token) => [acquireLock(token), releaseLock(token)]],
  ["grants that may queue", 8, (token) => [passTime(1), acquireOrQueue(token), releaseToQueue(token)]],
  ["cleanups", 7, (token) => [releaseLock(token)]],
])("after %s", (_, remembered, useToken) => {
  function useTokens(count: number): Step[] {
    const uses = Array.from({ length: count }, (_, index) => useToken(tokenOf(index)));
    return [acquireLock(B), releaseLock(B), ...uses.flat()];
  }

  test("a late request of the oldest token in a full record is not granted", async () => {
    const { outcome } = await runHistory(...useTokens(remembered + 1), passTime(1), acquireOrQueue(tokenOf(1)));

    expect(outcome).toBe("spent");
  });

  test.each([
    ["as unrecorded while the record has room", 6, "unrecorded"],
    ["as gone once the record is full", 7, "gone"],
  ])("a release reports an unknown token %s", async (_, count, expected) => {
    const { outcome } = await runHistory(...useTokens(count), releaseLock(A));

    expect(outcome).toBe(expected);
  });
});

describe("an extension", () => {
  describe.each([
    ["on Redis 7", { lacksExpireOptions: false }],
    ["before Redis 7", { lacksExpireOptions: true }],
  ])("%s", (_, server) => {
    test.each([
      ["prolongs a lock in its last millisecond", { elapsed: TTL, ttl: 1000, left: 1000 }],
      ["prolongs a lock by one millisecond", { elapsed: 1, ttl: TTL, left: TTL }],
      ["does not shorten a lock", { elapsed: 0, ttl: TTL - 1, left: TTL }],
    ])("%s", async (_, { elapsed, ttl, left }) => {
      const effects = await compareExactly(
        redis,
        [acquireLock(A), passTime(elapsed), runScript("extend", A, ttl)],
        server,
      );

      expect(summarizeEffect(effects.at(-1) as Effect)).toMatchObject({ outcome: "held", lock: { pttl: left } });
    });
  });

  test("confirms a reservation", async () => {
    const { lock } = await runHistory(
      acquireLock(A),
      acquireOrQueue(B),
      releaseToQueue(A),
      runScript("extend", B, TTL),
    );

    expect(lock).toMatchObject({ value: B, pttl: TTL });
  });
});

test("a duplicate request to join a multi-key lock leaves the record alone", async () => {
  const join = runScript("join", A, TTL, RECORD_TTL, START_MICROS + 1);

  const { record } = await runHistory(acquireLock(A), join, passTime(1), join);

  expect(record?.pttl).toBe(RECORD_TTL - 1);
});

describe("a takeover", () => {
  test("keeps other tokens spent if its victim is not first in the record", async () => {
    const { outcome } = await runHistory(
      setKey("lock", A),
      setKey("record", `123+${B}.${A}`),
      runScript("force", C, TTL, RECORD_TTL, A),
      releaseLock(C),
      acquireLock(B),
    );

    expect(outcome).toBe("spent");
  });
});

describe("a quorum's repair", () => {
  const repairLock = (fence: number) => runScript("quorum-repair", A, TTL, RECORD_TTL, fence, START_MICROS);

  test("makes its token the last grant if a competitor has come and gone", async () => {
    const { record } = await runHistory(setKey("record", `124+${B}.${A}`), repairLock(123));

    expect(record?.value).toBe(`124+${A}.${B}`);
  });

  test("keeps the seven latest tokens of a full record spent", async () => {
    const items = Array.from({ length: 8 }, (_, index) => tokenOf(index)).join(".");

    const { outcome } = await runHistory(
      setKey("record", `122+${items}`),
      repairLock(123),
      releaseLock(A),
      acquireLock(tokenOf(6)),
    );

    expect(outcome).toBe("spent");
  });

  test("keeps the record for longer if the agreed fencing token is ahead of the clock", async () => {
    const { record } = await runHistory(repairLock(START_MICROS + 1));

    expect(record?.pttl).toBe(RECORD_TTL + 1);
  });
});

describe("a release", () => {
  test.each([
    ["reserves the lock for an entry with 1 ms left", { entryTtl: ENTRY_TTL, elapsed: ENTRY_TTL - 1 }, `?${B}`],
    ["skips an entry with no time left", { entryTtl: ENTRY_TTL, elapsed: ENTRY_TTL }, undefined],
    ["reserves the lock for the longest possible entry", { entryTtl: IMPOSSIBLE_ENTRY_TTL, elapsed: 1 }, `?${B}`],
    ["skips an entry from before the clock was set back", { entryTtl: IMPOSSIBLE_ENTRY_TTL, elapsed: 0 }, undefined],
  ])("%s", async (_, { entryTtl, elapsed }, value) => {
    const { lock } = await runHistory(
      acquireLock(A),
      acquireOrQueue(B, { entryTtl }),
      passTime(elapsed),
      releaseToQueue(A),
    );

    expect(lock?.value).toBe(value);
  });

  test("that grants the lock within its process leaves only the later waiters queued", async () => {
    const { outcome, queue } = await runHistory(
      acquireLock(A),
      acquireOrQueue(B),
      acquireOrQueue(C),
      passTime(1),
      releaseToQueue(A, { next: B }),
    );

    expect(outcome).toBe("granted");
    expect(queue?.value).toEqual([
      [`${CHANNEL} ${C}`, expect.any(Number)],
      [CHANNEL, expect.any(Number)],
    ]);
  });
});

test.each([
  ["result", "1 =value", "kept"],
  ["failure", "1 !", "failed"],
])("a stored %s is returned by one server and by a quorum's server", async (_, stored, outcome) => {
  const [, ...reads] = await compareExactly(redis, [
    setKey("result", stored),
    runScript("flight-acquire", A, TTL, RECORD_TTL, "", 0, 0),
    runScript("flight-query", ""),
  ]);

  expect(reads.map(summarizeEffect)).toMatchObject([
    { outcome, fence: 1 },
    { outcome, fence: 1 },
  ]);
});

test.each([
  ["result", "5 =value"],
  ["failure", "5 !"],
])("a stored %s is not returned to a caller that needs a newer one", async (_, stored) => {
  const { outcome } = await runHistory(
    setKey("result", stored),
    runScript("flight-acquire", A, TTL, RECORD_TTL, "", 5, 5),
  );

  expect(outcome).toBe("granted");
});

test("a stored failure outlasts a grant, and only reaches a caller that has not seen it", async () => {
  const [, ...replies] = await compareExactly(redis, [
    setKey("result", "5 !"),
    runScript("flight-acquire", A, TTL, RECORD_TTL, "", "", 0),
    runScript("flight-acquire", B, TTL, RECORD_TTL, "", 0, 0),
    runScript("flight-acquire", B, TTL, RECORD_TTL, "", 5, 0),
  ]);

  expect(replies.map(summarizeEffect)).toMatchObject([
    { outcome: "granted" },
    { outcome: "failed", fence: 5 },
    { outcome: "busy", fence: 5 },
  ]);
});

describe("the release of a single-flight call", () => {
  const [FLIGHT, NEXT_FLIGHT] = [tokenOf("f", ":0"), tokenOf("g", ":0")];
  const storeResult = runScript("result-queue-release", FLIGHT, 0, RECORD_TTL, CHANNEL, TTL, "1 =result");

  test.each<[string, Step[], string[]]>([
    ["announces its end if nobody is queued", [releaseToQueue(FLIGHT)], ["ended"]],
    ["announces its end after a handover to a plain caller", [acquireOrQueue(B), releaseToQueue(FLIGHT)], ["ended"]],
    [
      "announces its end after a grant within its process",
      [acquireOrQueue(B), releaseToQueue(FLIGHT, { next: B })],
      ["ended"],
    ],
    ["announces nothing if another such call follows", [acquireOrQueue(NEXT_FLIGHT), releaseToQueue(FLIGHT)], []],
    ["announces a result even if another such call follows", [acquireOrQueue(NEXT_FLIGHT), storeResult], ["stored"]],
  ])("%s", async (_, steps, messages) => {
    const { published } = await runHistory(acquireLock(FLIGHT), passTime(1), ...steps);

    const announcements = published.filter((text) => text.startsWith("holdfast:flight."));
    expect(announcements.map((text) => text.split(" ")[1])).toEqual(messages);
  });
});

test("the first waiter need not poll while minHold keeps the lock", async () => {
  const { outcome } = await runHistory(acquireLock(A), releaseLock(A, { keepFor: TTL }), acquireOrQueue(B));

  expect(outcome).toBe("waiting");
});

test("a query reports no holder while minHold keeps the lock", async () => {
  const { outcome } = await runHistory(acquireLock(A), releaseLock(A, { keepFor: TTL }), runScript("query", ""));

  expect(outcome).toBe("kept");
});

test("a waiter that finds the lock free leaves the queue", async () => {
  const effect = await runHistory(
    acquireLock(A),
    acquireOrQueue(B),
    releaseLock(A),
    acquireOrQueue(B, { waited: "1" }),
  );

  expect(effect).toMatchObject({ outcome: "granted", queue: undefined });
});

test("a waiter whose token is spent leaves the queue", async () => {
  const effect = await runHistory(acquireLock(A), acquireOrQueue(B), releaseLock(B), acquireOrQueue(B));

  expect(effect).toMatchObject({ outcome: "spent", queue: undefined });
});

describe("a shared lock", () => {
  test("notifies a waiter that it admits", async () => {
    const [first, second, third] = [tokenOf(1, ":2"), tokenOf(2, ":2"), tokenOf(3, ":2")];

    const { published } = await runHistory(
      acquirePermit(first),
      acquirePermit(second),
      acquirePermit(third),
      releasePermit(first),
    );

    expect(published).toEqual([`${CHANNEL} ${tokenOf(3)}`]);
  });

  test("does not renew a permit after a takeover", async () => {
    const { outcome } = await runHistory(
      acquirePermit(READER),
      runScript("force", B, TTL, RECORD_TTL, CURRENT),
      runScript("shared-extend", READER, TTL),
    );

    expect(outcome).toBe("forced");
  });

  test("has a free permit as soon as a holder has no time left", async () => {
    const { outcome } = await runHistory(
      acquirePermit(tokenOf(1, ":2"), { ttl: 1000 }),
      acquirePermit(tokenOf(2, ":2")),
      passTime(1000),
      acquirePermit(tokenOf(3, ":2")),
    );

    expect(outcome).toBe("granted");
  });

  test("does not admit an exclusive waiter, even if no holder has time left", async () => {
    const { published } = await runHistory(
      acquirePermit(READER, { ttl: 1000 }),
      acquireOrQueue(A),
      passTime(1000),
      acquirePermit(OTHER_READER),
    );

    expect(published).toEqual([]);
  });

  test("stays held for a waiter that was admitted by another caller's unsuccessful request", async () => {
    const { outcome } = await runHistory(
      acquirePermit(tokenOf(1, ":2"), { ttl: 500 }),
      acquirePermit(tokenOf(2, ":2"), { ttl: 1000 }),
      acquirePermit(tokenOf(3, ":2")),
      passTime(501),
      acquirePermit(tokenOf(4, ":2")),
      passTime(ENTRY_TTL - 501),
      acquireLock(A),
    );

    expect(outcome).toBe("relayed");
  });

  test("does not list a holder that has no time left", async () => {
    const effects = await compareExactly(redis, [acquirePermit(READER), passTime(TTL), runScript("shared-query", "")]);

    expect(effects.at(-1)?.response).toEqual([]);
  });

  test("does not overstate the time left of a holder that has not confirmed", async () => {
    const [first, second, third] = [tokenOf(1, ":2"), tokenOf(2, ":2"), tokenOf(3, ":2")];

    const effects = await compareExactly(redis, [
      ...[first, second, third].map((token) => acquirePermit(token)),
      releasePermit(first),
      runScript("shared-extend", third, ""),
    ]);

    expect(effects.at(-1)?.response).toEqual(["held", `${ENTRY_TTL}`, "", "="]);
  });

  test("expires with a last holder that has 1 ms left", async () => {
    const { lock } = await runHistory(
      acquirePermit(READER),
      acquirePermit(OTHER_READER, { ttl: 2 * TTL }),
      passTime(TTL - 1),
      releasePermit(OTHER_READER),
    );

    expect(lock?.pttl).toBe(1);
  });

  test("does not report a holder as forced out that had expired when the lock was acquired again", async () => {
    const { outcome } = await runHistory(
      acquirePermit(READER),
      passTime(TTL),
      deleteLock(),
      acquirePermit(OTHER_READER),
      releasePermit(READER),
    );

    expect(outcome).toBe("gone");
  });

  test.each([
    ["remembers a released holder until", TOMBSTONE_TTL - 1, "spent"],
    ["forgets a released holder when", TOMBSTONE_TTL, "granted"],
  ])("%s its tombstone expires", async (_, elapsed, expected) => {
    const { outcome } = await runHistory(
      acquirePermit(OTHER_READER, { ttl: 2 * TOMBSTONE_TTL }),
      acquirePermit(READER),
      releasePermit(READER),
      passTime(elapsed),
      acquirePermit(tokenOf("third", ":*")),
      acquirePermit(READER),
    );

    expect(outcome).toBe(expected);
  });
});

test("a renewal confirms a handover again if a failover has lost the confirmation", async () => {
  const { outcome, lock } = await runHistory(
    acquireLock(A),
    acquireOrQueue(B),
    releaseToQueue(A),
    runScript("extend", B, TTL),
  );

  expect([outcome, lock?.value]).toEqual(["held", B]);
});
