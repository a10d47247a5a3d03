// A call that fails may have been granted the lock without knowing it, so it releases its token in the background.
import { describe, expect, test } from "vitest";
import { createLocks } from "../../src/index.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { LOADING, sleep } from "../support/virtual/faults-and-timing.ts";
import { lockKeys, virtualLocks } from "../support/virtual/locks.ts";
import { BLACK_HOLE, LOST_REPLY, type Treatment } from "../support/virtual/wire.ts";
import { commandsOf, eventsOf, lockEntry, recordWaitUntil, startStopwatch, tokensOf, treatFirst } from "./fixtures.ts";

const SPENT: Treatment = { intercepted: ["spent", -1, "", "="] };

describe("a cleanup", () => {
  test("releases a lock whose grant never reached the caller", async () => {
    const { clock, locks, network, store } = virtualLocks();
    network.treat = treatFirst(LOST_REPLY);

    await clock.runUntilSettled(failsWith("BACKEND", locks.tryAcquire("x")));
    await clock.advance(0);

    expect(commandsOf(network)).toEqual(["acquire", "release"]);
    expect(lockKeys(store)).toEqual([]);
  });

  test.each<[string, Treatment]>([
    ["does not arrive", BLACK_HOLE],
    ["gets a proxy's error page", { intercepted: "<html>502</html>" }],
    ["reaches a server that is still loading", LOADING],
  ])("is quietly retried if it %s", async (_, treatment) => {
    const { clock, locks, network, store, events } = virtualLocks({ commandTimeout: "1s" });
    network.treat = ({ command, nth }) => {
      if (command === "acquire") return LOST_REPLY;
      return nth <= 3 ? treatment : undefined;
    };
    await clock.runUntilSettled(rejection(locks.tryAcquire("x")));
    expect(lockKeys(store)).toEqual(["lock:x"]);

    await clock.advance("20s");

    expect(network.sent("release")).toBe(4);
    expect(lockKeys(store)).toEqual([]);
    expect(eventsOf(events, "failed")).toMatchObject([{ during: "acquire" }]);
    expect(clock.pending.count).toBe(0);
  });

  test("releases a duplicated SET whose next request is refused", async () => {
    const { clock, locks, network, store } = virtualLocks({ fence: false, ttl: "1m" });
    network.treat = ({ command, nth }) => {
      if (command === "set") return { twice: true };
      if (command === "acquire" && nth === 1) return { refuses: new Error("OOM command not allowed") };
      return undefined;
    };

    await clock.runUntilSettled(failsWith("BACKEND", locks.acquire("x")));
    await clock.advance(100);

    expect(lockKeys(store)).toEqual([]);
  });

  test("is not sent for a spent token", async () => {
    const { clock, locks, network } = virtualLocks();
    const treatments = [{ refuses: new Error("connection lost") }, SPENT];
    network.treat = ({ nth }) => treatments[nth - 1];

    await failsWith("BACKEND", clock.runUntilSettled(locks.acquire("x", { maxAttempts: 2 })));
    await clock.advance(1);

    expect(commandsOf(network)).toEqual(["acquire", "acquire"]);
  });

  test("is not sent for a queued call that a rate limit has refused", async () => {
    const { clock, locks, network } = virtualLocks();
    network.treat = () => ({ refuses: new Error("HTTP 429") });

    await failsWith("BACKEND", clock.runUntilSettled(locks.acquire("x", { fair: true, wait: "3s" })));
    await clock.advance("1m");

    expect(new Set(commandsOf(network))).toEqual(new Set(["queue-acquire"]));
  });
});

describe("an acquire whose response is lost", () => {
  test.each([true, false])("is retried with the same token, with fence: %s", async (fence) => {
    const { clock, locks, network } = virtualLocks({ fence, commandTimeout: "1s" });
    network.treat = treatFirst(LOST_REPLY);

    const lease = await clock.runUntilSettled(locks.acquire("x"));

    expect(new Set(tokensOf(network, "set", "acquire"))).toEqual(new Set([lease.token]));
  });

  test.each([true, false])("counts its TTL from the first grant, with fence: %s", async (fence) => {
    const { clock, locks, network, store } = virtualLocks({ fence, ttl: "30s", commandTimeout: "1s" });
    network.treat = treatFirst(LOST_REPLY);

    const lease = await clock.runUntilSettled(locks.acquire("x"));

    const { pttl } = lockEntry(store, "x")!;
    expect(pttl).toBeLessThan(29_100);
    expect(lease.remaining()).toBeLessThan(pttl);
  });
});

