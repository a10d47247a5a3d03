import { setTimeout as sleep } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks } from "../../src/index.ts";
import { quorum } from "../../src/quorum.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { lockManager } from "../../src/web-locks.ts";
import { rejection } from "../support/outcome.ts";
import { lockKeys, type VirtualLocks, virtualLocks } from "../support/virtual/locks.ts";
import { PROGRAMS, run } from "./programs.ts";

/** Sets up what the Web Locks API does not cover: other machines, and a Redis that can be unavailable. */
function world(): VirtualLocks & { here: LockManager; there: LockManager; never: Promise<never> } {
  const all = virtualLocks();
  const there = lockManager(all.rival, { clientId: "there" });
  return { ...all, here: lockManager(all.locks), there, never: new Promise(() => {}) };
}

test("managers on all machines share one queue", async () => {
  const { clock, here, there } = world();
  const order: number[] = [];
  const requests: Promise<void>[] = [];
  for (const [index, manager] of [here, there, there, here, there].entries()) {
    const request = manager.request("a", async () => {
      order.push(index);
      await new Promise<void>((resolve) => void clock.timer(100, resolve));
    });
    requests.push(request);
    // Requests are ordered by when they arrive, so space them out.
    await clock.advance(10);
  }
  await clock.runUntilSettled(Promise.all(requests));
  expect(order).toEqual([0, 1, 2, 3, 4]);
});

test("a manager uses the same locks as `locks.request`, but waits beyond its default timeout", async () => {
  const { clock, here, locks } = world();
  const lease = await locks.acquire("a", { ttl: "1h" });
  expect(await here.request("a", { ifAvailable: true }, (lock) => lock)).toBeNull();
  const waiting = here.request("a", () => locks.tryAcquire("a"));
  await clock.advance(3_000_000);
  await lease.release();
  expect(await clock.runUntilSettled(waiting)).toBeNull();
});

test("a lock is held for as long as the callback runs", async () => {
  const { clock, here, there, never } = world();
  void here.request("a", () => never);
  await clock.advance(24 * 3_600_000);
  expect(await there.request("a", { ifAvailable: true }, (lock) => lock)).toBeNull();
});

test("query reports a reader as shared, whether or not there are other readers", async () => {
  const { clock, here, there, locks, never } = world();
  void there.request("a", { mode: "shared" }, () => never);
  void there.request("b", { mode: "shared" }, () => never);
  await clock.advance(100);
  await locks.acquire("b", { mode: "shared" });
  const { held = [] } = await here.query();
  expect(held.map(({ name, mode, clientId }) => [name, mode, clientId].join()).sort()).toEqual([
    "a,shared,there",
    "b,shared,",
    "b,shared,there",
  ]);
});

test("query reports the holders, and only the number of waiters on other machines", async () => {
  const { clock, here, there, locks, never } = world();
  await there.request("a", async () => {
    const pending = [here.request("a", () => {}), there.request("a", () => {}), there.request("b", () => never)];
    await locks.acquire("c");
    await clock.advance(100);
    const { held, pending: waiting } = await here.query();
    const clientId = waiting?.[0]?.clientId;
    expect(clientId).toMatch(/^[\w+/]{20}$/);
    expect(held?.sort((left, right) => (String(left.name) < String(right.name) ? -1 : 1))).toEqual([
      { name: "a", mode: "exclusive", clientId: "there" },
      { name: "b", mode: "exclusive", clientId: "there" },
      { name: "c", mode: "exclusive" },
    ]);
    expect(waiting).toEqual([{ name: "a", mode: "exclusive", clientId }, { name: "a" }]);
    expect(pending).toHaveLength(3);
  });
});

test("a steal is detected immediately in the same manager, and at the next renewal in others", async () => {
  const { clock, here, there, never } = world();
  const received: string[] = [];
  const hold = (manager: LockManager, who: string, options: LockOptions) =>
    manager
      .request("a", options, () => {
        received.push(`${who} holds`);
        return never;
      })
      .catch((error) => received.push(`${who}: ${error.name}`));
  void hold(there, "first reader", { mode: "shared" });
  void hold(here, "second reader", { mode: "shared" });
  await clock.advance(100);
  void hold(here, "thief", { steal: true });
  await clock.advance(100);
  expect(received.splice(0)).toEqual([
    "first reader holds",
    "second reader holds",
    "thief holds",
    "second reader: AbortError",
  ]);
  expect((await there.query()).held).toMatchObject([{ name: "a", mode: "exclusive" }]);
  await clock.advance(10_000);
  expect(received).toEqual(["first reader: AbortError"]);
});

