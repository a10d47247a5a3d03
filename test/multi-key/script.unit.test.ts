// One script acquires several names, and a read proves its grant. See "Multi-key locks" in docs/internals/protocol.md.
import { describe, expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type Transport } from "../../src/index.ts";
import { KEYS_PER_LOCK, LIST_ACQUIRE } from "../../src/protocol/list-scripts.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { failsWith } from "../support/outcome.ts";
import { DOWN } from "../support/virtual/faults-and-timing.ts";
import { heldNames, lockKeys, virtualLocks } from "../support/virtual/locks.ts";
import { type Call, LOST_REPLY, type Treatment, type Wire, wire } from "../support/virtual/wire.ts";
import { summarize } from "./fixtures.ts";

const NAMES = [..."abcdefgh"];

const scriptsOf = ({ calls }: Wire) => calls.filter(({ command }) => command === "list-acquire");

const lengthsOfScripts = (network: Wire) => scriptsOf(network).map(({ keys }) => keys.length / KEYS_PER_LOCK);

function treatFirst(network: Wire, treated: Call["command"], treatment: Treatment, count = 1): void {
  network.treat = ({ command, nth }) => (command === treated && nth <= count ? treatment : undefined);
}

describe("the script", () => {
  test("gives each name its own token, and all of them one fencing token", async () => {
    const { locks, rival, store, network, events } = virtualLocks();

    const { fence } = await locks.acquire(["b", "a"], { owner: "me" });

    const tokens = store.entries().flatMap(({ key, value }) => (key.startsWith("lock:") ? value : []));
    expect(new Set(tokens).size).toBe(2);
    expect(await rival.query(["a", "b"])).toMatchObject(Array(2).fill({ holders: [{ fence, owner: "me" }] }));
    expect(network.calls.map(({ command }) => command)).toEqual(["list-acquire", "get-many"]);
    expect(summarize(events)).toEqual(["acquired a", "acquired b"]);
  });

  test("applies minHold, although no JOIN follows", async () => {
    const { locks, rival } = virtualLocks();

    await locks.request(["a", "b"], { minHold: "1m" }, () => {});

    expect(await rival.query(["a", "b"])).toMatchObject([{ kept: true }, { kept: true }]);
  });

  test("returns the same fencing token to a repeat", async () => {
    const { clock, locks, rival, network } = virtualLocks();
    treatFirst(network, "list-acquire", LOST_REPLY);

    const call = locks.acquire(NAMES);
    await clock.advance(1);
    const { holders } = await rival.query("h");
    const lease = await clock.runUntilSettled(call);

    expect(lease.fence).toBe(holders[0]?.fence);
    expect(network.sent("release")).toBe(0);
  });

  test("releases every name if a repeat finds only some of them", async () => {
    const { clock, locks, rival, store, network } = virtualLocks();
    treatFirst(network, "list-acquire", LOST_REPLY);
    const call = locks.acquire(NAMES);
    await clock.advance(1);

    await rival.forceRelease("c");
    const lease = await clock.runUntilSettled(call);

    expect(network.sent("release")).toBe(NAMES.length);
    expect(await lease.release()).toBe(true);
    expect(lockKeys(store)).toEqual([]);
  });

  test("keeps no name of an unanswered grant while it waits for one that it has lost", async () => {
    const { clock, locks, rival, store, network } = virtualLocks({ wait: "1m", commandTimeout: "100ms" });
    treatFirst(network, "list-acquire", LOST_REPLY);
    const call = locks.acquire(NAMES);
    await clock.advance(1);

    const thief = await rival.acquire("c", { steal: true });
    await clock.advance(500);

    expect(heldNames(store)).toBe("c");
    await thief.release();
    await clock.runUntilSettled(call);
  });

  test("releases every name if the call fails with its grant in doubt", async () => {
    const { clock, locks, store, network } = virtualLocks();
    treatFirst(network, "list-acquire", LOST_REPLY, Infinity);

    await clock.runUntilSettled(failsWith("BACKEND", locks.tryAcquire(NAMES)));
    await clock.advance(1);

    expect(lockKeys(store)).toEqual([]);
  });

  test("acquires nothing if a copy arrives after the call has given up, which takes one cleanup", async () => {
    const { clock, locks, rival, store, network } = virtualLocks();
    const other = await rival.acquire("c");
    expect(await locks.tryAcquire(NAMES)).toBe(null);
    await clock.advance(1);
    await other.release();

    const [{ keys, args }] = scriptsOf(network) as [Call];
    await store.eval(LIST_ACQUIRE, keys, args);

    expect(lockKeys(store)).toEqual([]);
    expect(network.sent("release")).toBe(1);
  });

  test("checks the last busy name first", async () => {
    const { clock, locks, rival, network } = virtualLocks();
    await rival.acquire("c", { ttl: "200ms" });

    await clock.runUntilSettled(locks.acquire(NAMES));

    expect(scriptsOf(network).map(({ args }) => args[4])).toEqual([
      "1",
      ...Array(network.sent("list-acquire") - 1).fill("3"),
    ]);
  });

  test("is not used on an adapter with nodes", async () => {
    const { locks, network } = virtualLocks();
    network.nodes = () => [network];

    await locks.acquire(NAMES);

    expect([network.sent("list-acquire"), network.sent("acquire")]).toEqual([0, NAMES.length]);
  });
});

