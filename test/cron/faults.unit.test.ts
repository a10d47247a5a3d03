// `runScheduled` through errors, crashes, deploys and outages.
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { createLocks } from "../../src/index.ts";
import { RESULT_PREFIX } from "../../src/protocol/keys.ts";
import { DOWN, LOADING, sleep } from "../support/virtual/faults-and-timing.ts";
import { lockKeys, virtualLocks } from "../support/virtual/locks.ts";
import { holdersOf, onlyForCommand, setTreatments, virtualQuorum } from "../support/virtual/quorum.ts";
import { BLACK_HOLE, LOST_REPLY, type Treatment, wire } from "../support/virtual/wire.ts";
import { FAILURE, fail, MINUTE, releaseEarly, Schedule, SECOND, untilAborted } from "./support.ts";

const RESET: Treatment = { throws: new Error("read ECONNRESET") };
const FULL: Treatment = { refuses: new Error("OOM command not allowed when used memory > 'maxmemory'.") };

function setUp(...options: Parameters<typeof virtualLocks>) {
  const all = virtualLocks(...options);
  return { ...all, schedule: new Schedule(all) };
}

test("a run takes four requests, and a duplicate one", async () => {
  const { clock, network, schedule } = setUp();
  await schedule.call(schedule.before(MINUTE));
  await clock.advance(1);
  network.calls.length = 0;

  await schedule.call();
  await schedule.call();

  expect(network.calls.map(({ command }) => command)).toEqual([
    ...["flight-acquire", "flight-acquire", "flight-store", "result-release"],
    "flight-acquire",
  ]);
});

describe.for([false, true])("with repeatable: %s", (repeatable) => {
  test.for(["crash", "deploy", "error"])("a run is interrupted: %s", async (mishap) => {
    const { clock, locks, rival, network, schedule } = setUp();
    let throwInJob = () => {};
    const failure = new Promise((_, reject) => (throwInJob = () => reject(FAILURE)));
    const first = schedule.start({ repeatable }, (lease) => Promise.race([untilAborted(lease), failure]));
    await clock.advance(SECOND);
    const others = [1, 2].map(() => schedule.start({ repeatable }, undefined, rival));
    await clock.advance(2 * MINUTE);

    if (mishap === "crash") network.treat = () => BLACK_HOLE;
    if (mishap === "deploy") void locks.close();
    if (mishap === "error") throwInJob();
    const outcomes = await clock.runUntilSettled(Promise.all(others));

    expect((await clock.runUntilSettled(first)).error).toBeInstanceOf(Error);
    expect(outcomes.map(({ value }) => value).sort()).toEqual([false, repeatable]);
    const isFailureOnRecord = !repeatable && mishap !== "crash";
    expect(await schedule.call({ repeatable }, undefined, rival)).toBe(isFailureOnRecord ? "OPTIONS" : false);
    expect([schedule.starts, await schedule.isFinished(rival)]).toEqual([repeatable ? 2 : 1, repeatable]);
  });

  test("a job that releases its lease has not finished", async () => {
    const { schedule, events } = setUp();

    expect(await schedule.call({ repeatable }, (lease) => lease.release())).toBe(true);

    expect(await schedule.isFinished()).toBe(false);
    expect(events.map(({ type }) => type)).toEqual(["acquired", "released"]);
  });

  test("a release that arrives after the expiry is only a loss if the finish counts", async () => {
    const { clock, network, schedule } = setUp({ ttl: "3s" });
    network.treat = onlyForCommand("result-release", { requestDelay: 2500 });

    expect(await schedule.call({ repeatable }, () => sleep(clock, 800))).toBe(repeatable ? "LOST" : true);
  });
});

test("the signal of a job that throws aborts before the lock is released", async () => {
  const { store, schedule } = setUp();
  let heldAtAbort: string[] = [];

  const outcome = await schedule.call({}, ({ signal }) => {
    signal.addEventListener("abort", () => (heldAtAbort = lockKeys(store)));
    throw FAILURE;
  });

  expect([outcome, heldAtAbort, lockKeys(store)]).toEqual([FAILURE, ["lock:x"], []]);
});

test("a lock that is freed just before the end of the wait is still used", async () => {
  const { clock, rival, network, schedule } = setUp();
  await schedule.call(schedule.before(MINUTE));
  const lease = await rival.acquire("x");
  clock.timer(MINUTE - 100, () => void lease.release());
  network.treat = () => ({ responseDelay: 20 });

  expect(await schedule.call()).toBe(true);
});

