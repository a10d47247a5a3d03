// A receipt's key has to be in its lock's Cluster slot, and to match the ACL rule for the lock's record.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { crc16 } from "../../src/protocol/crc16.ts";
import { keysOf } from "../../src/protocol/keys.ts";
import { receiptIdIn, receiptKeyOf } from "../../src/protocol/receipts.ts";
import { fuzz } from "../support/random/fuzz.ts";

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
