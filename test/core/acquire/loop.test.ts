// A loop leaves its lock free for only a round trip, which polls rarely hit, so it hands the lock over instead.
import { describe, expect, onTestFinished, test } from "vitest";
import type { AcquireOptions, Locks } from "../../../src/index.ts";
import { isTagged } from "../../../src/protocol/token.ts";
import { failsWith } from "../../support/outcome.ts";
import { sleep } from "../../support/virtual/faults-and-timing.ts";
import { startStopwatch } from "../../support/virtual/inspect.ts";
import { type VirtualLocks, virtualLocks, virtualLocksWithoutGetMany } from "../../support/virtual/locks.ts";

const HOLD = 300;

interface Loop {
  names?: string | string[];
  options?: AcquireOptions;
  /** In milliseconds. The loop cycles through a list. */
  hold?: number | number[];
  /** The time between two calls, in milliseconds. */
  pause?: number;
}

/** Runs until the test ends or `stop` is called. `tags` says whether each hold so far had a tag. */
function startLoop({ clock, locks }: VirtualLocks, { names = "x", options = {}, hold = HOLD, pause }: Loop = {}) {
  const tags: boolean[] = [];
  const holds = [hold].flat();
  let isStopped = false;

  async function run(): Promise<void> {
    while (!isStopped) {
      await locks.request(names, options, ({ token }) => {
        const duration = holds[tags.length % holds.length] as number;
        tags.push(isTagged(token.replace("list:", "")));
        return sleep(clock, duration);
      });
      if (pause) await sleep(clock, pause);
    }
  }

  const running = run();
  function stop(): Promise<void> {
    isStopped = true;
    return clock.runUntilSettled(running);
  }
  onTestFinished(stop);
  return { tags, stop };
}

/** Resolves to how long a call waits for "x", in milliseconds. */
function measureWait({ clock }: VirtualLocks, locks: Locks, options: AcquireOptions = {}): Promise<number> {
  return clock.runUntilSettled(locks.request("x", options, startStopwatch(clock)));
}

/** Leaves a streak that has continued once. */
async function holdTwice({ clock, locks }: VirtualLocks, hold: number, names: Loop["names"] = "x"): Promise<void> {
  await clock.runUntilSettled(locks.request(names, () => sleep(clock, hold)));
  await clock.runUntilSettled(locks.request(names, () => sleep(clock, hold)));
}

function isNextCallTagged({ locks }: VirtualLocks, options: AcquireOptions = {}): Promise<boolean> {
  return locks.request("x", options, ({ token }) => isTagged(token));
}

describe("a polling caller gets its turn", () => {
  test.for<[string, () => VirtualLocks, Loop]>([
    ["one name", virtualLocks, {}],
    ["one name without fencing", virtualLocks, { options: { fence: false } }],
    ["one name with fair: true", virtualLocks, { options: { fair: true } }],
    ["a list", virtualLocks, { names: ["w", "x"] }],
    ["a list that is taken one by one", virtualLocksWithoutGetMany, { names: ["w", "x"] }],
  ])("from a loop over %s", async ([, setUp, loop]) => {
    const all = setUp();
    startLoop(all, loop);
    await all.clock.advance(100);

    expect(await measureWait(all, all.rival)).toBeLessThan(3500);
  });

  test("from a loop over lists that share only its name", async () => {
    const all = virtualLocks();
    const names = ["item:0", "x"];
    startLoop(all, { names });
    await all.clock.advance(100);
    const waited = all.rival.request("x", startStopwatch(all.clock));

    for (let item = 1; item < 50; item++) {
      names[0] = `item:${item}`;
      await all.clock.advance(HOLD);
    }

    expect(await waited).toBeLessThan(3500);
  });

  test("from a loop in its own instance", async () => {
    const all = virtualLocks();
    startLoop(all);
    await all.clock.advance(100);

    expect(await measureWait(all, all.locks)).toBeLessThan(3500);
  });

  test("from a loop in which every second hold is short", async () => {
    const all = virtualLocks();
    startLoop(all, { hold: [1000, 4], pause: 2 });
    await all.clock.advance("3s");

    expect(await measureWait(all, all.rival)).toBeLessThan(2500);
  });

  test("within a wait of less than a second", async () => {
    const all = virtualLocks();
    startLoop(all, { hold: 100 });
    await all.clock.advance("3s");

    expect(await measureWait(all, all.rival, { wait: 700 })).toBeLessThan(600);
  });

  test("unless the loop has fair: false", async () => {
    const all = virtualLocks();
    startLoop(all, { options: { fair: false } });
    await all.clock.advance(100);

    await all.clock.runUntilSettled(failsWith("TIMEOUT", all.rival.acquire("x")));
  });
});

