import { describe, expect, test } from "vitest";
import type { LockBackendError } from "../../src/index.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { DOWN, LOADING } from "../support/virtual/faults-and-timing.ts";
import {
  fenceCounters,
  holdersOf,
  type Member,
  onlyForCommand,
  setTreatments,
  type VirtualQuorum,
  virtualQuorum,
} from "../support/virtual/quorum.ts";
import { BLACK_HOLE, type Treatment } from "../support/virtual/wire.ts";

/** Makes another caller hold the lock on these servers. */
async function taken({ members }: VirtualQuorum, ...stores: number[]): Promise<void> {
  for (const store of stores)
    await members[store]?.set("lock:x", `t${"a".repeat(22)} worker 7`, { nx: true, px: 600_000 });
}

const isTaken = expect.stringMatching(/worker 7$/);

describe("a lock is acquired", () => {
  test("as soon as a majority grants it, without waiting for slower servers", async () => {
    const all = virtualQuorum({ stores: 5 });
    setTreatments(
      all,
      { responseDelay: 10 },
      BLACK_HOLE,
      { responseDelay: 20 },
      { responseDelay: 900 },
      { responseDelay: 15 },
    );
    const began = all.clock.monotonic();
    const lease = await all.clock.runUntilSettled(all.locks.acquire("x"));
    // The slowest of the three fastest servers, once for the votes and once for the fencing token.
    expect(all.clock.monotonic() - began).toBe(40);
    expect(lease.held).toBe(true);
    expect(await all.rival.tryAcquire("x")).toBe(null);
  });

  test.each([
    ["hangs", BLACK_HOLE],
    ["refuses connections", DOWN],
    ["returns an unexpected response", { replacementReply: "OK" }],
    [
      "grants without a fencing token",
      onlyForCommand("quorum-acquire", { replacementReply: ["granted", 30_000, "", "="] }),
    ],
    ["throws synchronously", undefined],
  ])("even if a minority %s", async (how, treatment) => {
    const all = virtualQuorum();
    setTreatments(all, treatment);
    if (how.startsWith("throws"))
      all.wires[0]!.eval = () => {
        throw new Error("not connected");
      };
    const lease = await all.locks.acquire("x");
    expect(holdersOf(all).slice(1)).toEqual([lease.token, lease.token]);
    await all.clock.advance(5000);
    expect(await lease.release()).toBe(true);
  });

  test("for the time that a majority has left, counted from the start of the last round", async () => {
    const all = virtualQuorum({ ttl: "10s" });
    setTreatments(
      all,
      { requestDelay: 100, responseDelay: 100 },
      { requestDelay: 100, responseDelay: 100 },
      BLACK_HOLE,
    );
    const lease = await all.clock.runUntilSettled(all.locks.acquire("x"));
    // Granted at 100 ms. The fencing token is sent at 200, reads the remaining TTL at 300, and is confirmed at 400.
    expect(lease.remaining()).toBeCloseTo((10_000 - 200) * 0.99 - 2 - 200, 0);
  });

  test("only if it has not expired by the time all rounds complete", async () => {
    const all = virtualQuorum({ ttl: "1s", over: { timeout: "1s" } });
    setTreatments(all, { responseDelay: 490 }, { responseDelay: 490 }, BLACK_HOLE);
    const error = await all.clock.runUntilSettled(rejection(all.locks.tryAcquire("x")));
    expect(error).toMatchObject({ code: "BACKEND" });
    await all.clock.advance(5000);
    expect(holdersOf(all)).toEqual(["", "", ""]);
  });
});

