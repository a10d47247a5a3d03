// Durable Objects during a deployment, in virtual time: Workers of both versions, and the receipts of their releases.
import { describe, expect, test } from "vitest";
import { ObjectStore } from "../../../adapters/durable-object/store.ts";
import type { AcquireOptions } from "../../../src/index.ts";
import { withDoubledReleases } from "../../support/stores/doubled-releases.ts";
import { sleep } from "../../support/virtual/faults-and-timing.ts";
import { type VirtualObject, virtualObject } from "../../support/virtual/object.ts";
import { createDoublingVersion, expectTurnsWithoutLoss, SHARED_WORKLOADS } from "./doubled-releases.ts";
import { released, today, VERSIONS } from "./versions.ts";

describe.for(Object.entries(VERSIONS))(
  "with each release of this version doubled, on an object of %s",
  ([, version]) => {
    function setUp() {
      const { clock, connect } = virtualObject(version);
      const pause = () => sleep(clock, 10);
      const doubling = createDoublingVersion(pause);
      const openLocks = (each = doubling) => each.createLocks(connect({}, each).transport, { clock, wait: "1m" });
      return { clock, pause, doubling, ours: openLocks(), theirs: openLocks(released) };
    }

    test.for(SHARED_WORKLOADS)("Workers of both versions take turns without a loss: %j", async (options) => {
      const { clock, pause, ours, theirs } = setUp();

      await clock.runUntilSettled(expectTurnsWithoutLoss([ours, theirs], { name: "x", options, work: pause }));
    });

    test("a single-flight result reaches the other version", async () => {
      const { clock, doubling, ours, theirs } = setUp();

      await clock.runUntilSettled(doubling.singleFlight(ours, "x", { keep: "1m" }, () => "first"));

      const shared = released.singleFlight(theirs, "x", { keep: "1m" }, () => "second");
      expect(await clock.runUntilSettled(shared)).toBe("first");
    });
  },
);

const KINDS: AcquireOptions[] = [{}, { fence: false }, { fair: true }, { limit: 2 }];

/** Acquires the lock, and returns a function that sends its release twice, with `between` after the first copy. */
async function acquireDoubled({ clock, connect }: VirtualObject, options: AcquireOptions, between?: () => unknown) {
  const outcomes: string[] = [];
  const transport = withDoubledReleases(connect().transport, { between, outcomes });
  const locks = today.createLocks(transport, { clock, commandTimeout: "1m", onEvent() {} });
  const lease = await clock.runUntilSettled(locks.acquire("x", { ttl: "5m", ...options }));
  return async () => ({ wasHeld: await clock.runUntilSettled(lease.release()), outcome: outcomes[0] });
}

async function takeTurns({ invocation }: VirtualObject, turns: number, options: AcquireOptions = {}): Promise<void> {
  const { locks } = invocation();
  for (let turn = 0; turn < turns; turn++) await locks.request("x", options, () => {});
}

/** Makes the lock expire without a release, and leaves its receipts. */
function loseLock({ entries }: VirtualObject): void {
  (entries.get("lock:x") as unknown[])[1] = 0;
}

test.for(KINDS)("a copy is recognized after 31 later holders: %j", async (options) => {
  const object = virtualObject();
  const release = await acquireDoubled(object, options, () => takeTurns(object, 31, options));

  expect(await release()).toEqual({ wasHeld: true, outcome: "freed" });
});

test("a copy is in doubt after 32 later holders", async () => {
  const object = virtualObject();
  const release = await acquireDoubled(object, {}, () => takeTurns(object, 32));

  expect(await release()).toEqual({ wasHeld: true, outcome: "gone" });
});

test("the copy of a permit that leaves before a later holder is recognized", async () => {
  const object = virtualObject();
  const release = await acquireDoubled(object, { limit: 2 });
  await object.clock.runUntilSettled(object.invocation().locks.acquire("x", { limit: 2, ttl: "10m" }));

  expect(await release()).toEqual({ wasHeld: true, outcome: "freed" });
});

test("a receipt is saved although its step does not write the lock", () => {
  const { state } = virtualObject();
  const store = new ObjectStore(state);
  store.transaction(() => store.set("lock:x", "holder", 1000));

  store.transaction(() => store.receiptLists.set("lock:x", "receipt"));

  expect([store.receiptLists.get("lock:x"), store.get("lock:x"), store.pttl("lock:x")]).toEqual([
    "receipt",
    "holder",
    1000,
  ]);
});

test("a copy is recognized after a restart", async () => {
  const object = virtualObject();
  const release = await acquireDoubled(object, { fence: false }, () => object.deploy(today));

  expect(await release()).toEqual({ wasHeld: true, outcome: "freed" });
});

test("an alarm keeps a receipt for 30 seconds, although the object has nothing else", async () => {
  const object = virtualObject();
  const { clock } = object;
  // This sets the alarm to 5 minutes and a second.
  await clock.runUntilSettled(takeTurns(object, 1, { fence: false, ttl: "1s" }));
  await clock.advance(300_000);

  const release = await acquireDoubled(object, { fence: false }, () => sleep(clock, 29_000));

  expect(await release()).toEqual({ wasHeld: true, outcome: "freed" });
});

test.for([0, 40])("a lost lock is reported after %i earlier holders", async (turns) => {
  const object = virtualObject();
  await object.clock.runUntilSettled(takeTurns(object, turns));
  const release = await acquireDoubled(object, {});

  loseLock(object);

  expect(await release()).toEqual({ wasHeld: false, outcome: "gone" });
});

describe.for(KINDS)("during a deployment, a copy is recognized: %j", (options) => {
  const DEPLOYMENTS = [
    { order: "the release, and then this version", first: released, second: today },
    { order: "this version, and then the release", first: today, second: released },
  ];

  test.for(DEPLOYMENTS)("by $order", async ({ first, second }) => {
    const object = virtualObject(first);
    const release = await acquireDoubled(object, options, () => object.deploy(second));

    expect(await release()).toEqual({ wasHeld: true, outcome: "freed" });
  });

  test.for(DEPLOYMENTS)("after a later holder, by $order", async ({ first, second }) => {
    const object = virtualObject(first);
    const release = await acquireDoubled(object, options, async () => {
      await object.deploy(second);
      await takeTurns(object, 1, options);
      await object.deploy(first);
    });

    expect(await release()).toEqual({ wasHeld: true, outcome: "freed" });
  });
});

test("a lost lock is reported although its object restarts for the first release", async () => {
  const object = virtualObject();
  const release = await acquireDoubled(object, {});
  loseLock(object);

  await object.deploy(today);

  expect(await release()).toEqual({ wasHeld: false, outcome: "gone" });
});

test("a lost lock is reported if its receipts have `since`, as 0.3.0 stored them", async () => {
  const object = virtualObject();
  await object.clock.runUntilSettled(takeTurns(object, 1));
  const release = await acquireDoubled(object, {});
  const [, , receipts] = object.entries.get("lock:x") as [string, number, object];
  Object.assign(receipts, { since: object.clock.now() });
  await object.deploy(today);

  loseLock(object);

  expect(await release()).toEqual({ wasHeld: false, outcome: "gone" });
});
