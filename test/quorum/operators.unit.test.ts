import { describe, expect, test } from "vitest";
import type { HolderCondition, LockBackendError, LockSnapshot, Locks, LocksOptions } from "../../src/index.ts";
import { outcome, rejection } from "../support/outcome.ts";
import { DOWN } from "../support/virtual/faults-and-timing.ts";
import { fenceCounters, holdersOf, onlyForCommand, setTreatments, virtualQuorum } from "../support/virtual/quorum.ts";
import { BLACK_HOLE, type Call, LOST_REPLY, type Treatment, type Wire } from "../support/virtual/wire.ts";

async function collect(locks: Locks): Promise<LockSnapshot[]> {
  const found: LockSnapshot[] = [];
  for await (const each of locks.list()) found.push(each);
  return found;
}

test("query reports the majority's holder, with the lease's fencing token and the time that a majority has left", async () => {
  const all = virtualQuorum();
  for (const [index, member] of all.members.entries()) member.ahead = index * 10;
  const lease = await all.locks.acquire("x", { owner: "worker 7" });
  await all.clock.advance(1000);
  const holders = [{ owner: "worker 7", fence: lease.fence, since: Math.floor(lease.fence / 1000), remaining: 29_000 }];
  expect(await all.locks.query("x")).toEqual({ name: "x", held: true, kept: false, holders, remaining: 29_000 });
  await lease.release();
  expect(await all.locks.query("x")).toMatchObject({ held: false, remaining: 0, holders: [] });
});

test("query reports an outage, never a free lock, if the unavailable servers could change the result", async () => {
  const all = virtualQuorum();
  await all.members[0]?.set("lock:x", "foreign", { nx: true, px: 30_000 });
  setTreatments(all, undefined, DOWN, undefined);
  const error = await all.clock.runUntilSettled(rejection(all.locks.query("x")));
  expect(error).toMatchObject({ code: "BACKEND", errors: [{ position: 1 }] });
});

test("query rethrows a framework's control flow error without a retry, even if the other failure is temporary", async () => {
  const all = virtualQuorum();
  const controlFlow = Object.assign(new Error("Dynamic server usage"), { digest: "DYNAMIC_SERVER_USAGE" });
  setTreatments(all, { refuses: controlFlow }, DOWN);
  expect(await all.clock.runUntilSettled(rejection(all.locks.query("x")))).toBe(controlFlow);
  expect(all.wires.map(({ calls }) => calls.length)).toEqual([1, 1, 1]);
});

test("list returns the locks that a majority holds, even if the first server has none of them", async () => {
  const all = virtualQuorum();
  setTreatments(all, DOWN);
  await all.locks.acquire("x");
  setTreatments(all);
  await all.members[0]?.set("lock:y", "of a minority", { nx: true, px: 30_000 });
  expect(await collect(all.locks)).toMatchObject([{ name: "x", held: true }]);
});

test("list rejects with each server's error and a hint if a majority is down", async () => {
  const all = virtualQuorum();
  setTreatments(all, DOWN, undefined, { refuses: new Error("NOPERM this user has no permissions") });
  const error = (await all.clock.runUntilSettled(rejection(collect(all.locks)))) as LockBackendError;
  expect(error).toMatchObject({ code: "BACKEND", errors: [{ position: 0 }, { position: 2 }] });
  expect(error.message).toMatch(/"lock:".*2 of 3.*\[0\] connect ECONNREFUSED.*\[2\] NOPERM/);
  expect(error.message).toContain("eval evalsha set get mget del rename pttl pexpire time scan @sortedset");
  expect(error.message).toMatch(/fence\.7t5:\* queue\.b0v5:\* shared\.nla:\*.*result\.qdb:\*/);
});

test.each([
  ["hangs", BLACK_HOLE],
  ["refuses connections", DOWN],
])("forceRelease frees a lock held by a majority even if one server %s", async (_, treatment) => {
  const all = virtualQuorum({ ttl: "2m" });
  const lease = await all.rival.acquire("x", { ttl: "2m" });
  setTreatments(all, treatment);
  expect(await all.clock.runUntilSettled(all.locks.forceRelease("x"))).toBe(true);
  expect(holdersOf(all).slice(1)).toEqual(["", ""]);
  expect(await all.clock.runUntilSettled(all.locks.forceRelease("x"))).toBe(false);
  expect(await lease.verify()).toBe(false);
});