test("a lost lock rejects immediately with an AbortError that has the reason as its cause", async () => {
  const { clock, here, network, never, rival } = world();
  const forced = here.request("forced", () => never);
  const cut = here.request("cut off", () => never);
  await clock.advance(100);
  await rival.forceRelease("forced");
  const error = await clock.runUntilSettled(rejection(forced));
  expect(error).toBeInstanceOf(DOMException);
  expect(error).toMatchObject({ name: "AbortError", code: 20, cause: { code: "LOST", reason: "taken" } });
  network.treat = () => ({ refuses: new Error("connect ECONNREFUSED") });
  expect(await clock.runUntilSettled(rejection(cut))).toMatchObject({
    name: "AbortError",
    cause: { reason: "unreachable" },
  });
});

test("a loss detected only on release also rejects, but the callback's error takes precedence", async () => {
  const { here, rival } = world();
  const lost = here.request("a", () => rival.forceRelease("a"));
  expect(await rejection(lost)).toMatchObject({ name: "AbortError", cause: { code: "LOST" } });
  const error = new Error("mine");
  const thrown = here.request("a", async () => {
    await rival.forceRelease("a");
    throw error;
  });
  expect(await rejection(thrown)).toBe(error);
});

test("a request waits out an outage, but rejects with the usual errors if Redis refuses it or the locks are closed", async () => {
  const { clock, here, locks, network } = world();
  network.treat = () => ({ refuses: new Error("connect ECONNREFUSED") });
  const patient = here.request("a", () => "granted");
  await clock.advance(600_000);
  network.treat = () => undefined;
  expect(await clock.runUntilSettled(patient)).toBe("granted");
  network.treat = () => ({ refuses: new Error("NOAUTH Authentication required.") });
  expect(await rejection(here.request("a", () => {}))).toMatchObject({ code: "BACKEND" });
  expect(await rejection(here.query())).toMatchObject({ code: "BACKEND" });
  await locks.close();
  expect(await rejection(here.request("a", () => {}))).toMatchObject({ code: "CLOSED" });
});

test("overlong names, backends without a queue and an invalid locks argument are rejected", async () => {
  const { here } = world();
  expect(await rejection(here.request("a".repeat(1025), () => {}))).toMatchObject({ code: "OPTIONS" });
  const many = lockManager(createLocks(quorum([memory(), memory(), memory()])));
  expect(await rejection(many.request("a", () => {}))).toMatchObject({ code: "OPTIONS" });
  expect(() => lockManager(memory() as never)).toThrow("expects the object that createLocks returns");
});

test("a Web Locks request that is aborted as it is granted does not run", async () => {
  const controller = new AbortController();
  const { locks, store } = virtualLocks({
    onEvent: ({ type }) => void (type === "acquired" && controller.abort("stop")),
  });
  const work = vi.fn();

  expect(await rejection(lockManager(locks).request("x", { signal: controller.signal }, work))).toBe("stop");
  expect(work).not.toHaveBeenCalled();
  expect(lockKeys(store)).toEqual([]);
});

test("a Web Locks query lists a foreign name, and a request that the backend has not seen", async () => {
  const { clock, locks, network, rival } = virtualLocks();
  await rival.acquire('-"');
  network.treat = ({ command }) => (command === "queue-acquire" ? { requestDelay: 100 } : undefined);
  const manager = lockManager(locks);

  const pending = manager.request("x", () => {});
  expect(await manager.query()).toMatchObject({ held: [{ name: '-"' }], pending: [{ name: "x" }] });
  await clock.runUntilSettled(pending);
});

test("query keeps the hyphen of a name that was locked without a manager", async () => {
  const { rival, here } = world();
  await rival.acquire("-42");

  expect((await here.query()).held).toMatchObject([{ name: "-42" }]);
});

test.for(Object.keys(PROGRAMS))("matches the native lock manager: %s", async (program) => {
  const expected = await run(program, { locks: navigator.locks, sleep });
  expect(expected.length).toBeGreaterThan(0);
  const clock = virtualClock();
  const locks = createLocks(memory({ clock }), { clock });
  const virtual = (ms: number) => new Promise<void>((resolve) => void clock.timer(ms, resolve));
  const said = await clock.runUntilSettled(run(program, { locks: lockManager(locks), sleep: virtual }));
  expect(said).toEqual(expected);
});