describe("an attempt fails as soon as a majority is impossible", () => {
  test("even if a server hangs", async () => {
    const all = virtualQuorum();
    await all.rival.acquire("x");
    setTreatments(all, undefined, BLACK_HOLE, undefined);
    const began = all.clock.monotonic();
    expect(await all.locks.tryAcquire("x")).toBe(null);
    expect(all.clock.monotonic()).toBe(began);
  });

  test.each([
    ["refuses connections", DOWN],
    ["hangs", BLACK_HOLE],
  ])("as busy if a minority %s and another caller holds a server that is needed", async (_, treatment) => {
    const all = virtualQuorum();
    await taken(all, 1);
    setTreatments(all, treatment);
    const error = await all.clock.runUntilSettled(rejection(all.locks.acquire("x", { wait: "1s" })));
    expect(error).toMatchObject({ code: "TIMEOUT", holder: "worker 7" });
    await all.clock.advance(0);
    expect(holdersOf(all)).toEqual(["", isTaken, ""]);
  });

  test("as busy if one server is held and another fails between granting and storing the fencing token", async () => {
    const all = virtualQuorum();
    await taken(all, 0);
    setTreatments(all, undefined, undefined, onlyForCommand("quorum-raise", DOWN));
    expect(await all.locks.tryAcquire("x", { maxAttempts: 1 })).toBe(null);
    await all.clock.advance(0);
    expect(holdersOf(all)).toEqual([isTaken, "", ""]);
  });

  test("as an outage, with each server's error, if too many fail before the fencing token is stored", async () => {
    const all = virtualQuorum();
    setTreatments(all, onlyForCommand("quorum-raise", DOWN), DOWN, undefined);
    const error = await rejection(all.locks.tryAcquire("x"));
    expect(error).toMatchObject({ code: "BACKEND", errors: [{ position: 0 }, { position: 1 }] });
    await all.clock.advance(3000);
    expect(holdersOf(all)).toEqual(["", "", ""]);
  });

  test.each([
    ["the second of three", [1, 2, 3], 2001],
    ["the first of two", [1, 5, 0], 1001],
  ])("and is retried as soon as enough servers are free: %s", async (_, seconds, after) => {
    const all = virtualQuorum({ retry: () => 60_000 });
    for (const [index, member] of all.members.entries())
      if (seconds[index]) await member.set("lock:x", "foreign", { nx: true, px: seconds[index] * 1000 });
    const began = all.clock.monotonic();
    await all.clock.runUntilSettled(all.locks.acquire("x", { wait: "10s" }));
    expect(all.clock.monotonic() - began).toBe(after);
  });

  /** Tries five servers that respond in order. The given ones hold the lock, and the other three fail. */
  async function tryWithHeldOn(heldServers: number[]): Promise<unknown> {
    const quorum = virtualQuorum({ stores: 5, ttl: "10s" });
    await taken(quorum, ...heldServers);
    const delays = [10, 20, 30, 40, 50].map((requestDelay) => ({ requestDelay }));
    const treatments = delays.map((delay, index) => (heldServers.includes(index) ? delay : { ...delay, ...LOADING }));
    setTreatments(quorum, ...treatments);

    return quorum.clock.runUntilSettled(quorum.locks.tryAcquire("x").catch(({ code }) => code));
  }

  test("tryAcquire reports an outage if three of five servers fail, in any order", async () => {
    expect(await tryWithHeldOn([3, 4])).toBe("BACKEND");
    expect(await tryWithHeldOn([0, 1])).toBe("BACKEND");
    expect(await tryWithHeldOn([0, 4])).toBe("BACKEND");
    expect(await tryWithHeldOn([2, 3])).toBe("BACKEND");
  });

  test("waiters that find each other's votes on the only running server give up after maxOutage", async () => {
    const all = virtualQuorum({ wait: "2m", maxOutage: "5s" });
    setTreatments(all, undefined, DOWN, BLACK_HOLE);
    const began = all.clock.monotonic();
    const calls = [1, 2, 3].map(() => failsWith("BACKEND", all.locks.acquire("x")));
    await all.clock.runUntilSettled(Promise.all(calls));
    expect(all.clock.monotonic() - began).toBeLessThanOrEqual(5000);
  });

  test("a lock that minHold keeps on the only running server still counts as held", async () => {
    const all = virtualQuorum();
    await all.rival.request("x", { minHold: "1m" }, () => {});
    setTreatments(all, undefined, { ...DOWN, requestDelay: 10 }, BLACK_HOLE);
    expect(await all.clock.runUntilSettled(all.locks.tryAcquire("x"))).toBe(null);
  });
});

test.each([
  [1, 1, {}],
  [2, 2, {}],
  [3, 3, { quorum: 3 }],
  [4, 3, {}],
  [5, 3, {}],
])("with %i servers, %i must grant the lock: %o", async (stores, enough, over) => {
  const all = virtualQuorum({ stores, over });
  const fail = (count: number) => setTreatments(all, ...Array<Treatment>(count).fill(DOWN), undefined);
  fail(stores - enough);
  const lease = await all.locks.acquire("x");
  expect(await all.rival.tryAcquire("x")).toBe(null);
  expect(await lease.release()).toBe(true);
  fail(stores - enough + 1);
  expect(await rejection(all.locks.tryAcquire("x"))).toMatchObject({ code: "BACKEND" });
  await all.clock.advance(0);
  expect(await all.rival.tryAcquire("x")).not.toBe(null);
});

test("the votes are counted before a short wait times out, so each server's error has its position", async () => {
  const all = virtualQuorum();
  setTreatments(all, BLACK_HOLE, DOWN);
  const error = await all.clock.runUntilSettled(rejection(all.locks.acquire("x", { wait: "1s" })));
  expect((error as LockBackendError).errors).toMatchObject([
    { position: 0, message: expect.stringMatching(/^did not respond within 990 ms/) },
    { position: 1, message: expect.stringMatching(/^connect ECONNREFUSED/) },
  ]);
  await all.clock.advance(0);
  expect(holdersOf(all)).toEqual(["", "", ""]);
});

