/** Runs the samples of Cron jobs in virtual time, with late instances, long jobs, outages, crashes and deploys. */
import { describe, expect, test, vi } from "vitest";
import { upstash } from "../../../adapters/upstash.ts";
import { runScheduled } from "../../../src/cron.ts";
import { createLocks } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing.ts";
import { sampleBody } from "../../support/docs/samples.ts";
import { HANGS, MINUTE, type Reply, service } from "../../support/docs/service.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";
import { failsWith } from "../../support/outcome.ts";

const PAGE = "docs/tasks/cron.md";
const HOUR = 60 * MINUTE;
const REPORT = sampleBody("report.ts");

/** Every virtual clock starts at this time. */
const START = virtualClock().now();

const scheduledRun = (hour: number, code = REPORT): string =>
  `${code} await runReport({ at: new Date(${START + (hour - 1) * HOUR}) });`;

function setUp(...replies: Reply[]) {
  const app = new SimulatedApp();
  const report = service(app, ...replies);
  const scope = { sendReport: report.call, syncShop: report.call, listShops: () => [42] };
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

  test("fails loudly behind a long job, even one that ignores its signal", async () => {
    const { report, run } = setUp({ ms: 30 * MINUTE, ignoresSignal: true });
    await run(scheduledRun(0), 20 * MINUTE);

    expect((await run(scheduledRun(1), 2 * MINUTE)).state).toMatchObject({ code: "TIMEOUT" });
    expect(report.calls).toHaveLength(1);
  });

  test("takes turns with a manual run", async () => {
    const { app, report, run } = setUp({ ms: 8000 });
    const byHand = 'await locks.request("report", (lease) => sendReport(lease));';
    for (const code of [byHand, scheduledRun(0)]) await run(code, 15_000);
    await run(byHand);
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

  test.each(["kill", "close"] as const)("is only finished after a %s if it is repeatable", async (mishap) => {
    const { app, report, run } = setUp(HANGS, {});
    const [call, check] = [REPORT + sampleBody(PAGE, "repeatable: true"), sampleBody(PAGE, "lastRun(")];
    const warn = vi.fn();
    const first = await run(call);
    await run(call);

    first[mishap]();
    await run(check, 0, { console: { warn } });
    await app.clock.advance(2 * MINUTE);
    await run(check, 0, { console: { warn } });

    expect([report.calls.length, report.mostAtOnce, warn.mock.calls.length]).toEqual([2, 1, 1]);
  });
});

test.each<[string, () => Promise<Response>]>([
  ["drops every connection", () => Promise.reject(new Error("Network connection lost."))],
  ["responds with HTTP 502", async () => new Response("Bad Gateway", { status: 502 })],
  ["responds with HTTP 429", async () => new Response("Too Many Requests", { status: 429 })],
])("a Worker stays within 50 subrequests, including 30 s of cleanup, while Upstash %s", async (_, respond) => {
  for (let seed = 1; seed <= 20; seed++) {
    const clock = virtualClock(seed);
    const fetch = vi.fn(respond);
    const locks = createLocks(upstash({ url: "https://example.test", token: "local", fetch }), { clock, onEvent() {} });

    await clock.runUntilSettled(failsWith("BACKEND", runScheduled(locks, "report", { every: "1h" }, vi.fn())));
    await clock.advance(30_000);

    expect(fetch.mock.calls.length).toBeGreaterThan(5);
    expect(fetch.mock.calls.length).toBeLessThanOrEqual(50);
  }
});

describe("with setInterval", () => {
  const sample = REPORT + sampleBody(PAGE, "setInterval(");

  function setUpTimers() {
    const app = new SimulatedApp();
    /** The hour of each run, on the clock of the instance that ran it. */
    const hours: number[] = [];

    /** Starts an instance whose timer is `drift` ms late each time, and returns a function that crashes it. */
    function start({ skew = 0, drift = 0 } = {}): () => void {
      const now = () => app.clock.now() + skew;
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
        Date: Object.assign(class extends Date {}, { now }),
        sendReport: () => hours.push(Math.floor((now() - START) / HOUR)),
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
    ["have skewed clocks", { skew: -30_000 }],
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
});
