import { expect, test } from "vitest";
import type { Locks } from "../../../src/index.ts";
import { failsWith, rejection } from "../../support/outcome.ts";
import { listFirst, startStopwatch } from "../../support/virtual/inspect.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";

const NAMES = Array.from({ length: 100 }, (_, index) => `${index}`);

async function listNames(locks: Locks): Promise<string[]> {
  const names: string[] = [];
  for await (const { name } of locks.list()) names.push(name);
  return names;
}

test("list() yields each held lock once", async () => {
  const { locks, rival } = virtualLocks();
  for (const name of NAMES) await rival.acquire(name);

  const listed = await listNames(locks);

  expect(listed).toEqual(NAMES);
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
