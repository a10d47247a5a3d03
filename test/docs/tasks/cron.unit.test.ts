/** Runs the recipes of Cron jobs in virtual time, with late instances, long jobs, outages, crashes and deploys. */
import { describe, expect, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { upstash } from "../../../adapters/upstash.ts";
import { createLocks, type Locks } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing.ts";
import { AsyncFunction, sampleBody } from "../../support/docs/samples.ts";
import { HANGS, MINUTE, type Reply, service } from "../../support/docs/service.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";
import { failsWith, outcome } from "../../support/outcome.ts";
import { seededRandom } from "../../support/random/random.ts";
import { DOWN, LOADING, sleep } from "../../support/virtual/faults-and-timing.ts";
import { BLACK_HOLE, LOST_REPLY, type Treatment, wire } from "../../support/virtual/wire.ts";

const PAGE = "docs/tasks/cron.md";
const HOUR = 60 * MINUTE;
const REPORT = sampleBody("report.ts");

const scheduledRun = (hour: number, code = REPORT): string =>
  `${code} await runScheduledReport(new Date(${hour * HOUR}));`;

function setUp(...replies: Reply[]) {
  const app = new SimulatedApp();
  const report = service(app, ...replies);
  const scope = { sendReport: report.call, syncShop: report.call, listShops: () => [42], isInputReady: () => true };
  const run = (code: string, ms?: number, own = {}) => app.run(code, { ...scope, ...own }, ms);
  return { app, report, run };
}

describe("a scheduled run", () => {
  test("reports on each shop once with twenty instances, and again at the next time", async () => {
    const { app, report, run } = setUp();
    for (const hour of [0, 1]) {
      for (let instances = 0; instances < 20; instances++)
        await run(scheduledRun(hour), 50, { listShops: () => [1, 2] });
    }

    expect(app.states).toEqual(Array(40).fill("ended"));
    expect(report.calls).toMatchObject([{ shop: 1 }, { shop: 2 }, { shop: 1 }, { shop: 2 }]);
  });

  test.each([31_000, 2 * HOUR, 23 * HOUR])("is skipped by an instance that is %i ms late", async (lateBy) => {
    const { report, run } = setUp();
    await run(scheduledRun(0), lateBy);

    expect((await run(scheduledRun(0))).state).toBe("ended");
    expect(report.calls).toHaveLength(1);
  });

  test.each(["kill", "close"] as const)("is not repeated after a %s, and the next one starts", async (mishap) => {
    const { report, run } = setUp(HANGS, {});
    (await run(scheduledRun(0)))[mishap]();
    await run(scheduledRun(0));
    expect(report.calls).toHaveLength(1);

    expect((await run(scheduledRun(1), MINUTE)).state).toBe("ended");
    expect([report.calls.length, report.mostAtOnce]).toEqual([2, 1]);
  });

  test("fails loudly behind a long job, even one that ignores its signal", async () => {
    const { report, run } = setUp({ ms: 30 * MINUTE, ignoresSignal: true });
    await run(scheduledRun(0), 20 * MINUTE);

    expect((await run(scheduledRun(1), 2 * MINUTE)).state).toMatchObject({ code: "TIMEOUT" });
    expect(report.calls).toHaveLength(1);
  });

  test("takes turns with a manual run", async () => {
    const { app, report, run } = setUp({ ms: 20_000 });
    for (const code of [`${REPORT} await runReport();`, scheduledRun(0), `${REPORT} await runReport();`])
      await run(code);
    await app.clock.advance(MINUTE);

    expect([report.calls.length, report.mostAtOnce]).toEqual([3, 1]);
  });

  test("takes turns with a route, once its loop has the route's lock", async () => {
    const { report, run } = setUp({ ms: 20_000 });
    const withShopLock = REPORT.replace(/await sendReport.*/, sampleBody(PAGE, "syncShop("));
    await run('await locks.request("shop:42", { wait: 0 }, (lease) => syncShop(42, lease));');

    await run(scheduledRun(0, withShopLock), MINUTE);

    expect([report.calls.length, report.mostAtOnce]).toEqual([2, 1]);
  });
});

describe("in an outage", () => {
  const RESET: Treatment = { throws: new Error("read ECONNRESET") };
  const FAULTS = [DOWN, LOADING, BLACK_HOLE, LOST_REPLY, RESET];

  const runJob = (locks: Locks, sendReport: () => void, hour = 0): Promise<void> =>
    new AsyncFunction("locks", "sendReport", "listShops", scheduledRun(hour))(locks, sendReport, () => [42]);

  /** Three instances start one run up to 9 seconds apart, and each meets its own outage of up to `longestOutage` ms. */
  async function runWithOutages(seed: number, longestOutage: number) {
    const random = seededRandom(seed);
    const clock = virtualClock(seed);
    const store = memory({ clock });
    const [job, nextJob] = [vi.fn(), vi.fn()];

    const calls = [1, 2, 3].map(async () => {
      await sleep(clock, random() * 9000);
      const outageEndsAt = clock.monotonic() + random() * longestOutage;
      const fault = FAULTS[Math.floor(random() * FAULTS.length)];
      const network = wire(store, clock, ({ at }) => (at < outageEndsAt ? fault : undefined));
      return outcome(runJob(createLocks(network, { clock, onEvent() {} }), job));
    });
    await clock.advance(MINUTE);
    await clock.runUntilSettled(runJob(createLocks(store, { clock }), nextJob, 1));

    const rejections = (await Promise.all(calls)).filter(({ error }) => error).length;
    return { seed, runs: job.mock.calls.length, rejections, nextRuns: nextJob.mock.calls.length };
  }

  test("a job survives a brief one", async () => {
    for (let seed = 1; seed <= 30; seed++) {
      expect(await runWithOutages(seed, 14_000)).toEqual({ seed, runs: 1, rejections: 0, nextRuns: 1 });
    }
  });

  test("a longer one neither repeats a run nor skips one silently", async () => {
    for (let seed = 1; seed <= 100; seed++) {
      const { runs, rejections, nextRuns } = await runWithOutages(seed, 40_000);

      expect(runs, `seed ${seed}`).toBeLessThanOrEqual(1);
      expect(runs + rejections, `seed ${seed}`).toBeGreaterThan(0);
      expect(nextRuns, `seed ${seed}`).toBe(1);
    }
  });

  test.each<[string, () => Promise<Response>]>([
    ["drops every connection", () => Promise.reject(new Error("Network connection lost."))],
    ["responds with HTTP 502", async () => new Response("Bad Gateway", { status: 502 })],
    ["responds with HTTP 429", async () => new Response("Too Many Requests", { status: 429 })],
  ])("a Worker stays within 50 subrequests, including 30 s of cleanup, while Upstash %s", async (_, respond) => {
    for (let seed = 1; seed <= 20; seed++) {
      const clock = virtualClock(seed);
      const fetch = vi.fn(respond);
      const backend = upstash({ url: "https://example.test", token: "local", fetch });
      const locks = createLocks(backend, { clock, onEvent() {} });

      await clock.runUntilSettled(failsWith("BACKEND", runJob(locks, vi.fn())));
      await clock.advance(30_000);

      expect(fetch.mock.calls.length).toBeGreaterThan(5);
      expect(fetch.mock.calls.length).toBeLessThanOrEqual(50);
    }
  });
});

describe("several attempts", () => {
  const NIGHTLY = `${REPORT}${sampleBody(PAGE, "runNightlyReport")} await runNightlyReport();`;

  /** Two instances make an attempt every 20 minutes. `afterStart` is called once the first two have begun. */
  async function runNight(
    { app, run }: ReturnType<typeof setUp>,
    { code = NIGHTLY, own = {}, afterStart = () => {}, day = 0 } = {},
  ): Promise<void> {
    function FixedDate(): Date {
      return new Date(day * 24 * HOUR);
    }
    for (let attempt = 0; attempt < 3; attempt++) {
      await run(code, 0, { ...own, Date: FixedDate });
      await run(code, 1000, { ...own, Date: FixedDate });
      if (attempt === 0) afterStart();
      await app.clock.advance(20 * MINUTE);
    }
  }

  test("run the job once each night", async () => {
    const night = setUp({ ms: 2 * MINUTE });
    await runNight(night);
    expect(night.report.calls).toHaveLength(1);

    await runNight(night, { day: 1 });
    expect(night.report.calls).toHaveLength(2);
  });

  test.each(["kill", "close"] as const)("take over after a %s", async (mishap) => {
    const night = setUp(HANGS, {});
    await runNight(night, { afterStart: () => night.app.instances[0]?.[mishap]() });

    expect([night.report.calls.length, night.report.mostAtOnce]).toEqual([2, 1]);
  });

  test("repeat a job that hangs", async () => {
    const night = setUp(HANGS, {});
    await runNight(night);

    expect([night.report.calls.length, night.report.mostAtOnce]).toEqual([2, 1]);
  });

  test("run the job after an outage of 45 minutes", async () => {
    const night = setUp();
    night.app.outage(45 * MINUTE, "fail");
    await runNight(night);

    expect(night.report.calls).toHaveLength(1);
  });

  test("do not count input that is not ready as a success", async () => {
    const night = setUp();
    const isInputReady = vi.fn(() => isInputReady.mock.calls.length > 4);
    await runNight(night, { own: { isInputReady } });

    expect(night.report.calls).toHaveLength(1);
  });

  test("run an 18-minute job once, if its one maxHold is raised", async () => {
    const night = setUp({ ms: 18 * MINUTE });
    await runNight(night, { code: NIGHTLY.replace("jobOptions = {", '$& maxHold: "1h",') });

    expect(night.report.calls).toHaveLength(1);
  });
});

test.each([
  { times: ["03:00:04", "03:00:04"], runs: 1 },
  { times: ["03:00:04", "03:00:59"], runs: 1 },
  { times: ["03:00:59", "03:01:04"], runs: 2 },
])("Cloudflare's deliveries for $times start $runs runs", async ({ times, runs }) => {
  const { report, run } = setUp();
  const trigger = `${REPORT}${sampleBody(PAGE, "scheduledTime")} await worker.scheduled({ scheduledTime });`;

  for (const time of times) await run(trigger, 1000, { scheduledTime: Date.parse(`2030-01-01T${time}Z`) });

  expect(report.calls).toHaveLength(runs);
});

test("without a scheduled time, a daily job runs once a day although its calls are up to an hour late", async () => {
  const { report, run } = setUp();
  const call = REPORT + sampleBody(PAGE, '"cron:report"');

  for (const hoursToNextCall of [1, 23, 1, 23]) await run(call, hoursToNextCall * HOUR);

  expect(report.calls).toHaveLength(2);
});

describe("with setInterval", () => {
  const sample = REPORT + sampleBody(PAGE, "setInterval(");

  function setUpTimers() {
    const app = new SimulatedApp();
    const began = app.clock.monotonic();
    /** The hour of each run, on the clock of the instance that ran it. */
    const hours: number[] = [];

    /** Starts an instance whose timer is `drift` ms late each time, and returns a function that crashes it. */
    function start({ skew = 0, drift = 0 } = {}): () => void {
      const now = () => app.clock.monotonic() - began + skew;
      let isAlive = true;
      function setInterval(callback: () => void, ms: number): void {
        app.clock.timer(ms + drift, () => {
          if (!isAlive) return;
          setInterval(callback, ms);
          callback();
        });
      }

      app.start(1, sample, () => ({
        setInterval,
        listShops: () => [1],
        Date: { now },
        sendReport: () => hours.push(Math.floor(now() / HOUR)),
      }));
      return () => {
        isAlive = false;
      };
    }
    return { app, hours, start };
  }

  test.each([
    ["start at different times", {}],
    ["have drifting timers", { drift: 7000 }],
    ["have skewed clocks", { skew: 20 * MINUTE }],
  ])("runs once in each hour if the instances %s", async (_, fault) => {
    const { app, hours, start } = setUpTimers();
    for (const options of [fault, {}, fault]) {
      start(options);
      await app.clock.advance(10 * MINUTE + 20_000);
    }
    await app.clock.advance(4 * HOUR);
    expect(hours).toEqual([0, 1, 2, 3, 4]);
  });

  test("runs once in each hour if the only instance restarts every 25 minutes", async () => {
    const { app, hours, start } = setUpTimers();
    for (let restarts = 0; restarts < 11; restarts++) {
      const crash = start();
      await app.clock.advance(25 * MINUTE);
      crash();
    }
    expect(hours).toEqual([0, 1, 2, 3, 4]);
  });

  test.each(["hang", "fail"] as const)("runs late if requests %s at the start of the hour", async (fault) => {
    const { app, hours, start } = setUpTimers();
    start();
    await app.clock.advance(55 * MINUTE);
    app.outage(10 * MINUTE, fault);
    await app.clock.advance(15 * MINUTE);
    expect(hours).toEqual([0, 1]);
  });

  test("a period of a day fails loudly", async () => {
    const daily = `${sample.replace(/PERIOD = .*/, "PERIOD = 86_400_000;")} await runReportIfDue();`;

    const { state } = await new SimulatedApp().run(daily, { setInterval() {} });

    expect(state).toMatchObject({ code: "OPTIONS" });
  });
});
