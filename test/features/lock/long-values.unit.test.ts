import { expect, onTestFinished, test, vi } from "vitest";
import { database } from "../../../adapters/database.ts";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, type Transport } from "../../../src/index.ts";
import { quorum } from "../../../src/quorum.ts";
import { lockManager } from "../../../src/web-locks.ts";
import { rejection } from "../../support/outcome.ts";

const HUGE = "x".repeat(100_000);
const locks = () => createLocks(memory());
const echoing = (): Transport => ({ set: memory().set, eval: () => Promise.reject(new Error(`WRONGTYPE ${HUGE}`)) });

test.each<[string, () => unknown]>([
  ["name", () => locks().acquire(HUGE)],
  ["name in a list", () => locks().acquire(["a", HUGE])],
  ["owner", () => locks().acquire("a", { owner: HUGE })],
  ["prefix", () => createLocks(memory(), { prefix: HUGE })],
  ["option name", () => locks().acquire("a", { [HUGE]: 1 })],
  ["TTL", () => locks().acquire("a", { ttl: `${"0".repeat(100_000)}5` as never })],
  ["table name", () => database({ query() {} }, { table: HUGE })],
  ["Web Locks mode", () => lockManager(locks()).request("a", { mode: HUGE as never }, () => {})],
  ["error from a server", () => createLocks(echoing()).acquire("a")],
  ["error from a quorum", () => createLocks(quorum([echoing()])).acquire("a")],
])("a message shows only the start and the size of a huge %s", async (_, call) => {
  const { message } = (await rejection((async () => call())())) as Error;
  expect(message.length).toBeLessThan(2000);
  expect(message).toMatch(/\(1000\d\d characters\)/);
});

test("a huge name is rejected without being encoded", async () => {
  const encode = vi.spyOn(TextEncoder.prototype, "encode");
  onTestFinished(() => encode.mockRestore());
  await rejection(locks().acquire(HUGE));
  expect(encode.mock.calls.filter(([text]) => text === HUGE)).toHaveLength(0);
});