describe("a streak", () => {
  test("gets its tag once it is two seconds old", async () => {
    const all = virtualLocks();
    const { tags } = startLoop(all, { hold: 500 });

    await all.clock.advance(2900);

    expect(tags).toEqual([false, false, false, false, true, true]);
  });

  test.for([
    { pause: 75, isLoop: true },
    { pause: 76, isLoop: false },
  ])("with $pause ms between holds of 300 ms is a loop: $isLoop", async ({ pause, isLoop }) => {
    const all = virtualLocks();
    const { tags } = startLoop(all, { pause });

    await all.clock.advance("5s");

    expect(tags.at(-1)).toBe(isLoop);
  });

  test.for([
    { pause: 1000, isLoop: true },
    { pause: 1001, isLoop: false },
  ])("with $pause ms between holds of 8 seconds is a loop: $isLoop", async ({ pause, isLoop }) => {
    const all = virtualLocks();
    const { tags } = startLoop(all, { hold: 8000, pause });

    await all.clock.advance("30s");

    expect(tags.at(-1)).toBe(isLoop);
  });

  test("gets no tag until it has continued once", async () => {
    const all = virtualLocks();
    const { tags } = startLoop(all, { hold: 3000 });

    await all.clock.advance("7s");

    expect(tags).toEqual([false, false, true]);
  });

  test("keeps its tag after it has let a caller in", async () => {
    const all = virtualLocks();
    const { tags } = startLoop(all, { hold: 3000 });
    await all.clock.advance("7s");

    await all.clock.runUntilSettled(all.rival.request("x", () => sleep(all.clock, 2000)));
    await all.clock.advance("8s");

    expect(tags.slice(2)).toEqual([true, true, true, true]);
  });

  test("does not form if each grant takes longer than that", async () => {
    const all = virtualLocks();
    all.network.treat = ({ command }) => (command === "acquire" ? { requestDelay: 76 } : undefined);
    const { tags } = startLoop(all);

    await all.clock.advance("5s");

    expect(tags).not.toContain(true);
  });

  test("is not continued by a call that was already waiting", async () => {
    const all = virtualLocks();
    const { clock, locks } = all;
    const work = () => sleep(clock, 1500);

    await clock.runUntilSettled(Promise.all([1, 2].map(() => locks.request("x", { retry: () => 10 }, work))));

    expect(await isNextCallTagged(all)).toBe(false);
  });

  test("gives no tag to a call with fair: false", async () => {
    const all = virtualLocks();
    await holdTwice(all, 1500);

    expect(await isNextCallTagged(all, { fair: false })).toBe(false);
  });

  test("is forgotten once a thousand other names have been released", async () => {
    const all = virtualLocks();
    await holdTwice(all, 1500);
    const others = Array.from({ length: 1000 }, (_, index) => `item:${index}`);

    await all.locks.request(others, () => {});

    expect(await isNextCallTagged(all)).toBe(false);
  });
});

/**
 * Makes the call of a pool's worker that has just released "x" in a streak, and lets `loop` overtake it. `waited` resolves
 * to how long that call waits, in milliseconds.
 */
