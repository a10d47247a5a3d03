import { describe, expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type Transport } from "../../src/index.ts";
import { type QuorumOptions, quorum } from "../../src/quorum.ts";
import { rejection } from "../support/outcome.ts";
import { virtualQuorum } from "../support/virtual/quorum.ts";

const one = memory();
const three = [one, memory(), memory()];
const nodeRedis = { sendCommand: () => {}, set: () => {}, eval: () => {}, EVAL: () => {} };

test.each<[string, unknown, unknown, RegExp]>([
  ["a value that is not an array", one, undefined, /must be a non-empty array of adapters/],
  ["an empty list", [], undefined, /must be a non-empty array of adapters/],
  ["a raw client", [one, nodeRedis], undefined, /holdfast\/node-redis/],
  ["an object that is not a Transport", [one, {}], undefined, /Expected an adapter/],
  ["a quorum of quorums", [one, quorum(three)], undefined, /Expected an adapter/],
  ["the same server twice", [one, memory(), one], undefined, /twice/],
  ["a minority of three", three, { quorum: 1 }, /"quorum" must be an integer from 2 .* to 3, but got 1/],
  ["half of four", [...three, memory()], { quorum: 2 }, /from 3 \(the majority\) to 4/],
  ["a quorum larger than the number of servers", three, { quorum: 4 }, /"quorum" must be .* got 4/],
  ["a fractional quorum", three, { quorum: 2.5 }, /"quorum" must be .* got 2.5/],
  ["a quorum given as a string", three, { quorum: "2" }, /"quorum" must be .* got "2"/],
  ["a timeout of 0", three, { timeout: 0 }, /"timeout" must be .* got 0/],
  ["an invalid timeout", three, { timeout: "soon" }, /"timeout" must be .* got "soon"/],
  ["a negative maxTtl", three, { maxTtl: -1 }, /"maxTtl" must be .* got -1/],
  ["an unknown option", three, { retries: 3 }, /"retries"\. Valid options: quorum, timeout, maxTtl/],
  ["options that are not an object", three, 2, /"options" must be an object, but got 2/],
])("quorum() rejects %s", (_, stores, options, message) => {
  const make = () => quorum(stores as Transport[], options as QuorumOptions);
  expect(make).toThrow(expect.objectContaining({ code: "OPTIONS", message: expect.stringMatching(message) }));
});

test("accepts any quorum size from a majority up, and exposes it", () => {
  expect(quorum(three)).toMatchObject({ size: 3, majority: 2 });
  expect(quorum(three, { quorum: 3, timeout: "50ms", maxTtl: undefined })).toMatchObject({ size: 3, majority: 3 });
  expect(quorum([...three, memory()])).toMatchObject({ size: 4, majority: 3 });
});

describe("unsupported options are rejected with the reason, before anything is sent", () => {
  test("fair", async () => {
    const all = virtualQuorum();
    expect(await rejection(all.locks.acquire("x", { fair: true } as object))).toMatchObject({
      code: "OPTIONS",
      message: expect.stringMatching(/"fair".*cannot agree on an order/),
    });
    expect(all.wires.flatMap(({ calls }) => calls)).toEqual([]);
  });

  test.each([
    ["as a string", { ttl: "11s" }],
    ["as a number", { ttl: 11_000 }],
    ["through minHold, which raises the TTL", { minHold: "11s" }],
  ])("a TTL above maxTtl: %s", async (_, options) => {
    const all = virtualQuorum({ ttl: "10s", over: { maxTtl: "10s" } });
    const error = await rejection(all.locks.acquire("x", options));
    expect(error).toMatchObject({
      code: "OPTIONS",
      message: expect.stringMatching(`^"${Object.keys(options)[0]}" .*at most the .*maxTtl.*10000 ms.*11000`),
    });
    expect(all.wires.flatMap(({ calls }) => calls)).toEqual([]);
    expect(() => all.locks.restore({ name: "x", token: `t${"a".repeat(22)}`, ttl: 11_000 })).toThrow(/maxTtl/);
  });

  test("an extend above maxTtl, which leaves the lease unchanged", async () => {
    const all = virtualQuorum({ ttl: "10s", over: { maxTtl: "10s" } });
    const lease = await all.locks.acquire("x");
    await expect(lease.extend("11s")).rejects.toMatchObject({ code: "OPTIONS" });
    expect(lease.held).toBe(true);
    await lease.extend("10s");
  });

  test("the TTL is not limited if maxTtl is unset or 0", async () => {
    for (const over of [{}, { maxTtl: 0 }]) {
      const all = virtualQuorum({ over });
      await (await all.locks.acquire("x", { ttl: "30d" })).release();
    }
  });
});

test("several createLocks instances can share a quorum, and closing one does not affect the others", async () => {
  const shared = quorum(three);
  const [first, second] = [createLocks(shared), createLocks(shared)];
  const lease = await first.acquire("x");
  expect(await second.tryAcquire("x")).toBe(null);
  await first.close();
  expect(lease.held).toBe(false);
  await lease.release();
  expect(await second.tryAcquire("x")).not.toBe(null);
  await second.close();
});
