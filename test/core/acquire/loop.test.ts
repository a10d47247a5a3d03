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
  hold?: number;
  /** The time between two calls, in milliseconds. */
  pause?: number;
}

/** Runs until the test ends or `stop` is called. `tags` says whether each hold so far had a tag. */
function startLoop({ clock, locks }: VirtualLocks, { names = "x", options = {}, hold = HOLD, pause }: Loop = {}) {
  const tags: boolean[] = [];
  let isStopped = false;

  async function run(): Promise<void> {
    while (!isStopped) {
      await locks.request(names, options, ({ token }) => {
        tags.push(isTagged(token.replace("list:", "")));
        return sleep(clock, hold);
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

  test("does not form if each grant takes longer than that", async () => {
    const all = virtualLocks();
    all.network.treat = ({ command }) => (command === "acquire" ? { requestDelay: 76 } : undefined);
    const { tags } = startLoop(all);

    await all.clock.advance("5s");

    expect(tags).not.toContain(true);
  });

  test("is not continued by a call that was already waiting", async () => {
    const { clock, locks } = virtualLocks();
    const work = () => sleep(clock, 1500);

    await clock.runUntilSettled(Promise.all([1, 2].map(() => locks.request("x", { retry: () => 10 }, work))));

    expect(await locks.request("x", ({ token }) => isTagged(token))).toBe(false);
  });

  test("gives no tag to a call with fair: false", async () => {
    const { clock, locks } = virtualLocks();
    await clock.runUntilSettled(locks.request("x", () => sleep(clock, 3000)));

    expect(await locks.request("x", { fair: false }, ({ token }) => isTagged(token))).toBe(false);
  });

  test("is forgotten once a thousand other names have been released", async () => {
    const { clock, locks } = virtualLocks();
    await clock.runUntilSettled(locks.request("x", () => sleep(clock, 3000)));
    const others = Array.from({ length: 1000 }, (_, index) => `item:${index}`);

    await locks.request(others, () => {});

    expect(await locks.request("x", ({ token }) => isTagged(token))).toBe(false);
  });
});

describe("a patient caller behind its own instance's loop", () => {
  test("sends no poll after its first, not even between two holds", async () => {
    const all = virtualLocks();
    const { tags } = startLoop(all, { pause: 70 });
    await all.clock.advance("3s");

    void all.locks.request("x", { wait: "10m" }, () => {});
    await all.clock.advance("25s");

    expect(all.network.sent("acquire") + all.network.sent("queue-acquire")).toBe(tags.length + 1);
  });

  test.for([
    { wait: 30_000, patience: 10_000 },
    { wait: Infinity, patience: 300_000 },
  ])("with a wait of $wait ms joins the queue after $patience ms", async ({ wait, patience }) => {
    const all = virtualLocks();
    startLoop(all);
    await all.clock.advance("3s");

    // With its own `retry`, it sends every poll, and so sees the tag.
    const waited = await measureWait(all, all.locks, { wait, retry: () => 490 });

    expect(waited).toBeGreaterThan(patience);
    expect(waited).toBeLessThan(patience + 2000);
  });

  test("gets the lock soon after the loop's end, however long its holds were", async () => {
    const all = virtualLocks();
    const loop = startLoop(all, { hold: 60_000, options: { ttl: "10m" } });
    await all.clock.advance("90s");
    const call = all.locks.request("x", { wait: "10m" }, () => all.clock.monotonic());

    await loop.stop();
    const endedAt = all.clock.monotonic();

    expect((await all.clock.runUntilSettled(call)) - endedAt).toBeLessThanOrEqual(2000);
  });
});

test("a patient caller joins the queue at once behind another instance's loop", async () => {
  const all = virtualLocks();
  startLoop(all);
  await all.clock.advance("3s");

  expect(await measureWait(all, all.rival, { wait: "10m" })).toBeLessThan(2000);
});

test("a patient polling caller joins the queue behind its own instance's loop with pub/sub", async () => {
  const all = virtualLocks();
  all.network.wakeups = all.store.wakeups;
  startLoop(all);
  await all.clock.advance("3s");

  expect(await measureWait(all, all.locks, { wait: "10m", fair: false })).toBeLessThan(2000);
});