test("forceRelease continues from a partial takeover if the lock changes holders, and leaves nothing behind", async () => {
  const all = virtualQuorum();
  const [, ...others] = all.members;
  for (const [index, member] of all.members.entries())
    await member.set("lock:x", `holder ${index}`, { nx: true, px: 600_000 });
  // Between the query and the takeover, another caller acquires two servers. It has released them by the next query.
  setTreatments(
    all,
    undefined,
    ...others.map((member) => ({ command, nth }: Call) => {
      if (command === "force" || nth === 2) member.lose();
      if (command === "force") void member.set("lock:x", "another", { nx: true, px: 600_000 });
      return undefined;
    }),
  );
  expect(await all.locks.forceRelease("x")).toBe(true);
  expect(all.wires[0]?.sent("force")).toBe(2);
  await all.clock.advance(0);
  expect(holdersOf(all)).toEqual(["", "", ""]);
});

test("forceRelease frees a matching holder that arrived after it read the servers", async () => {
  const setup = virtualQuorum();
  const { clock, locks, rival, members } = setup;
  for (const [index, { data }] of members.entries()) await data.set("lock:x", `other ${index}`, { nx: true, px: 50 });
  const second = ({ command, nth }: Call) =>
    command === "quorum-query" && nth === 3 ? { requestDelay: 100 } : undefined;
  setTreatments(setup, second, second, second);

  const forcing = locks.forceRelease("x", { owner: "ann" });
  await clock.advance(60);
  await clock.runUntilSettled(rival.acquire("x", { owner: "ann" }));

  expect(await clock.runUntilSettled(forcing)).toBe(true);
  expect(holdersOf(setup)).toEqual(["", "", ""]);
});

test("query reports a key without an expiry", async () => {
  const setup = virtualQuorum();
  setTreatments(setup, ...Array(3).fill({ intercepted: ["held", -1, "", "=data"] }));
  expect(await setup.locks.query("x")).toMatchObject({ held: true, remaining: Infinity });
});

test("forceRelease frees the servers that it took, and spares a holder that has replaced the matching one", async () => {
  const all = virtualQuorum();
  const { clock, locks, rival } = all;
  const first = await rival.acquire("x", { owner: "ann" });
  const slowTakeover = onlyForCommand("force", { requestDelay: 100 });
  setTreatments(all, undefined, slowTakeover, slowTakeover);
  const forcing = locks.forceRelease("x", { owner: "ann" });
  await clock.advance(50);

  await first.release();
  const second = await rival.acquire("x", { owner: "bob" });
  await clock.runUntilSettled(forcing);
  await clock.advance(0);

  expect(holdersOf(all)).toEqual(["", second.token, second.token]);
});

test("list skips a server whose adapter cannot name its nodes", async () => {
  const all = virtualQuorum();
  await all.locks.acquire("x");

  all.wires[0]!.nodes = () => {
    throw new Error("The cluster is not connected");
  };

  expect(await collect(all.locks)).toMatchObject([{ name: "x", held: true }]);
});

// `forceRelease` on a quorum, with the interleavings under "Other quorum operations" in
// docs/internals/quorum-and-replicas.md.

const DISAGREEMENT = { code: "BACKEND", message: expect.stringMatching(/disagree about the fencing token.*"owner"/) };

const OUTAGES = [
  ["refuses connections", DOWN],
  ["hangs", BLACK_HOLE],
] as const;

