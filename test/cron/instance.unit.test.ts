// Several schedules on one instance.
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { type ScheduledLease, type ScheduleOptions, schedule } from "../../src/cron.ts";
import { createLocks, type Locks, type Transport } from "../../src/index.ts";
import { virtualClock } from "../../src/testing.ts";
import { BLACK_HOLE, wire } from "../support/virtual/wire.ts";
import { DAY, fail, HOUR, MONDAY, SECOND, startClockAt } from "./support.ts";

const HOURLY = { cron: "0 * * * *" };

function setUp(connection?: Transport["connection"]) {
  const clock = virtualClock();
  const advanceTo = startClockAt(clock);
  const store = memory({ clock });
  const network = wire(store, clock);
  const close = (locks: Locks) => clock.runUntilSettled(locks.close());

  function open(): Locks {
    const locks = createLocks({ ...network, connection }, { clock, onEvent() {} });
    onTestFinished(() => close(locks));
    return locks;
  }
  return { clock, advanceTo, network, open, close, rival: createLocks(store, { clock }) };
}

describe("a name", () => {
  test("is refused for a second function, but not on other locks", () => {
    const { open } = setUp();
    const locks = open();
    void schedule(locks, "x", HOURLY, vi.fn());

    expect(() => void schedule(locks, "x", HOURLY, vi.fn())).toThrow(/already scheduled as "x"/);
    expect(() => void schedule(open(), "x", HOURLY, vi.fn())).not.toThrow();
  });

  test("is free as soon as its signal aborts", async () => {
    const { advanceTo, open } = setUp();
    const [locks, stop, replacement] = [open(), new AbortController(), vi.fn()];
    void schedule(locks, "x", { ...HOURLY, signal: stop.signal }, vi.fn());

    stop.abort();
    void schedule(locks, "x", HOURLY, replacement);
    await advanceTo(1.5 * HOUR);

    expect(replacement).toHaveBeenCalledOnce();
    expect(() => void schedule(locks, "x", HOURLY, vi.fn())).toThrow(/already scheduled/);
  });

  test("is not needed by a schedule that has already been aborted", async () => {
    const locks = setUp().open();
    void schedule(locks, "x", HOURLY, vi.fn());

    await expect(schedule(locks, "x", { ...HOURLY, signal: AbortSignal.abort() }, vi.fn())).resolves.toBeUndefined();
  });
});

describe("a job with two expressions", () => {
  function setUpJob() {
    const all = setUp();
    const hours: number[] = [];
    const recordStart = ({ at }: ScheduledLease) => void hours.push((+at - MONDAY) / HOUR);

    async function serve(
      from: number,
      to: number,
      crons: string[],
      job: (lease: ScheduledLease) => unknown = recordStart,
    ) {
      await all.advanceTo(from);
      const locks = all.open();
      for (const cron of crons) void schedule(locks, "x", { cron, repeatable: true, onError() {} }, job);
      await all.advanceTo(to);
      await all.close(locks);
    }
    return { hours, serve };
  }

  test("makes up for a run of either", async () => {
    const { hours, serve } = setUpJob();
    const crons = ["0 3 * * MON", "0 3 * * THU"];

    await serve(0, 4 * HOUR, crons);
    await serve(3.5 * DAY, 3.6 * DAY, crons);
    await serve(7.5 * DAY, 7.6 * DAY, crons);

    expect(hours).toEqual([3, 75, 171]);
  });

  test("has not missed a due time of the one that was added later, although a run is repeated", async () => {
    const { hours, serve } = setUpJob();
    const crons = ["0 8 * * *", "0 9 * * *"];

    await serve(0, 8 * HOUR + SECOND, crons.slice(0, 1), fail);
    await serve(14 * HOUR, 15 * HOUR, crons);
    await serve(15 * HOUR, 16 * HOUR, crons);

    expect(hours).toEqual([8]);
  });
});

describe("100 schedules", () => {
  function scheduleAll(locks: Locks, job: () => unknown, options?: Partial<ScheduleOptions>): Promise<void>[] {
    return Array.from({ length: 100 }, (_, index) => schedule(locks, `${index}`, { ...HOURLY, ...options }, job));
  }

  test.for([
    { connection: "pool", inFlight: 32 },
    { connection: "single", inFlight: 100 },
  ] as const)("on a $connection send $inFlight first requests at a time", async ({ connection, inFlight }) => {
    const { advanceTo, network, open } = setUp(connection);
    const job = vi.fn();
    network.treat = () => ({ responseDelay: SECOND });
    scheduleAll(open(), job);

    await advanceTo(SECOND / 2);
    expect(network.sent("flight-query")).toBe(inFlight);

    await advanceTo(HOUR + SECOND / 2);
    expect(network.sent("flight-acquire")).toBe(inFlight);

    await advanceTo(1.1 * HOUR);
    expect(job).toHaveBeenCalledTimes(100);
  });

  test("on a pool do not wait for each other's jobs or holders", async () => {
    const { advanceTo, open, rival } = setUp("pool");
    const job = vi.fn(() => new Promise(() => {}));
    for (let index = 0; index < 50; index++) await rival.acquire(`${index}`, { ttl: "2h" });
    scheduleAll(open(), job, { onError() {} });

    await advanceTo(HOUR + SECOND);

    expect(job).toHaveBeenCalledTimes(50);
  });

  test("on a pool stop immediately while they wait for their turn, and let no others in early", async () => {
    const { advanceTo, network, open } = setUp("pool");
    const [locks, stop] = [open(), new AbortController()];
    const job = vi.fn();
    network.treat = () => BLACK_HOLE;
    scheduleAll(locks, job);
    const stopped = scheduleAll(locks, job, { signal: stop.signal });
    scheduleAll(locks, job);

    stop.abort();
    await Promise.all(stopped);
    await advanceTo(SECOND);

    expect(network.calls).toHaveLength(32);
  });
});
