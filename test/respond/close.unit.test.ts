// `close` treats the body of a response like a callback.
import { expect, test, vi } from "vitest";
import type { Lease } from "../../src/index.ts";
import { respond } from "../../src/respond.ts";
import { outcome } from "../support/outcome.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";
import { lockKeys, virtualLocks } from "../support/virtual/locks.ts";

/** Starts a response whose body the test ends. */
async function startReply(names: string[]) {
  const all = virtualLocks();
  let source!: ReadableStreamDefaultController<Uint8Array>;
  let lease!: Lease;
  const cancel = vi.fn();
  const start = (controller: typeof source) => {
    source = controller;
  };
  const responding = respond(all.locks, names, { drain: "2s" }, (given) => {
    lease = given;
    return new Response(new ReadableStream({ start, cancel }));
  });
  const { body } = await all.clock.runUntilSettled(responding);
  return { ...all, lease, source, cancel, client: (body as ReadableStream).getReader() };
}

const NAMES = [[["chat"]], [["chat", "user"]]];

test("the client's stream fails immediately", async () => {
  const { clock, locks, client } = await startReply(["chat"]);
  const reading = outcome(client.read());

  const closed = locks.close();

  expect(await reading).toMatchObject({ error: { code: "LOST", reason: "closed" } });
  await clock.runUntilSettled(closed);
});

test.each(NAMES)("a body that ends by itself keeps %j until then", async (names) => {
  const { clock, locks, store, lease, source, cancel } = await startReply(names);

  const closed = locks.close();
  await clock.advance(4000);
  source.enqueue(new Uint8Array(10));
  expect([lease.signal.aborted, lease.held]).toEqual([true, true]);

  source.close();
  await closed;
  expect([lockKeys(store), clock.pending.count]).toEqual([[], 0]);
  expect(cancel).not.toHaveBeenCalled();
});

test.each(NAMES)("a body that does not end is canceled after one command timeout, and %j expires", async (names) => {
  const { clock, locks, store, cancel } = await startReply(names);

  const closed = locks.close();
  await clock.advance(4999);
  expect(cancel).not.toHaveBeenCalled();

  await clock.runUntilSettled(closed);
  await clock.advance(0);
  expect(cancel).toHaveBeenCalledOnce();
  expect([lockKeys(store).length, clock.pending.count]).toEqual([names.length, 0]);
});

test("an earlier disconnect does not shorten that time", async () => {
  const { clock, locks, store, client, cancel } = await startReply(["chat"]);
  await client.cancel();

  const closed = locks.close();
  await clock.advance(4999);
  expect(cancel).not.toHaveBeenCalled();

  await clock.runUntilSettled(closed);
  expect(lockKeys(store)).toEqual(["lock:chat"]);
});

test.each<[string, () => BodyInit, string[]]>([
  ["a complete body releases the lock", () => "done", []],
  ["an open body leaves the lock to expire", () => new ReadableStream(), ["lock:chat"]],
])("if the callback returns after close has given up, %s", async (_, createBody, heldLocks) => {
  const { clock, locks, store } = virtualLocks();
  const responding = outcome(respond(locks, "chat", () => sleep(clock, 7000).then(() => new Response(createBody()))));
  await clock.advance(0);

  await clock.runUntilSettled(locks.close());

  expect(await clock.runUntilSettled(responding)).toMatchObject({ error: { code: "LOST", reason: "closed" } });
  expect([lockKeys(store), clock.pending.count]).toEqual([heldLocks, 0]);
});