test("a Worker's long wait leaves its job some subrequests", async () => {
  vi.stubGlobal("navigator", { userAgent: "Cloudflare-Workers" });
  onTestFinished(() => void vi.unstubAllGlobals());
  const { clock, rival, network, schedule } = setUp();
  // Each of these runs changes the history, which costs the waiting call a request.
  async function runBacklog(): Promise<void> {
    for (let age = 21; age > 0; age--) {
      await schedule.start(schedule.before(age * MINUTE), () => sleep(clock, 40 * SECOND), rival);
    }
  }
  const backlog = runBacklog();
  await clock.advance(SECOND);

  expect(await schedule.call({ wait: "15m" })).toBe(true);

  expect(network.calls.length).toBeLessThanOrEqual(45);
  await backlog;
});

describe("an outage", () => {
  const FAULTS = Object.entries({ DOWN, LOADING, BLACK_HOLE, LOST_REPLY, RESET });
  const cases = FAULTS.flatMap(([name, fault]) => [1, 2, 3, 4].map((nth) => ({ name, fault, nth })));

  function setUpOutage(fault: Treatment, nth: number, ms: number) {
    const all = setUp();
    let endsAt = Infinity;
    all.network.treat = ({ at }) => {
      if (all.network.calls.length === nth) endsAt = at + ms;
      return all.network.calls.length >= nth && at < endsAt ? fault : undefined;
    };
    return all;
  }

  test.for(cases)(
    "of 4 s from request $nth ($name) does not keep the job from running once",
    async ({ fault, nth }) => {
      const { clock, rival, store, schedule } = setUpOutage(fault, nth, 4 * SECOND);
      await schedule.call(schedule.before(MINUTE), undefined, rival);
      await clock.advance(1);

      expect(await schedule.call()).toBe(true);
      await clock.advance(20 * SECOND);

      expect([schedule.starts, await schedule.isFinished(rival), lockKeys(store)]).toEqual([2, true, []]);
    },
  );

  test("that outlasts the wait rejects, and the job does not start unconfirmed", async () => {
    const { network, schedule } = setUp();
    network.treat = onlyForCommand("flight-store", RESET);

    expect([await schedule.call(), schedule.starts]).toEqual(["BACKEND", 0]);
  });

  test("that hides the start until another run has been recorded does not lose the run", async () => {
    const { clock, rival, schedule } = setUpOutage(LOST_REPLY, 2, 40 * SECOND);
    const call = schedule.start();
    await clock.advance(SECOND);

    expect(await schedule.call(schedule.before(MINUTE), undefined, rival)).toBe(true);

    expect([await clock.runUntilSettled(call), schedule.starts]).toEqual([{ value: true }, 2]);
  });

  test("does not let a caller take another's start in the same millisecond for its own", async () => {
    const { clock, rival, network, schedule } = setUp();
    network.treat = ({ command, nth }) => (command === "flight-store" && nth === 1 ? DOWN : undefined);
    const call = schedule.start();
    await clock.advance(0);

    await rival.forceRelease("x");
    expect(await schedule.call({}, releaseEarly, rival)).toBe(true);

    expect([await clock.runUntilSettled(call), schedule.starts]).toEqual([{ value: false }, 1]);
  });
});

test("a backend that refuses the start frees the lock, and the job does not run", async () => {
  const { clock, network, store, schedule } = setUp();
  network.treat = onlyForCommand("flight-store", FULL);

  expect([await schedule.call(), schedule.starts]).toEqual(["BACKEND", 0]);

  await clock.advance(SECOND);
  expect(lockKeys(store)).toEqual([]);
});

test("of a day's attempts, only those up to the first success run a repeatable job", async () => {
  const { clock, schedule } = setUp();
  const outcomes: unknown[] = [];

  for (const job of [fail, undefined, undefined]) {
    outcomes.push(await schedule.call({ cron: "0 0 * * *", repeatable: true }, job));
    await clock.advance(20 * MINUTE);
  }

  expect(outcomes).toEqual([FAILURE, true, false]);
});

test("a backend that refuses the finish reports that, and frees the lock", async () => {
  const { network, store, events, schedule } = setUp();
  network.treat = onlyForCommand("result-release", FULL);

  expect([await schedule.call(), await schedule.call(), lockKeys(store)]).toEqual([true, false, []]);
  expect(events).toContainEqual(expect.objectContaining({ type: "failed", during: "release" }));
});

test("a start whose number is that of the previous finish is still recorded", async () => {
  const { schedule } = setUp();
  await schedule.call(schedule.before(MINUTE));

  expect([await schedule.call({}, releaseEarly), await schedule.call()]).toEqual([true, false]);
});

test("a value that is newer than every fencing token is refused quickly, and kept", async () => {
  const { clock, store, schedule } = setUp();
  const value = `${Number.MAX_SAFE_INTEGER} of another tool`;
  await store.set(`${RESULT_PREFIX}lock:x`, value, { nx: true, px: MINUTE });

  const { error } = await clock.runUntilSettled(schedule.start());

  expect(`${error}`).toMatch(/start of the run could not be recorded.*clock/);
  expect([schedule.starts, lockKeys(store)]).toEqual([0, []]);
  expect(store.entries()).toContainEqual(expect.objectContaining({ value }));
});

