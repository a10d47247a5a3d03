import { singleFlight } from "../single-flight.ts";
import { assertRefusedByQuorum, atLeast, atMost, equal, ok, rejectsWithCode } from "./assert.ts";
import type { Scenario } from "./fixture.ts";
import { sleep } from "./time.ts";

const FAIR = { fair: true } as const;

/** Runs each kind of lock once, because their scripts have different keys, arguments and replies. */
export function testLocks(scenario: Scenario): void {
  scenario("competing callbacks run one at a time", async ({ locks, otherLocks }) => {
    let inside = 0;
    let most = 0;
    let turns = 0;
    const callers = Array.from({ length: 10 }, async (_, index) =>
      (index % 2 ? locks : otherLocks).request("a", async () => {
        most = Math.max(most, ++inside);
        await sleep(5);
        inside--;
        turns++;
      }),
    );

    await Promise.all(callers);
    equal(most, 1, "concurrent callbacks");
    equal(turns, 10, "completed callbacks");
  });

  scenario("extend raises the TTL", async ({ locks, otherLocks }) => {
    const lease = await locks.acquire("a");
    await lease.extend("20m");

    const { remaining } = await otherLocks.query("a");
    atLeast(remaining, 600_000, "milliseconds left after extend(20m)");
    atMost(remaining, 1_200_000, "milliseconds left after extend(20m)");
    equal(await lease.release(), true, "release()");
  });

  scenario("the owner label is stored unchanged", async ({ locks, otherLocks }) => {
    for (const owner of ["worker 7", "naïve ☃ 🔒", '{"json":[1]}', "12345", "two\nlines", "x".repeat(256)]) {
      const lease = await locks.acquire("a", { owner });
      equal(lease.owner, owner, "the lease's owner");
      equal((await otherLocks.query("a")).holders[0]?.owner, owner, "the owner from query()");
      equal(await lease.extend("10m").then(() => lease.release()), true, "release()");
    }

    const lease = await locks.acquire("a");
    equal((await otherLocks.query("a")).holders[0]?.owner, undefined, "the owner of a lock without a label");
    await lease.release();
  });

  scenario("fair and unfair callers exclude each other", async ({ locks, otherLocks, isQuorum }) => {
    if (isQuorum) return assertRefusedByQuorum(locks.acquire("a", FAIR));

    const unfair = await otherLocks.acquire("a", { fair: false });
    equal(await locks.tryAcquire("a", FAIR), null, "fair tryAcquire() of a lock held by an unfair caller");

    const wait = locks.acquire("a", FAIR);
    wait.catch(() => {});
    await sleep(100);
    equal(await unfair.release(), true, "release()");
    const lease = await wait;
    ok(lease.fence > unfair.fence, `fencing token ${lease.fence} is not larger than ${unfair.fence}`);
    equal(
      await otherLocks.tryAcquire("a", { fair: false }),
      null,
      "unfair tryAcquire() of a lock held by a fair caller",
    );
    equal(await lease.release(), true, "release() of the waiter's lease");
  });

  scenario(
    "a semaphore enforces its limit, and its holders share one fencing token",
    async ({ locks, otherLocks, isQuorum }) => {
      if (isQuorum) return assertRefusedByQuorum(locks.acquire("x", { limit: 3 }));

      let inside = 0;
      let most = 0;
      const fences = new Set<number>();
      const stay = await locks.acquire("x", { limit: 3, owner: "stays" });

      await Promise.all(
        [locks, otherLocks, locks, otherLocks, locks, otherLocks].map((its) =>
          its.request("x", { limit: 3 }, async ({ fence }) => {
            most = Math.max(most, ++inside);
            fences.add(fence);
            await sleep(30);
            inside--;
          }),
        ),
      );

      ok(most <= 2, `${most} callers held the 2 remaining permits at the same time`);
      equal([...fences].join(), `${stay.fence}`, "their fencing tokens");
      const { holders, held } = await otherLocks.query("x");
      equal(JSON.stringify([held, holders.map(({ owner }) => owner)]), '[true,["stays"]]', "the final holders");
      equal(await stay.release(), true, "release()");
    },
  );

  scenario(
    "a multi-key lock acquires all of its names or none",
    async ({ locks, otherLocks, assertTaken, assertFree, isQuorum }) => {
      if (isQuorum) return assertRefusedByQuorum(locks.acquire(["{x}1", "{y}2"]));

      const both = await locks.acquire(["{x}1", "{y}2"]);
      for (const name of ["{x}1", "{y}2"]) await assertTaken(name, "while both are held");
      equal(await otherLocks.tryAcquire(["{w}0", "{x}1"]), null, "tryAcquire() of an overlapping set of names");
      await assertFree("{w}0", "after that attempt");

      await both.extend("10m");
      equal(await both.verify(), true, "verify()");
      equal(await both.release(), true, "release()");
      for (const name of ["{x}1", "{y}2"]) await assertFree(name, "after the release");
    },
  );

  scenario("query reports the holder without changing the lock", async ({ locks, otherLocks, assertTaken }) => {
    const free = await otherLocks.query("a");
    equal(free.name, "a", "name");
    ok(!free.held && !free.kept && free.holders.length === 0, "query() did not report an unused lock as free");

    const lease = await locks.acquire("a", { owner: "me" });
    const held = await otherLocks.query("a");
    equal(held.held, true, "held");
    equal(held.holders.length, 1, "holders");
    equal(held.holders[0]?.owner, "me", "owner");
    equal(held.holders[0]?.fence, lease.fence, "fence");

    await sleep(20);
    ok((await otherLocks.query("a")).remaining < held.remaining, "query() extended the lock");
    await assertTaken("a", "after query()");
    await lease.release();
  });

  scenario(
    "list returns every lock under the prefix exactly once",
    async ({ prefix, transport, otherTransport, open }) => {
      // The prefix contains the special characters of Redis glob patterns.
      const locks = open(transport, { prefix: `${prefix}[a-c]*?^\\` });
      const look = open(otherTransport, { prefix: `${prefix}[a-c]*?^\\` });

      const names = Array.from({ length: 24 }, (_, index) => `${index} {${index}}`);
      await Promise.all(names.map((name) => locks.acquire(name, { owner: `owner ${name}` })));
      const kept = await locks.acquire("kept", { minHold: "5m" });
      await kept.release();
      await (await locks.acquire("free")).release();
      await open(transport, { prefix: `${prefix}b*?^\\` }).acquire("elsewhere");

      const found = new Map<string, string | undefined>();
      for await (const { name, holders, held } of look.list()) {
        ok(!found.has(name), `list() returned ${JSON.stringify(name)} twice`);
        equal(held, name !== "kept", `held of ${JSON.stringify(name)}`);
        found.set(name, holders[0]?.owner);
      }

      equal([...found.keys()].sort().join(), [...names, "kept"].sort().join(), "the names from list()");
      for (const name of names) equal(found.get(name), `owner ${name}`, "an owner from list()");

      const matching: string[] = [];
      for await (const { name } of look.list("2*2}")) matching.push(name);
      equal(matching.toSorted().join(), "2 {2},22 {22}", "the names from list() with a pattern");
      await look.forceRelease("kept");
    },
  );

  scenario("forceRelease frees a lock and returns whether it was held", async ({ locks, otherLocks, assertFree }) => {
    const lease = await locks.acquire("a");
    equal(await otherLocks.forceRelease("a"), true, "forceRelease() of a held lock");
    equal(await otherLocks.forceRelease("a"), false, "forceRelease() of a free lock");
    equal(await lease.verify(), false, "verify() of the old holder");
    equal(await lease.release(), false, "release() of the old holder");
    await assertFree("a", "after forceRelease()");
  });

  scenario("one caller computes a single flight, and all get its result", async ({ locks, otherLocks }) => {
    let runs = 0;
    async function compute(): Promise<string> {
      const run = ++runs;
      await sleep(50);
      return `naïve "${run}" 🔒`;
    }
    const call = (its: typeof locks) => singleFlight(its, "x", { keep: "10m" }, compute);

    const concurrent = await Promise.all([locks, otherLocks, locks, otherLocks].map(call));
    for (const result of concurrent) equal(result, 'naïve "1" 🔒', "the result of a concurrent call");
    equal(await call(otherLocks), 'naïve "1" 🔒', "the result of a later call");
    equal(runs, 1, "computations");

    // This sends a fencing token as an argument. It only rejects once, or a broken adapter would use up the wait.
    let offers = 0;
    const next = await singleFlight(locks, "x", { keep: "10m", accept: () => ++offers > 1 }, compute);
    equal(next, 'naïve "2" 🔒', "the result after a rejected one");
  });

  for (const fence of [true, false]) {
    scenario(
      `holdfast excludes another library, ${fence ? "with" : "without"} fencing`,
      async ({ otherTransport, prefix, locks }) => {
        const theirs = () => otherTransport.set(`${prefix}a`, "theirs", { nx: true, px: 300_000 });
        const lease = await locks.acquire("a", { fence });
        equal(await theirs(), null, "their SET NX PX while we hold the lock");

        await lease.extend("10m");
        equal(await theirs(), null, "their SET NX PX after extend()");

        equal(await lease.release(), true, "release()");
        equal(await theirs(), "OK", "their SET NX PX after the release");
        equal(await lease.release(), true, "a second release()");
        equal(await theirs(), null, "their SET NX PX while they hold the lock");
        await locks.forceRelease("a");
      },
    );
  }

  scenario("a release reports that its key was deleted", async ({ locks, remove }) => {
    const error = await rejectsWithCode(locks.request("a", remove), "LOST", "request() whose key was deleted");
    equal(error.reason, "deleted", "the loss reason");
  });
}