describe("behind a proxy that routes a script by its first key", () => {
  /** The names from "x" on belong on the second shard. */
  function shardedLocks() {
    const clock = virtualClock();
    const [first, second] = [memory({ clock }), memory({ clock })];
    const shardOf = (key = "") => (key < "lock:x" ? first : second);
    const proxy: Transport = {
      set: (key, value, options) => shardOf(key).set(key, value, options),
      eval: (script, keys, args) => shardOf(keys[0]).eval(script, keys, args),
      getMany: async (keys) =>
        keys.map(
          (key) =>
            shardOf(key)
              .entries()
              .find((each) => each.key === key)?.value ?? null,
        ),
    };
    const network = wire(proxy, clock);
    return { clock, network, locks: createLocks(network, { clock }), rival: createLocks(proxy, { clock }) };
  }

  test("a call does not get a name that is held on another shard", async () => {
    const { locks, rival } = shardedLocks();
    await rival.acquire("x");

    expect(await locks.tryAcquire(["a", "x"])).toBe(null);
    expect(await rival.query("a")).toMatchObject({ held: false });
  });

  test("a call holds each name on its own shard, even after a proof has succeeded", async () => {
    const { locks, rival } = shardedLocks();
    await locks.request(["a", "b"], () => {});

    await locks.acquire(["a", "x"]);

    expect([await rival.tryAcquire("a"), await rival.tryAcquire("x")]).toEqual([null, null]);
  });

  test("a call that does not wait is not refused because of a leftover on the wrong shard", async () => {
    const { locks, rival } = shardedLocks();
    await rival.request(["a", "x"], () => {});

    expect(await locks.tryAcquire(["a", "x"])).toMatchObject({ held: true });
  });

  test("calls take their names one by one for a minute after a failed proof", async () => {
    const { clock, locks, network } = shardedLocks();
    await locks.request(["a", "x"], () => {});

    await clock.advance(59_000);
    await locks.request(["a", "b"], () => {});
    expect(network.sent("list-acquire")).toBe(1);

    await clock.advance(1000);
    await locks.request(["a", "b"], () => {});
    expect(network.sent("list-acquire")).toBe(2);
  });

  test("a call that does not wait does not mistake its own slow cleanup for a holder", async () => {
    const { clock, locks, network } = shardedLocks();
    treatFirst(network, "release", { requestDelay: 100 }, 2);

    expect(await clock.runUntilSettled(locks.tryAcquire(["a", "x"]))).toMatchObject({ held: true });
  });
});

