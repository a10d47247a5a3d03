import { describe, expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, type Locks, type Transport } from "../../../src/index.ts";
import { SCAN } from "../../../src/protocol/lock-scripts.ts";
import { mockLocks } from "../../../src/testing.ts";
import { failsWith, rejection } from "../../support/outcome.ts";
import { listFirst, startStopwatch } from "../../support/virtual/inspect.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";

const NAMES = Array.from({ length: 100 }, (_, index) => `${index}`);

function listNames(locks: Locks, ...pattern: [] | [string]): Promise<string[]> {
  return Array.fromAsync(locks.list(...(pattern as [string])), ({ name }) => name);
}

test("list() yields each held lock once", async () => {
  const { locks, rival } = virtualLocks();
  for (const name of NAMES) await rival.acquire(name);

  const listed = await listNames(locks);

  expect(listed).toEqual(NAMES);
});

describe("with a backslash before an E", () => {
  test("list() finds the lock on a server that cannot match that text, as Upstash cannot", async () => {
    const store = memory();
    const scanLikeUpstash: Transport["eval"] = async (script, keys, args) =>
      script === SCAN && args.some((arg) => arg.includes("\\E")) ? ["=0"] : store.eval(script, keys, args);
    await using locks = createLocks({ ...store, eval: scanLikeUpstash });
    await using _lease = await locks.acquire(["C:\\Exports\\a.csv", "C:\\Imports\\b.csv"]);

    expect(await listNames(locks, "C:\\Exports\\*")).toEqual(["C:\\Exports\\a.csv"]);
  });

  test("list() does not query a neighboring prefix's names", async () => {
    const { locks, store, network } = virtualLocks({ prefix: "shop\\East:" });
    await locks.acquire("ours");
    await store.set("shop\\West:theirs", "token", { nx: true, px: 60_000 });

    expect(await listNames(locks)).toEqual(["ours"]);
    expect(network.sent("query")).toBe(1);
  });
});

test("list() queries several locks at a time", async () => {
  const { clock, locks, rival, network } = virtualLocks();
  for (const name of NAMES) await rival.acquire(name);
  network.treat = () => ({ responseDelay: 10 });
  const elapsed = startStopwatch(clock);

  const listed = await clock.runUntilSettled(listNames(locks));

  expect(listed).toEqual(NAMES);
  // One scan, and seven batches of up to 16.
  expect(elapsed()).toBe(80);
});

test("list() stops retrying its queries once it has rejected", async () => {
  const { clock, locks, rival, network } = virtualLocks();
  for (const name of ["a", "b"]) await rival.acquire(name);
  network.treat = ({ command, nth }) =>
    command === "query" ? { refuses: new Error(nth === 1 ? "WRONGPASS" : "LOADING") } : undefined;

  const error = await clock.runUntilSettled(rejection(listFirst(locks)));
  const queriesAtRejection = network.sent("query");
  await clock.advance("10s");

  expect(error).toMatchObject({ code: "BACKEND", message: expect.stringContaining("WRONGPASS") });
  expect(network.sent("query")).toBe(queriesAtRejection);
});

test.for([
  ["query", ["held", -5, "1", "=", 0]],
  ["query", ["held", 5, "1", "=", "many"]],
  ["shared-query", ["=no time"]],
] as const)("query rejects if %s responds with %j", async ([script, intercepted]) => {
  const { clock, locks, network } = virtualLocks();
  await locks.acquire("x", { limit: 2 });
  network.treat = ({ command }) => (command === script ? { intercepted } : undefined);

  const error = await failsWith("BACKEND", clock.runUntilSettled(locks.query("x")));

  expect(error.message).toContain("unexpected response");
});

describe("a pattern", () => {
  test.each([
    ["a*a", ["aa", "aba"]],
    ["*b*a", ["aba", "b\na"]],
    ["a.*", ["a.b"]],
    ["a", ["a"]],
    ["a?*", []],
    ["[a]*", ["[a]"]],
  ])("%j must match the whole name, and only * is special in it", async (pattern, expected) => {
    const { locks } = virtualLocks();
    await locks.acquire(["a", "aa", "aba", "a.b", "b\na", "[a]"]);

    expect((await listNames(locks, pattern)).toSorted()).toEqual(expected);
  });

  test("gives the backend its start, and only the matching names are queried", async () => {
    const { locks, rival, network } = virtualLocks();
    await rival.acquire(["t:7:sync", "t:7:mail", "t:8:sync"]);

    const listed = await listNames(locks, "t:7:*c");

    expect(listed).toEqual(["t:7:sync"]);
    expect(network.calls).toMatchObject([{ command: "scan", args: ["0", "lock:t:7:*"] }, { command: "query" }]);
  });

  test.each([undefined, null, "", 7, { prefix: "t:7:" }, /t:7/, "*".repeat(1025)])(
    "is rejected instead of listing every lock: case %#",
    async (pattern) => {
      const { locks, network } = virtualLocks();

      await failsWith("OPTIONS", listNames(locks, pattern as string));

      expect(network.calls).toEqual([]);
    },
  );

  test("is forwarded by mockLocks", async () => {
    await using locks = mockLocks(memory).locks;
    await locks.request(["t:7:sync", "t:8:sync"], async () => {
      expect([await listNames(locks, "t:7:*"), (await listNames(locks)).length]).toEqual([["t:7:sync"], 2]);
    });
  });
});