describe.each([3, 5, 31])("forceRelease on %i servers, of which a bare majority has the fencing token,", (stores) => {
  async function setUp(options: LocksOptions = {}) {
    const all = virtualQuorum({ stores, ...options });
    const lease = await all.rival.acquire("x", { owner: "job", ttl: "10m" });
    const { fence } = lease;
    expect(fenceCounters(all).lastIndexOf(fence)).toBe((stores - 1) / 2);

    const force = (holder: HolderCondition) => all.clock.runUntilSettled(all.locks.forceRelease("x", holder));
    return { all, lease, fence, force };
  }

  test.each([
    ["is reset", { throws: new Error("ECONNRESET") }],
    ["times out", LOST_REPLY],
  ])("frees the lock if any one query %s", async (_, treatment) => {
    for (const owner of [undefined, "job"]) {
      for (const lostQuery of [1, 2, 3]) {
        const { all, lease, fence, force } = await setUp();
        setTreatments(all, ({ command, nth }) => (command === "quorum-query" && nth === lostQuery ? treatment : {}));

        expect(await force({ owner, fence }), `query ${lostQuery}`).toBe(true);
        expect(await lease.verify()).toBe(false);
      }
    }
  });

  test("needs no time for a retry if only the first query fails", async () => {
    const { all, fence, force } = await setUp({ commandTimeout: 40 });
    setTreatments(all, ({ command, nth }) => (command === "quorum-query" && nth === 1 ? DOWN : {}));

    expect(await force({ fence })).toBe(true);
  });

  test("attempts no takeover if the holder releases the lock while another server hangs", async () => {
    const { all, lease, fence, force } = await setUp();
    all.wires.at(-1)!.treat = () => BLACK_HOLE;
    all.clock.timer(200, () => void lease.release());

    expect(await force({ fence })).toBe(false);
    expect(all.wires[1]?.sent("force")).toBe(0);
  });

  test.each(OUTAGES)("rejects while one of them %s, and its advice works", async (_, treatment) => {
    const { all, lease, fence, force } = await setUp();
    setTreatments(all, treatment, ...all.wires.map(() => ({ responseDelay: 20 })));

    expect(await rejection(force({ fence }))).toMatchObject(DISAGREEMENT);
    expect(await lease.verify()).toBe(true);
    expect(await force({ owner: "job" })).toBe(true);
  });

  test.each(OUTAGES)("still rules out other holders while one of them %s", async (_, treatment) => {
    const { all, fence, force } = await setUp();
    setTreatments(all, treatment);

    expect(await force({ fence: fence - 1 })).toBe(false);
    expect(await force({ fence, owner: "other" })).toBe(false);
    const { holders } = await all.clock.runUntilSettled(all.locks.query("x"));
    expect(holders).toMatchObject([{ owner: "job", fence: undefined }]);
  });

  test("rejects after one of them has lost the lock, until a renewal restores it", async () => {
    const { all, lease, fence, force } = await setUp();
    all.members[0]!.lose();
    expect(await rejection(force({ fence }))).toMatchObject(DISAGREEMENT);

    await lease.extend();
    await all.clock.advance(0);
    expect(await force({ fence })).toBe(true);
  });

  test("does not report success if it only took the lock from one of them", async () => {
    const { all, lease, fence, force } = await setUp();
    setTreatments(all, undefined, ...all.wires.map(() => onlyForCommand("force", DOWN)));

    expect(await rejection(force({ fence }))).toMatchObject(DISAGREEMENT);
    expect(await lease.verify()).toBe(true);
  });
});

test("forceRelease never frees a later holder that has the earlier fencing token on a minority", async () => {
  const all = virtualQuorum();
  for (const member of all.members) member.ahead = 0;
  setTreatments(all, DOWN);
  const earlier = await all.locks.acquire("x");
  await earlier.release();

  setTreatments(all, onlyForCommand("quorum-raise", DOWN));
  const later = await all.locks.acquire("x");
  expect(fenceCounters(all)).toEqual([earlier.fence, later.fence, later.fence]);

  const force = () => all.clock.runUntilSettled(all.locks.forceRelease("x", { fence: earlier.fence }));
  expect(await force()).toBe(false);
  setTreatments(all, undefined, undefined, DOWN);
  expect(await rejection(force())).toMatchObject(DISAGREEMENT);
  expect(await later.verify()).toBe(true);
});

// With a TTL of a minute, a server's timeout is as long as the whole of forceRelease.

const roundTrip = (ms: number): Treatment => ({ requestDelay: ms / 2, responseDelay: ms / 2 });
const NEAR = roundTrip(20);