describe("the read", () => {
  test.each([
    [{ pipelines: true }, 10],
    [{ connection: "single" }, 10],
    [{ connection: "pool" }, 20],
  ] as const)("with %o ends %i ms after the call, at a round trip of 10 ms", async (members, ms) => {
    const { clock, network } = virtualLocks();
    network.treat = () => ({ responseDelay: 10 });
    const began = clock.monotonic();

    await clock.runUntilSettled(createLocks({ ...network, ...members }, { clock }).acquire(NAMES));

    expect(clock.monotonic() - began).toBe(ms);
  });

  test("is repeated if it has overtaken the script", async () => {
    const { clock, network } = virtualLocks();
    treatFirst(network, "list-acquire", { requestDelay: 10 });

    await clock.runUntilSettled(createLocks({ ...network, pipelines: true }, { clock }).acquire(NAMES));

    expect(network.calls.map(({ command }) => command)).toEqual(["list-acquire", "get-many", "get-many"]);
  });

  test("does not count if it has too few values", async () => {
    const { clock, locks, store, network } = virtualLocks();
    treatFirst(network, "get-many", { replacementReply: [] }, Infinity);

    await clock.runUntilSettled(locks.acquire(NAMES));

    expect([heldNames(store), network.sent("acquire")]).toEqual([NAMES.join(""), NAMES.length]);
  });

  test("makes a waiting call release the later names while one shard is down, and report that outage", async () => {
    const { clock, locks, store, network } = virtualLocks();
    network.treat = ({ command, keys }) => {
      const routedKeys = command === "get-many" ? keys : keys.slice(0, 1);
      return routedKeys.includes("lock:b") ? DOWN : undefined;
    };

    const call = failsWith("BACKEND", locks.acquire(["a", "b", "c"]));
    await clock.advance(9000);

    expect(heldNames(store)).not.toContain("c");
    await clock.runUntilSettled(call);
  });
});

describe("an error from the script", () => {
  const SPLITTING = ["ERR Error running script: execution timed out", "ERR max request size exceeded"];

  test.each(SPLITTING)("%j halves the list", async (message) => {
    const { clock, locks, network } = virtualLocks();
    treatFirst(network, "list-acquire", { refuses: new Error(message) });

    await clock.runUntilSettled(locks.acquire(NAMES));

    expect(lengthsOfScripts(network)).toEqual([8, 4, 4]);
  });

  test.each([
    [SPLITTING[0], [8, 4]],
    ["CROSSSLOT Keys in request don't hash to the same slot", [8]],
    ["NOPERM No permissions to access a key", [8]],
  ])("%j ends the use of the script after lists of %j names", async (message, lengths) => {
    const { clock, locks, network, events } = virtualLocks();
    treatFirst(network, "list-acquire", { refuses: new Error(message) }, Infinity);

    await clock.runUntilSettled(locks.request(NAMES, () => {}));
    await clock.runUntilSettled(locks.request(NAMES, () => {}));

    expect(lengthsOfScripts(network)).toEqual(lengths);
    expect(events.filter(({ error }) => error)).toEqual([]);
  });

  test("is reported by a call that does not wait, if the cleanup fails too", async () => {
    const { clock, locks, network, events } = virtualLocks();
    network.treat = () => ({ refuses: new Error("ERR the proxy has no upstream") });

    const error = await clock.runUntilSettled(failsWith("BACKEND", locks.tryAcquire(NAMES)));

    expect(error.message).toContain("the proxy has no upstream");
    expect(events).toMatchObject([{ type: "failed", during: "acquire", error }]);
  });

  test("that is an outage only leads to a retry", async () => {
    const { clock, locks, network } = virtualLocks();
    treatFirst(network, "list-acquire", DOWN, 2);

    await clock.runUntilSettled(locks.acquire(NAMES));

    expect(lengthsOfScripts(network)).toEqual([8, 8, 8]);
  });

  test("that is about one name is reported once, for that name", async () => {
    const { clock, locks, store, network, events } = virtualLocks();
    const refuses = new Error("WRONGTYPE Operation against a key holding the wrong kind of value");
    network.treat = ({ keys }) => (keys.includes("lock:e") ? { refuses } : undefined);

    const error = await clock.runUntilSettled(failsWith("BACKEND", locks.acquire(NAMES)));
    await clock.advance(1);

    expect(error.lockName).toBe("e");
    expect(summarize(events.filter(({ during }) => during === "acquire"))).toEqual(["failed e"]);
    expect(lockKeys(store)).toEqual([]);
  });
});

test("an outage between the script and its proof does not make a call wait behind its own tokens", async () => {
  const endings = new Set<string>();
  for (let outage = 5000; outage <= 12_000; outage += 250) {
    const { clock, locks, network } = virtualLocks();
    const recoversAt = clock.monotonic() + outage;
    network.treat = () => (network.calls.length > 1 && clock.monotonic() < recoversAt ? DOWN : undefined);

    const call = locks.request(["a", "b"], () => "acquired").catch(({ code }) => code);
    endings.add(await clock.runUntilSettled(call));
  }

  expect(endings).toEqual(new Set(["acquired", "BACKEND"]));
});