test("a start that is accepted but cannot be read back is retried with a backoff", async () => {
  const { network, schedule } = setUp();
  network.treat = onlyForCommand("flight-store", { intercepted: ["held", -1, "", "="] });

  expect([await schedule.call(), schedule.starts]).toEqual(["BACKEND", 0]);
  expect(network.sent("flight-store")).toBeGreaterThan(5);
  expect(network.sent("flight-store")).toBeLessThan(20);
});

test("waiters poll even if the adapter has pub/sub", async () => {
  const { clock, store, rival, schedule } = setUp();
  const listen = vi.fn(store.wakeups?.listen);
  const locks = createLocks({ ...wire(store, clock), wakeups: { listen } }, { clock });
  const holder = createLocks(store, { clock });
  const first = schedule.start({ repeatable: true }, () => sleep(clock, 10 * SECOND), holder);

  expect(await schedule.call({ repeatable: true }, undefined, locks)).toBe(false);

  expect([await first, listen.mock.calls]).toEqual([{ value: true }, []]);
  expect(await rival.query("x")).toMatchObject({ remaining: 0 });
});

describe("on a quorum", () => {
  function setUpQuorum() {
    const all = virtualQuorum({ over: { maxTtl: "1m" } });
    return { ...all, schedule: new Schedule(all) };
  }

  test("a run counts although one of its two copies is unreachable", async () => {
    const all = setUpQuorum();
    const { clock, schedule } = all;
    await schedule.call(schedule.before(MINUTE));
    setTreatments(all, undefined, undefined, DOWN);
    const first = schedule.start({}, () => sleep(clock, 5 * SECOND));
    await clock.advance(SECOND);

    const other = all.client();
    setTreatments(other, DOWN);

    expect(await schedule.call({ wait: "1s" }, undefined, other.locks)).toBe(false);
    expect(await clock.runUntilSettled(first)).toEqual({ value: true });
  });

  test("a call that finds a newer history after its grant gives the lock back, and runs with the next", async () => {
    const all = setUpQuorum();
    const { clock, rival, schedule } = all;
    const slowGrant = onlyForCommand("quorum-acquire", { requestDelay: 50 });
    setTreatments(all, slowGrant, slowGrant, slowGrant);
    const call = schedule.start();
    await clock.advance(10);

    await schedule.call(schedule.before(MINUTE), undefined, rival);

    expect(await clock.runUntilSettled(call)).toEqual({ value: true });
    expect([await schedule.call(schedule.before(MINUTE)), holdersOf(all)]).toEqual([false, ["", "", ""]]);
  });

  /** Leaves a finish on the first server only, with the number that the next start gets. */
  async function setUpMinorityFinish() {
    const all = setUpQuorum();
    const { clock, members, schedule } = all;
    // A server whose clock was ahead makes the fencing tokens consecutive.
    for (const member of members) member.ahead = 10 * MINUTE;
    await clock.runUntilSettled(all.locks.request("x", () => {}));
    for (const member of members) member.ahead = 0;

    const noStore = onlyForCommand("flight-store", DOWN);
    await schedule.call(schedule.before(MINUTE), () => setTreatments(all, undefined, noStore, noStore));
    return all;
  }

  test("a start is not confirmed by a server that has another record with its number", async () => {
    const all = await setUpMinorityFinish();
    const { schedule } = all;
    const noStore = onlyForCommand("flight-store", DOWN);
    const slowRead = onlyForCommand("flight-query", { responseDelay: 50 });
    setTreatments(all, slowRead, undefined, noStore);
    expect(await schedule.call({}, releaseEarly)).toBe(true);

    setTreatments(all, undefined, DOWN);

    expect(await schedule.call()).toBe(false);
  });

  test("of two records with one number, the start counts", async () => {
    const all = await setUpMinorityFinish();
    const { schedule } = all;
    setTreatments(all, DOWN);
    expect(await schedule.call({}, releaseEarly)).toBe(true);

    setTreatments(all, undefined, DOWN);

    expect(await schedule.call()).toBe(false);
  });

  test("a start replaces a finish with the same number that a waiting call has already seen", async () => {
    const all = await setUpMinorityFinish();
    const { clock, schedule } = all;
    const waiting = all.client();
    const noGrant = onlyForCommand("quorum-acquire", LOADING);
    setTreatments(waiting, noGrant, DOWN, noGrant);
    const call = schedule.start({}, undefined, waiting.locks);
    await clock.advance(SECOND);

    setTreatments(all, DOWN);
    expect(await schedule.call({}, releaseEarly)).toBe(true);
    setTreatments(waiting);

    expect(await clock.runUntilSettled(call)).toEqual({ value: false });
  });
});
