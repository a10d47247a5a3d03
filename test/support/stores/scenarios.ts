// Scenarios that every row store must pass. Call them at the top level of a test file.
import { fork } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { isLockError, type Locks } from "../../../src/index.ts";
import { startTcpProxy } from "../network/tcp-proxy.ts";
import { failsWith, outcome } from "../outcome.ts";
import { listLockNames, locksIn, type Store } from "./store.ts";

/** Names that a collation, a character set or a query language could merge or misread. */
export const NAMES: readonly string[] = [
  ...["a", "A", "a ", " a", "ä", "a\u0308", "ss", "ß", "1", "01", "🔒", "🔑", "a\0", "a\0b"],
  ...["%", "_", "a%00", "\\", "'", '"', "?", "$key", "$$NOW", "a.b", ".*", "é".repeat(512)],
];

export async function expectExactNames(locks: (prefix: string) => Locks | Promise<Locks>): Promise<void> {
  const own = await locks("$names.:");
  for (const prefix of ["$NAMES.:", "$namesx:"]) await (await locks(prefix)).acquire("other", { ttl: "2m" });
  for (const name of NAMES) expect(await own.tryAcquire(name, { ttl: "2m" }), name).not.toBeNull();
  for (const name of NAMES) expect(await own.tryAcquire(name), name).toBeNull();
  await own.request("released", () => {});
  expect(await listLockNames(own)).toEqual([...NAMES].sort());
}

export function testDistinctNames(store: Store): void {
  test("similar names are different locks, and list() returns each exactly", () =>
    expectExactNames((prefix) => locksIn(store, { prefix })));
}

export function testProcessFailures(store: Store): void {
  async function startHolder(name: string) {
    const child = fork(new URL("holder.ts", import.meta.url), [store.client.href, store.server().url, name], {
      execArgv: [],
    });
    const exited = once(child, "exit");
    onTestFinished(async () => {
      child.kill("SIGKILL");
      await exited;
    });
    const [fence] = await once(child, "message");
    return { child, fence };
  }

  test("the lock of a killed process stays held until it expires", async () => {
    const locks = await locksIn(store);
    const { child, fence } = await startHolder("killed");
    await failsWith("TIMEOUT", locks.acquire("killed", { wait: "4s" }));
    child.kill("SIGKILL");
    const asked = Date.now();
    const { remaining } = await locks.query("killed");
    const lease = await locks.acquire("killed", { wait: "1m" });
    expect(Date.now()).toBeGreaterThanOrEqual(asked + remaining);
    expect(lease.fence).toBeGreaterThan(fence);
  });

  test("a paused process learns that it lost the lock, and leaves the next holder alone", async () => {
    const locks = await locksIn(store);
    const { child, fence } = await startHolder("paused");
    child.kill("SIGSTOP");
    const lease = await locks.acquire("paused", { wait: "1m" });
    expect(lease.fence).toBeGreaterThan(fence);
    child.kill("SIGCONT");
    expect((await once(child, "message"))[0]).toBe("LOST");
    expect(await lease.verify()).toBe(true);
  });
}

/** Lets each client hold the lock once, and checks that they excluded each other. */
async function takeTurns(clients: Locks[], name: string): Promise<void> {
  const fences: number[] = [];
  let holders = 0;
  const turns = clients.map((locks) =>
    locks.request(name, { wait: "100s" }, async ({ fence }) => {
      const others = holders++;
      fences.push(fence);
      await sleep(5);
      holders--;
      return others;
    }),
  );
  expect(await Promise.all(turns)).toEqual(clients.map(() => 0));
  expect(fences).toEqual([...new Set(fences)].sort((a, b) => a - b));
}

export function testContention(store: Store): void {
  const clients = (count: number, fair: boolean) =>
    Promise.all(Array.from({ length: count }, () => locksIn(store, { fair })));

  test.each([false, true])("100 waiters with their own clients each get a turn (fair: %s)", async (fair) =>
    takeTurns(await clients(100, fair), `crowd ${fair}`),
  );

  test("a slow holder renews and releases its lock while fast waiters keep changing its row", async () => {
    const { url, port } = store.server();
    const proxy = await startTcpProxy(port);
    onTestFinished(() => proxy.close());
    proxy.delay(60);
    const slow = await locksIn(store, { ttl: "4s" }, url.replace(`:${port}`, `:${proxy.port}`));
    const fast = await clients(4, true);
    let timeouts = 0;
    await slow.request("slow", async (lease) => {
      const end = performance.now() + 10_000;
      // Each short wait joins the queue and leaves it, so it writes twice.
      const churn = async (locks: Locks) => {
        while (performance.now() < end) {
          const { value, error } = await outcome(locks.acquire("slow", { wait: 100 }));
          expect(value).toBeUndefined();
          if (isLockError(error, "TIMEOUT")) timeouts++;
        }
      };
      await Promise.all(fast.map(churn));
      expect(lease.held).toBe(true);
    });
    expect(timeouts).toBeGreaterThan(fast.length);
    expect((await slow.query("slow")).held).toBe(false);
  });
}

export function testServerFailures(store: Store): void {
  test("after a stall of 15 s, a long lease is intact, a short one is lost, and the waiters take turns", async () => {
    const options = { commandTimeout: "5s" };
    const [holder, ...waiters] = await Promise.all([1, 2, 3, 4].map(() => locksIn(store, options)));
    const long = await holder?.acquire("long", { ttl: "1m", renew: true });
    const short = await holder?.acquire("short", { ttl: "5s", renew: true });
    const turns = outcome(takeTurns([...waiters, ...waiters], "short"));
    await store.server().pause();
    await sleep(15_000);
    const reason = short?.signal.reason;
    await store.server().resume();
    expect(reason).toMatchObject({ code: "LOST" });
    expect((await turns).error).toBeUndefined();
    expect(await long?.verify()).toBe(true);
  });

  test("every acquisition that was confirmed before a crash is still held after it", async () => {
    const [holder, other] = [await locksIn(store, { ttl: "5m" }), await locksIn(store, { wait: "1m" })];
    for (let round = 0; round < 3; round++) {
      const leases = [];
      while (leases.length < 5) leases.push(await holder.acquire(`crash ${round} ${leases.length}`, { wait: "1m" }));
      await store.server().crash();
      await store.server().start();
      await other.request("recovered", () => {});
      for (const { name, fence } of leases) {
        expect((await other.query(name)).holders, name).toMatchObject([{ fence }]);
        expect(await other.tryAcquire(name), name).toBeNull();
      }
    }
  });
}