describe("a grant that arrives too late to use", () => {
  describe.each([
    ["a slow response", { responseDelay: 990 }, true],
    ["a slow request", { requestDelay: 990 }, true],
    ["a slow request and response", { requestDelay: 500, responseDelay: 490 }, true],
    ["a slow response without fencing", { responseDelay: 990 }, false],
  ])("after %s", (_, treatment, fence) => {
    async function acquireAfterLateGrant() {
      const { clock, locks, network, store } = virtualLocks({ ttl: "1s", fence });
      network.treat = treatFirst(treatment);
      const lease = await clock.runUntilSettled(locks.acquire("x"));
      await clock.advance(0);
      const [lateToken, ...laterTokens] = tokensOf(network, "set", "acquire");
      return { network, store, lease, lateToken, laterTokens };
    }

    test("is released", async () => {
      const { network, lateToken } = await acquireAfterLateGrant();

      expect(tokensOf(network, "release")).toEqual([lateToken]);
    });

    test("is requested again with a new token", async () => {
      const { lease, lateToken, laterTokens } = await acquireAfterLateGrant();

      expect(laterTokens).not.toContain(lateToken);
      expect(laterTokens).toContain(lease.token);
    });

    test("does not shorten the next lease", async () => {
      const { store, lease } = await acquireAfterLateGrant();

      expect(lease.held).toBe(true);
      expect(lockEntry(store, "x")).toMatchObject({ value: lease.token, pttl: 1000 });
    });
  });

  test("does not free the next lease if its release is delayed", async () => {
    const { clock, locks, network } = virtualLocks({ ttl: "1s" });
    network.treat = ({ command, nth }) => {
      if (command === "release") return { requestDelay: 700 };
      return command === "acquire" && nth === 1 ? { responseDelay: 990 } : undefined;
    };

    const lease = await clock.runUntilSettled(locks.acquire("x", { retry: () => 100 }));
    await clock.advance(800);

    expect(network.sent("release")).toBe(1);
    expect(lease.held).toBe(true);
    expect(await lease.verify()).toBe(true);
  });

  test("is released every time, until the wait fails", async () => {
    const { clock, locks, network, store } = virtualLocks({ ttl: "1s" });
    network.treat = ({ command }) => (command === "acquire" ? { responseDelay: 990 } : undefined);

    await clock.runUntilSettled(failsWith("BACKEND", locks.acquire("x", { wait: "5s" })));
    await clock.advance(0);

    expect(new Set(tokensOf(network, "release"))).toEqual(new Set(tokensOf(network, "acquire")));
    expect(lockKeys(store)).toEqual([]);
  });

  test("is released by tryAcquire, which fails", async () => {
    const { clock, locks, network, store } = virtualLocks({ ttl: "1s" });
    network.treat = treatFirst({ responseDelay: 995 });

    await clock.runUntilSettled(failsWith("BACKEND", locks.tryAcquire("x")));

    expect(lockKeys(store)).toEqual([]);
  });
});

describe("a request that arrives after its cleanup", () => {
  test("locks nothing", async () => {
    const { clock, locks, network, store } = virtualLocks();
    // A late response would trigger a second cleanup.
    network.treat = ({ command }) => (command === "acquire" ? { ...LOST_REPLY, requestDelay: 20_000 } : undefined);

    await clock.runUntilSettled(failsWith("BACKEND", locks.acquire("x", { wait: "1s" })));
    // The request has arrived by then, and a lock that it acquired would not have expired.
    await clock.advance("20s");

    expect(network.sent("acquire")).toBeGreaterThanOrEqual(1);
    expect(lockKeys(store)).toEqual([]);
  });

  test("leaves no queue entry", async () => {
    const { clock, store, network } = virtualLocks();
    const locks = createLocks({ ...store, ...network, sharesProcess: true }, { clock, fence: false });
    await locks.acquire("x");
    // A cleanup can overtake a request whose script has to be loaded first.
    network.treat = ({ command }) => ({ requestDelay: command === "queue-acquire" ? 100 : 0 });

    // More callers than the record has room for.
    const calls = Array.from({ length: 20 }, () => locks.acquire("x", { wait: 50 }));
    await clock.runUntilSettled(Promise.allSettled(calls));
    await clock.advance(100);

    expect(network.sent("queue-acquire")).toBe(20);
    expect((await locks.query("x")).waiting).toBeUndefined();
  });
});