test.each([
  ["", 0],
  [", and the event loop was blocked", 3000],
])("a token that is being released is not reused, even if its attempt times out meanwhile%s", async (_, blocked) => {
  const all = virtualQuorum({ ttl: "10s", over: { timeout: "800ms" }, commandTimeout: "1s", retry: () => 5 });
  // One server grants but is slow to release, one is slow to report that it is held, and one hangs.
  await taken(all, 1);
  setTreatments(all, onlyForCommand("quorum-release", { requestDelay: 900 }), { requestDelay: 700 }, BLACK_HOLE);
  const waiting = rejection(all.locks.acquire("x", { wait: "8s" }));
  await all.clock.advance(100);
  all.clock.block(blocked);
  await all.clock.runUntilSettled(waiting);
  const votes = all.wires[0]?.calls.filter(({ command }) => command === "quorum-acquire") ?? [];
  expect(votes.length).toBeGreaterThan(1);
  expect(new Set(votes.map(({ token }) => token)).size).toBe(votes.length);
  await all.clock.advance(2000);
  expect(holdersOf(all)).toEqual(["", isTaken, ""]);
});

test("an event reports an unavailable server once per outage", async () => {
  const all = virtualQuorum();
  const failures = async () => {
    all.events.length = 0;
    for (const name of ["x", "y"]) await all.clock.runUntilSettled(all.locks.request(name, () => {}));
    return all.events.filter(({ type, during }) => type === "failed" && during === "acquire");
  };
  setTreatments(all, undefined, DOWN);
  const message = expect.stringMatching(
    /^Could not get a vote for lock "x" on Redis: quorum server \[1\] failed: .*\. Check/,
  );
  expect(await failures()).toEqual([
    expect.objectContaining({ name: "x", error: expect.objectContaining({ message }) }),
  ]);
  expect(await failures()).toEqual([]);
  setTreatments(all);
  expect(await failures()).toEqual([]);
  setTreatments(all, undefined, DOWN);
  expect(await failures()).toHaveLength(1);
});

// A known limit: see "Limits of a quorum" in docs/backends/redis-failovers.md.
test("in an outage, a wait can time out behind an earlier attempt of its own", async () => {
  const { clock, locks, wires } = virtualQuorum({ owner: "caller" });
  const downAt = clock.monotonic() + 5000;
  for (const network of wires.slice(0, 2)) {
    network.treat = ({ command, nth }) => {
      if (command !== "quorum-acquire" || clock.monotonic() > downAt) return DOWN;
      return nth === 1 ? { throws: new Error("ECONNRESET") } : undefined;
    };
  }
  for (const network of wires.slice(2)) network.treat = () => DOWN;

  await expect(clock.runUntilSettled(locks.acquire("x"))).rejects.toMatchObject({
    code: "TIMEOUT",
    message: expect.stringMatching(/held by "caller".*became unavailable/),
  });
});

test("an attempt whose keys disappear between its two rounds fails as an outage", async () => {
  const setup = virtualQuorum();
  setTreatments(setup, ...Array(3).fill(onlyForCommand("quorum-raise", { requestDelay: 100 })));

  const attempt = failsWith("BACKEND", setup.locks.tryAcquire("x"));
  await setup.clock.advance(10);
  for (const member of setup.members) await member.remove("x");

  expect((await setup.clock.runUntilSettled(attempt)).message).toContain("before the servers agreed");
});

test("a fencing token exceeds an earlier one from a server with a fast clock, even if that server is down", async () => {
  const all = virtualQuorum();
  all.members[0]!.ahead = 3_600_000;
  setTreatments(all, undefined, undefined, DOWN);
  const first = await all.locks.acquire("x");
  expect(fenceCounters(all)).toEqual([first.fence, first.fence, 0]);
  await first.release();
  setTreatments(all, DOWN);
  expect((await all.locks.acquire("x")).fence).toBeGreaterThan(first.fence);
});

test("query reports the lease's fencing token, even if a server voted late with a larger counter", async () => {
  const all = virtualQuorum();
  all.members[0]!.ahead = 60_000;
  setTreatments(all, onlyForCommand("quorum-acquire", { requestDelay: 5 }));
  const lease = await all.locks.acquire("x");
  await all.clock.advance(5);
  const [late, ...others] = fenceCounters(all);
  expect(others).toEqual([lease.fence, lease.fence]);
  expect(late).toBeGreaterThan(lease.fence);
  expect((await all.rival.query("x")).holders[0]?.fence).toBe(lease.fence);
});

