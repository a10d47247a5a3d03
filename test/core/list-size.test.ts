// The limit on the total size of a list of names.
import { expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks } from "../../src/index.ts";
import { joinTokens, splitTokens } from "../../src/protocol/token.ts";
import { failsWith } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";

/** With the default prefix, each name takes 1,024 bytes. */
const longNames = (length: number) => Array.from({ length }, (_, index) => `${index}`.padEnd(1019, "x"));

test("a list may have exactly 1 MiB", async () => {
  await using locks = createLocks(memory());

  expect(await locks.query(longNames(1024))).toHaveLength(1024);
});

test.each([
  ["the prefixes", [...longNames(1024), "a"]],
  ["UTF-8", Array.from({ length: 1100 }, (_, index) => `${index}`.padEnd(330, "€"))],
])("a list that exceeds 1 MiB with %s is rejected before anything is sent", async (_, names) => {
  const { locks, network } = virtualLocks();

  await failsWith("OPTIONS", locks.acquire(names));
  await failsWith("OPTIONS", locks.query(names));
  await failsWith("OPTIONS", locks.forceRelease(names));

  expect(network.calls).toEqual([]);
});

test("a larger lease, which 0.3.0 could hand over, is restored", async () => {
  await using locks = createLocks(memory());
  const names = longNames(1025).sort();
  const halves = await Promise.all([names.slice(0, 500), names.slice(500)].map((half) => locks.acquire(half)));
  const token = joinTokens(halves.flatMap((half) => splitTokens(half.handOver().token)));

  await using lease = locks.restore({ name: names[0] as string, names, token });

  expect(await lease.verify()).toBe(true);
});
