// How a name becomes a key.
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, type Lease, LockOptionsError, type Locks } from "../../../src/index.ts";
import { crc16 } from "../../../src/protocol/crc16.ts";
import { keysOf } from "../../../src/protocol/keys.ts";
import { receiptIdIn, receiptKeyOf } from "../../../src/protocol/receipts.ts";
import { failsWith, rejection } from "../../support/outcome.ts";
import { fuzz } from "../../support/random/fuzz.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";

const TOKEN = `t${"a".repeat(22)}`;

test("a lock's key is its prefix followed by its name", async () => {
  const { locks, store } = virtualLocks({ prefix: "shop:" });

  const { token } = await locks.acquire("invoice:42");

  expect(store.entries()).toContainEqual(expect.objectContaining({ key: "shop:invoice:42", value: token }));
});

describe.each(["fence.7t5:", "queue.b0v5:", "result.qdb:", "shared.nla:"])("the reserved prefix %s", (reserved) => {
  test("may start a name behind the default prefix", async () => {
    const { locks } = virtualLocks();

    expect(await locks.acquire(`${reserved}x`)).toMatchObject({ held: true });
  });

  test("is rejected in a name without a prefix", async () => {
    const { locks } = virtualLocks({ prefix: "" });

    const { message } = await failsWith("OPTIONS", locks.acquire(`${reserved}x`));

    expect(message).toContain("fence.7t5:");
  });

  test("is rejected as the prefix", async () => {
    const { locks } = virtualLocks({ prefix: reserved });

    await failsWith("OPTIONS", locks.acquire("x"));
  });
});

describe("an invalid argument", () => {
  const INVALID = { ttl: 30 };

  test.each<[string, (lease: Lease, locks: Locks) => Promise<unknown>]>([
    ["acquire", (_, locks) => locks.acquire("x", INVALID)],
    ["tryAcquire", (_, locks) => locks.tryAcquire("x", INVALID)],
    ["request", (_, locks) => locks.request("x", INVALID, () => {})],
    ["request without a callback", (_, locks) => locks.request("x", undefined as never)],
    ["request with a string as its callback", (_, locks) => locks.request("x", {}, "no function" as never)],
    ["close with a negative grace", (_, locks) => locks.close({ grace: -1 })],
    ["close with a malformed grace", (_, locks) => locks.close({ grace: "soon" })],
    ["extend", (lease) => lease.extend(30)],
  ])("makes %s reject, and ends no lease", async (_, call) => {
    const { locks } = virtualLocks();
    const lease = await locks.acquire("held");

    const error = await rejection(call(lease, locks));

    expect(error).toBeInstanceOf(LockOptionsError);
    expect(lease.held).toBe(true);
  });

  test.each<[string, (locks: Locks) => unknown]>([
    ["withOptions", (locks) => locks.withOptions(INVALID)],
    ["wrap", (locks) => locks.wrap(() => {}, { name: "x", ...INVALID })],
    ["wrap without a name", (locks) => locks.wrap(() => {}, {} as never)],
    ["restore", (locks) => locks.restore({ name: "x", token: TOKEN }, INVALID)],
  ])("makes %s throw", (_, call) => {
    const { locks } = virtualLocks();

    expect(() => call(locks)).toThrow(LockOptionsError);
  });
});

describe("restore throws", () => {
  test.each([undefined, null, "x", {}, { name: "x" }])("for %o, which is not a lease", (value) => {
    const { locks } = virtualLocks();

    expect(() => locks.restore(value as never)).toThrow(LockOptionsError);
  });

  test.each([
    ["an empty name", { name: "" }],
    ["a name of more than 1024 bytes", { name: "é".repeat(513) }],
    ["a name with a lone surrogate", { name: "a\ud83db" }],
    ["null as its name", { name: null }],
    ["an object as its name", { name: {} }],
    ["a made-up token", { token: "mine" }],
    ["a token with a suffix", { token: `${TOKEN}!` }],
    ["a fencing token of 0", { fence: 0 }],
    ["a fractional fencing token", { fence: 1.5 }],
    ["a string as its fencing token", { fence: "1" }],
    ["a TTL below 20 ms", { ttl: 19 }],
    ["a negative minHold", { minHold: -1 }],
  ])("for a lease with %s", (_, fields) => {
    const { locks } = virtualLocks();

    expect(() => locks.restore({ name: "x", token: TOKEN, ...fields } as never)).toThrow(LockOptionsError);
  });
});

// A prefix that starts with another one shares that one's locks, which is why the manual warns against it.

test("the default prefix lists and force-releases the locks of a prefix that starts with it", async () => {
  const store = memory();
  await using locks = createLocks(store);
  await using preview = createLocks(store, { prefix: "lock:preview:" });
  const lease = await preview.acquire("job");

  for await (const { name } of locks.list()) await locks.forceRelease(name);
  expect(await lease.verify()).toBe(false);
});

test.each([
  { name: "job", held: false },
  { name: "preview:job", held: true },
])("while a longer prefix holds job, the default prefix finds $name held: $held", async ({ name, held }) => {
  const store = memory();
  await using locks = createLocks(store);
  await using preview = createLocks(store, { prefix: "lock:preview:" });

  await preview.acquire("job");

  expect(await locks.query(name)).toMatchObject({ held });
});

// A receipt's key has to be in its lock's Cluster slot, and to match the ACL rule for the lock's record.

test("the CRC is the one in Redis Cluster's specification", () => {
  expect(crc16("123456789")).toBe(0x31c3);
});

test("a receipt's key extends the record's, and keeps its CRC and its hash tag", async () => {
  const names = fc.string({ unit: fc.constantFrom(..."ab{}#: é漢😀"), minLength: 1 });
  const ids = fc.stringMatching(/^[\w-]{8}$/);

  await fuzz(500, fc.tuple(names, ids), async ([name, id]) => {
    const keys = keysOf("lock:", name)!;

    const key = receiptKeyOf(keys, id);

    expect(key.slice(0, keys.record.length)).toBe(keys.record);
    expect(key.slice(keys.record.length)).toMatch(/^[!-z]+$/);
    expect(crc16(key)).toBe(crc16(keys.lock));
    expect(receiptIdIn(key, keys.lock)).toBe(id);
  });
});