test("a restored lease has the time that a majority has left, and repairs the lock with its fencing token", async () => {
  const all = virtualQuorum({ ttl: "3s" });
  setTreatments(all, DOWN);
  const lease = await all.locks.acquire("x", { renew: false });
  await all.clock.advance(1000);
  const other = all.client().locks.restore(lease.handOver());
  expect(other.held).toBe(false);
  expect(await other.verify()).toBe(true);
  expect(other.remaining()).toBeCloseTo(2000 * 0.99 - 2, 0);
  await other.extend();
  await all.clock.advance(0);
  expect(other.fence).toBe(lease.fence);
  expect(fenceCounters(all)).toEqual([lease.fence, lease.fence, lease.fence]);
});

test("a delayed write of a fencing token does not affect a later acquisition", async () => {
  const all = virtualQuorum();
  // All three servers grant. The first one grants last, and receives the agreed fencing token much later, twice.
  setTreatments(all, ({ command }) =>
    command === "quorum-acquire" ? { requestDelay: 1 } : { requestDelay: 10_000, twice: true },
  );
  const first = await all.locks.acquire("x");
  await all.clock.advance(1);
  setTreatments(all);
  await first.release();
  const second = await all.rival.acquire("x");
  const before = fenceCounters(all);
  await all.clock.advance(10_000);
  expect(all.wires[0]?.sent("quorum-raise")).toBe(1);
  expect(fenceCounters(all)).toEqual(before);
  expect(holdersOf(all)).toEqual([second.token, second.token, second.token]);
});

test.each([1, 3])("one round is enough if a majority already has the same counter: %i servers", async (stores) => {
  const all = virtualQuorum({ stores });
  for (const member of all.members) member.ahead = 0;
  await all.locks.acquire("x");
  for (const { calls } of all.wires) expect(calls.map(({ command }) => command)).toEqual(["quorum-acquire"]);
});

const [A, B] = ["a", "b"].map((letter) => letter.repeat(40)) as [string, string];

/** Makes every server report its uptime, starting at one hour. */
function talkative(all: VirtualQuorum): VirtualQuorum {
  for (const member of all.members) starts(all, member, A, 3600);
  return all;
}

function starts({ clock }: VirtualQuorum, member: Member | undefined, id: string, uptime = 0): void {
  const began = clock.monotonic() - uptime * 1000;
  if (member) member.run = () => [id, Math.floor((clock.monotonic() - began) / 1000)];
}

describe("a server that restarted empty", () => {
  test.each([
    ["the call's TTL", {}, 10_000],
    ["maxTtl if that is set", { maxTtl: "1m" }, 60_000],
  ])("gets a vote after %s, plus one second because the uptime may be overstated", async (_, over, after) => {
    const all = talkative(virtualQuorum({ ttl: "10s", over }));
    for (const member of all.members.slice(0, 2)) starts(all, member, B);
    const error = (await rejection(all.locks.tryAcquire("x"))) as LockBackendError;
    const message = "it started 0 s ago and may have lost a lock";
    expect(error.errors).toMatchObject([0, 1].map((position) => ({ position, message })));
    expect(error.message).toMatch(new RegExp(`running for "maxTtl" \\(${after} ms\\)\\.$`));
    expect(holdersOf(all)).toEqual(["", "", ""]);
    await all.clock.advance(after + 999);
    expect(await rejection(all.locks.tryAcquire("x"))).toMatchObject({ code: "BACKEND" });
    await all.clock.advance(1);
    expect(await all.locks.tryAcquire("x")).not.toBe(null);
  });

  test("gets no vote for the whole minHold of a call, although the call's ttl is shorter", async () => {
    const all = talkative(virtualQuorum({ ttl: "10s", minHold: "1h" }));
    for (const member of all.members.slice(0, 2)) starts(all, member, B);

    await all.clock.advance("1h");
    expect(await rejection(all.locks.tryAcquire("x"))).toMatchObject({ code: "BACKEND" });

    await all.clock.advance("1s");
    expect(await all.locks.tryAcquire("x")).not.toBe(null);
  });

  test("is detected by a client that saw its previous run ID, even if its clock was set forward", async () => {
    const all = talkative(virtualQuorum({ ttl: "10s" }));
    await all.locks.request("x", () => {});
    await all.clock.advance(1000);
    for (const member of all.members.slice(0, 2)) starts(all, member, B, 7200);
    expect(await rejection(all.locks.tryAcquire("x"))).toMatchObject({ code: "BACKEND" });
    // The client saw the previous run one second before the restart, so the wait counts from then.
    await all.clock.advance(9000);
    expect(await all.locks.tryAcquire("x")).not.toBe(null);
  });
});

test("different run IDs from the nodes of a cluster are not mistaken for a restart", async () => {
  const all = talkative(virtualQuorum());
  let calls = 0;
  for (const [index, member] of all.members.entries()) {
    member.run = () => [++calls % 2 ? A : B, 3600];
    const wire = all.wires[index];
    if (wire) wire.nodes = () => [member, member];
  }
  for (let round = 0; round < 4; round++) await all.locks.request("x", () => {});
});