async function overtakeWorker(all: VirtualLocks, options: AcquireOptions, loop: Loop = {}, { idleFor = 0 } = {}) {
  const { clock, locks, network } = all;
  await holdTwice(all, 1500, loop.names);
  await clock.advance(idleFor);

  network.treat = () => ({ requestDelay: 10 });
  const waited = locks.request(loop.names ?? "x", options, startStopwatch(clock));
  await clock.advance(1);
  network.treat = () => undefined;
  return { waited, ...startLoop(all, loop) };
}

describe("a patient caller behind its own instance's loop", () => {
  test("sends no poll after its first, not even between two holds", async () => {
    const all = virtualLocks();
    const { tags } = await overtakeWorker(all, { wait: "10m" }, { pause: 45 });

    await all.clock.advance("25s");

    const earlierHolds = 2;
    expect(all.network.sent("acquire") + all.network.sent("queue-acquire")).toBe(earlierHolds + tags.length + 1);
  });

  test("finds the lock in a longer pause", async () => {
    const all = virtualLocks();
    const { waited } = await overtakeWorker(all, { wait: "10m" }, { hold: 1000, pause: 240 });

    expect(await all.clock.runUntilSettled(waited)).toBeLessThan(20_000);
  });

  test.for([
    { names: "x", wait: 30_000, patience: 10_000 },
    { names: ["w", "x"], wait: 30_000, patience: 10_000 },
    { names: "x", wait: Infinity, patience: 300_000 },
  ])("for $names with a wait of $wait ms joins the queue after $patience ms", async ({ names, wait, patience }) => {
    const all = virtualLocks();
    // With its own `retry`, it sends every poll, and so sees the tag.
    const worker = await overtakeWorker(all, { wait, retry: () => 490 }, { names });

    const waited = await all.clock.runUntilSettled(worker.waited);

    expect(waited).toBeGreaterThan(patience);
    expect(waited).toBeLessThan(patience + 2000);
  });

  test("gets the lock soon after the loop's end, however long its holds were", async () => {
    const all = virtualLocks();
    const { waited, stop } = await overtakeWorker(all, { wait: "10m" }, { hold: 60_000, options: { ttl: "10m" } });
    await all.clock.advance("90s");

    await stop();

    expect(await all.clock.runUntilSettled(waited)).toBeLessThan(120_000 + 1100);
  });
});

describe("a call with a long wait is not patient", () => {
  test.for([["x"], ["w", "x"]].map((names) => ({ names })))(
    "for $names if it starts during a hold",
    async ({ names }) => {
      const all = virtualLocks();
      startLoop(all);
      await all.clock.advance(3100);

      const call = all.locks.request(names, { wait: "10m" }, startStopwatch(all.clock));

      expect(await all.clock.runUntilSettled(call)).toBeLessThan(3500);
    },
  );

  test("if it is the second one after a hold", async () => {
    const all = virtualLocks();
    await holdTwice(all, 1500);
    startLoop(all);

    expect(await measureWait(all, all.locks, { wait: "10m" })).toBeLessThan(2000);
  });

  test("if the gap after the last hold is over", async () => {
    const all = virtualLocks();
    const { waited } = await overtakeWorker(all, { wait: "10m" }, {}, { idleFor: 1001 });

    expect(await all.clock.runUntilSettled(waited)).toBeLessThan(3500);
  });

  test("behind another instance's loop", async () => {
    const all = virtualLocks();
    await holdTwice(all, 1500);
    startLoop({ ...all, locks: all.rival });

    expect(await measureWait(all, all.locks, { wait: "10m" })).toBeLessThan(3500);
  });

  test("with pub/sub, even if it polls", async () => {
    const all = virtualLocks();
    all.network.wakeups = all.store.wakeups;
    const { waited } = await overtakeWorker(all, { wait: "10m", fair: false });

    expect(await all.clock.runUntilSettled(waited)).toBeLessThan(2000);
  });
});
