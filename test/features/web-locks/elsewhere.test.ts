import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { quorum } from "../../../src/quorum.ts";
import { lockManager } from "../../../src/web-locks.ts";
import { type Bench, bench, rejection } from "../../support/bench.ts";

/** What the platform has no word for: other machines, and a Redis that may be away. */
function world(): Bench & { here: LockManager; there: LockManager; never: Promise<never> } {
  const all = bench();
  const there = lockManager(all.rival, { clientId: "there" });
  return { ...all, here: lockManager(all.locks), there, never: new Promise(() => {}) };
}

test("one line for the managers of all machines", async () => {
  const { clock, here, there } = world();
  const order: number[] = [];
  const requests: Promise<void>[] = [];
  for (const [index, manager] of [here, there, there, here, there].entries()) {
    const request = manager.request("a", async () => {
      order.push(index);
      await new Promise<void>((resolve) => void clock.timer(100, resolve));
    });
    requests.push(request);
    // Whoever asks first is whose request arrives first.
    await clock.advance(10);
  }
  await clock.runUntilSettled(Promise.all(requests));
  expect(order).toEqual([0, 1, 2, 3, 4]);
});

test("it takes the same locks as `locks.request`, and a request waits longer than the defaults of those", async () => {
  const { clock, here, locks } = world();
  const lease = await locks.acquire("a", { ttl: "1h" });
  expect(await here.request("a", { ifAvailable: true }, (lock) => lock)).toBeNull();
  const waiting = here.request("a", () => locks.tryAcquire("a"));
  await clock.advance(3_000_000);
  await lease.release();
  expect(await clock.runUntilSettled(waiting)).toBeNull();
});

test("it is held for as long as the callback runs", async () => {
  const { clock, here, there, never } = world();
  void here.request("a", () => never);
  await clock.advance(24 * 3_600_000);
  expect(await there.request("a", { ifAvailable: true }, (lock) => lock)).toBeNull();
});

test("query: a reader is one, alone or with others", async () => {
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

test("query: who holds; of those who wait elsewhere, how many", async () => {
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

test("who is stolen from learns it at once in the same manager, and elsewhere at the next renewal", async () => {
  const { clock, here, there, never } = world();
  const heard: string[] = [];
  const hold = (manager: LockManager, who: string, options: LockOptions) =>
    manager
      .request("a", options, () => {
        heard.push(`${who} holds`);
        return never;
      })
      .catch((error) => heard.push(`${who}: ${error.name}`));
  void hold(there, "first reader", { mode: "shared" });
  void hold(here, "second reader", { mode: "shared" });
  await clock.advance(100);
  void hold(here, "thief", { steal: true });
  await clock.advance(100);
  expect(heard.splice(0)).toEqual([
    "first reader holds",
    "second reader holds",
    "thief holds",
    "second reader: AbortError",
  ]);
  expect((await there.query()).held).toMatchObject([{ name: "a", mode: "exclusive" }]);
  await clock.advance(10_000);
  expect(heard).toEqual(["first reader: AbortError"]);
});

test("a lock that is lost: AbortError at once, with the reason as its cause", async () => {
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

test("a loss that only the release finds is told, too; what the callback throws goes before it", async () => {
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

test("a Redis that is away is waited for; one that refuses, and closed locks, reject as locks do", async () => {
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

test("what cannot be: names that are too long, servers without a line, no locks", async () => {
  const { here } = world();
  expect(await rejection(here.request("a".repeat(1025), () => {}))).toMatchObject({ code: "OPTIONS" });
  const many = lockManager(createLocks(quorum([memory(), memory(), memory()])));
  expect(await rejection(many.request("a", () => {}))).toMatchObject({ code: "OPTIONS" });
  expect(() => lockManager(memory() as never)).toThrow("expects the object that createLocks returns");
});
