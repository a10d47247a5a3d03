import { expect, onTestFinished, test, vi } from "vitest";
import { database } from "../../adapters/database.ts";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type Transport } from "../../src/index.ts";
import { quorum } from "../../src/quorum.ts";
import { lockManager } from "../../src/web-locks.ts";
import { rejection } from "../support/outcome.ts";

const HUGE = "x".repeat(100_000);
const memoryLocks = () => createLocks(memory());
const echoingBackend = (): Transport => ({
  set: memory().set,
  eval: () => Promise.reject(new Error(`WRONGTYPE ${HUGE}`)),
});

test.each<[string, () => unknown]>([
  ["name", () => memoryLocks().acquire(HUGE)],
  ["name in a list", () => memoryLocks().acquire(["a", HUGE])],
  ["owner", () => memoryLocks().acquire("a", { owner: HUGE })],
  ["prefix", () => createLocks(memory(), { prefix: HUGE })],
  ["option name", () => memoryLocks().acquire("a", { [HUGE]: 1 })],
  ["TTL", () => memoryLocks().acquire("a", { ttl: `${"0".repeat(100_000)}5` as never })],
  ["table name", () => database({ query() {} }, { table: HUGE })],
  ["Web Locks mode", () => lockManager(memoryLocks()).request("a", { mode: HUGE as never }, () => {})],
  ["error from a server", () => createLocks(echoingBackend()).acquire("a")],
  ["error from a quorum", () => createLocks(quorum([echoingBackend()])).acquire("a")],
])("a message shows only the start and the size of a huge %s", async (_, call) => {
  const { message } = (await rejection((async () => call())())) as Error;

  expect(message.length).toBeLessThan(2000);
  expect(message).toMatch(/\(1000\d\d characters\)/);
});

test("a huge name is rejected without being encoded", async () => {
  const encode = vi.spyOn(TextEncoder.prototype, "encode");
  onTestFinished(() => encode.mockRestore());

  await rejection(memoryLocks().acquire(HUGE));

  expect(encode.mock.calls.filter(([text]) => text === HUGE)).toHaveLength(0);
});