/** A quorum whose lock is held on the servers that are not `DOWN` in `treatments`. */
async function heldLock(options: LocksOptions, ...treatments: (Treatment | undefined)[]) {
  const quorum = virtualQuorum(options);
  const holder = quorum.client();
  setTreatments(holder, ...treatments);
  const lease = await holder.locks.acquire("x", { owner: "job", ttl: "10m" });
  return { quorum, lease, settle: quorum.clock.runUntilSettled.bind(quorum.clock) };
}

describe.each([{ ttl: "1m" }, { commandTimeout: "2s" }])("with %j and one server that hangs", (options) => {
  test.each(["no condition", "owner", "fence"] as const)("forceRelease with %s frees the lock", async (kind) => {
    const { quorum, lease, settle } = await heldLock(options);
    const condition = { "no condition": undefined, owner: { owner: "job" }, fence: { fence: lease.fence } }[kind];
    setTreatments(quorum, NEAR, NEAR, BLACK_HOLE);

    const { locks } = quorum;
    expect(await settle(condition ? locks.forceRelease("x", condition) : locks.forceRelease("x"))).toBe(true);
    expect(await settle(locks.tryAcquire("x"))).toMatchObject({ held: true });
  });

  test("forceRelease leaves another owner's lock alone", async () => {
    const { quorum, lease, settle } = await heldLock(options);
    setTreatments(quorum, NEAR, NEAR, BLACK_HOLE);

    expect(await settle(quorum.locks.forceRelease("x", { owner: "other" }))).toBe(false);
    expect(await lease.verify()).toBe(true);
  });

  test("forceRelease frees a lock whose bare majority includes that server", async () => {
    const { quorum, settle } = await heldLock(options, DOWN);
    setTreatments(quorum, NEAR, NEAR, BLACK_HOLE);

    expect(await settle(quorum.locks.forceRelease("x"))).toBe(true);
    expect(holdersOf(quorum).slice(0, 2)).toEqual(["", ""]);
  });
});

describe("on a quorum that is merely slow", () => {
  test("forceRelease also frees the lock on a server that it stopped waiting for", async () => {
    const { quorum, settle } = await heldLock({ ttl: "1m" });
    setTreatments(quorum, NEAR, NEAR, roundTrip(3500));

    expect(await settle(quorum.locks.forceRelease("x"))).toBe(true);
    await quorum.clock.advance(10_000);
    expect(holdersOf(quorum)).toEqual(["", "", ""]);
  });

  test("forceRelease releases again if its release overtakes the takeover", async () => {
    const { quorum, settle } = await heldLock({});
    const delays: Partial<Record<Call["command"], number>> = { "quorum-query": Infinity, force: 500 };
    (quorum.wires[2] as Wire).treat = ({ command }) => ({ requestDelay: delays[command] ?? 0 });

    expect(await settle(quorum.locks.forceRelease("x"))).toBe(true);
    await quorum.clock.advance(1000);
    expect(holdersOf(quorum)).toEqual(["", "", ""]);
  });

  test("forceRelease waits for every server if the majority is too slow for another round", async () => {
    const { quorum, settle } = await heldLock({ ttl: "1m" }, undefined, undefined, DOWN);
    setTreatments(quorum, NEAR, roundTrip(2000), roundTrip(3500));

    expect(await settle(quorum.locks.forceRelease("x"))).toBe(true);
  });

  test("forceRelease frees a lock on servers that all need most of the timeout", async () => {
    const { quorum, settle } = await heldLock({ ttl: "1m" });
    setTreatments(quorum, roundTrip(4000), roundTrip(4000), roundTrip(4000));

    expect(await settle(quorum.locks.forceRelease("free"))).toBe(false);
    await settle(outcome(quorum.locks.forceRelease("x")));
    await quorum.clock.advance(20_000);
    expect(holdersOf(quorum)).toEqual(["", "", ""]);
  });

  test("forceRelease leaves no timer behind", async () => {
    const { quorum, settle } = await heldLock({ ttl: "1m" });
    setTreatments(quorum, NEAR, NEAR, NEAR);

    await settle(quorum.locks.forceRelease("x"));
    await quorum.clock.advance(100);
    expect(quorum.clock.pending.referenced).toBe(0);
  });
});
