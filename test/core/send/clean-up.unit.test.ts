// The background release of a token that may have been granted. test/core/acquire has the calls that start one.
import { describe, expect, test } from "vitest";
import { failsWith, rejection } from "../../support/outcome.ts";
import { LOADING, sleep } from "../../support/virtual/faults-and-timing.ts";
import { commandsOf, eventsOf, recordWaitUntil, treatFirst } from "../../support/virtual/inspect.ts";
import { lockKeys, virtualLocks } from "../../support/virtual/locks.ts";
import { BLACK_HOLE, LOST_REPLY, type Treatment } from "../../support/virtual/wire.ts";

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