describe("a token that the backend reports as spent", () => {
  test("is replaced immediately", async () => {
    const { clock, locks, network } = virtualLocks();
    network.treat = treatFirst(SPENT);
    const elapsed = startStopwatch(clock);

    const lease = await locks.acquire("x");

    const [spentToken, nextToken] = tokensOf(network, "acquire");
    expect(nextToken).not.toBe(spentToken);
    expect(lease.token).toBe(nextToken);
    expect(elapsed()).toBe(0);
  });

  test("does not cause endless retries", async () => {
    const { clock, locks, network } = virtualLocks();
    network.treat = () => ({ ...SPENT, responseDelay: 1 });

    await clock.runUntilSettled(failsWith("BACKEND", locks.acquire("x", { wait: "1s", maxAttempts: 20 })));

    expect(network.sent("acquire")).toBeLessThanOrEqual(20);
  });
});

describe("waitUntil", () => {
  test("receives each cleanup", async () => {
    const { promises, waitUntil } = recordWaitUntil();
    const { clock, locks, network, store } = virtualLocks({ waitUntil, commandTimeout: "1s" });
    network.treat = treatFirst(LOST_REPLY);

    await clock.runUntilSettled(rejection(locks.tryAcquire("x")));

    // The first one is the attempt's.
    expect(promises).toHaveLength(2);
    await clock.runUntilSettled(Promise.all(promises));
    expect(lockKeys(store)).toEqual([]);
  });

  test("is called as a method if it is an object", async () => {
    class Context {
      // A private field also fails if `this` is a copy or a proxy of the object.
      readonly #promises: Promise<unknown>[] = [];
      waitUntil(promise: Promise<unknown>): void {
        this.#promises.push(promise);
      }
      get promises(): Promise<unknown>[] {
        return this.#promises;
      }
    }
    const context = new Context();
    const { clock, locks, network } = virtualLocks({ commandTimeout: "1s" });
    network.treat = treatFirst(LOST_REPLY);

    await clock.runUntilSettled(rejection(locks.withOptions({ waitUntil: context }).tryAcquire("x")));

    expect(context.promises).toHaveLength(2);
  });

  test("receives only the call if there is nothing to clean up", async () => {
    const { promises, waitUntil } = recordWaitUntil();
    const { locks, rival } = virtualLocks({ waitUntil });
    await rival.acquire("x");

    expect(await locks.tryAcquire("x")).toBeNull();

    expect(promises).toHaveLength(1);
  });

  test("receives the whole request() call, but not its error", async () => {
    const { promises, waitUntil } = recordWaitUntil();
    const { clock, locks, store } = virtualLocks({ waitUntil });

    const error = rejection(locks.request("x", () => sleep(clock, 50).then(() => Promise.reject("broken"))));
    const results = await clock.runUntilSettled(Promise.all(promises));

    expect(results).toEqual([undefined]);
    expect(lockKeys(store)).toEqual([]);
    expect(await error).toBe("broken");
  });

  test("receives a release that outlasts its call", async () => {
    const { promises, waitUntil } = recordWaitUntil();
    const { clock, locks, network, store } = virtualLocks({ waitUntil, commandTimeout: "1s" });
    network.treat = ({ command, nth }) => (command === "release" && nth < 3 ? BLACK_HOLE : undefined);
    await clock.runUntilSettled(locks.request("x", () => {}));
    // One promise for the call and one for its release.
    expect(promises).toHaveLength(2);
    expect(lockKeys(store)).toEqual(["lock:x"]);

    await clock.runUntilSettled(Promise.all(promises));

    expect(lockKeys(store)).toEqual([]);
  });

  test("receives promises that resolve even if the cleanup fails", async () => {
    const { promises, waitUntil } = recordWaitUntil();
    const { clock, locks, network, events } = virtualLocks({ waitUntil });
    network.treat = () => BLACK_HOLE;

    await clock.runUntilSettled(rejection(locks.acquire("x", { wait: "1s" })));
    await clock.runUntilSettled(Promise.all(promises));

    expect(promises).not.toHaveLength(0);
    expect(events.filter(({ during }) => during === "clean-up")).toHaveLength(1);
  });

  function throwError(): never {
    throw new Error("this request is over");
  }

  test.each([
    ["throws", throwError],
    ["rejects", async () => throwError()],
  ])("affects neither the call's error nor its cleanup if it %s", async (_, waitUntil: () => void) => {
    const { clock, locks, network, store } = virtualLocks({ waitUntil });
    network.treat = treatFirst(LOST_REPLY);

    const error = await clock.runUntilSettled(rejection(locks.tryAcquire("x")));
    await clock.advance(0);

    expect(error).toMatchObject({ code: "BACKEND" });
    expect(lockKeys(store)).toEqual([]);
  });
});
