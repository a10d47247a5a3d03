/** Runs the samples of Take turns with slow work, a crash, an outage and a deploy. */
import { describe, expect, test, vi } from "vitest";
import { sampleBody } from "../../support/docs/samples.ts";
import { MINUTE, service } from "../../support/docs/service.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";

const sample = (part: string): string => sampleBody("docs/tasks/take-turns.md", part);

/** What the route of each platform's guide does. */
const ROUTE = 'await locks.request("shop:42", { wait: 0 }, (lease) => syncShop(42, lease));';

describe.each([
  ["notified", true],
  ["polling", false],
])("with %s waiters", (_, wakeups) => {
  function setUp(workMs: number) {
    const app = new SimulatedApp({ wakeups });
    const sync = service(app, { ms: workMs });
    return { app, sync, run: (code: string, ms?: number) => app.run(code, { syncShop: sync.call }, ms) };
  }

  test.each(["kill", "close"] as const)("waiters take turns after the holder's %s", async (mishap) => {
    const { app, sync, run } = setUp(15_000);
    for (let callers = 0; callers < 4; callers++) await run(sample('wait: "2m"'));

    app.instances[0]?.[mishap]();
    await app.clock.advance(3 * MINUTE);

    expect(app.states.slice(1)).toEqual(["ended", "ended", "ended"]);
    expect([sync.calls.length, sync.mostAtOnce]).toEqual([4, 1]);
  });

  test.each(['wait: "2m"', "trySync", "skipIfHeld"])("the sample with %s excludes the route", async (part) => {
    const { sync, run } = setUp(15_000);
    await run(ROUTE);

    expect((await run(sample(part), MINUTE)).state).toBe("ended");
    expect(sync.mostAtOnce).toBe(1);
  });

  test.each(["hang", "fail"] as const)("a busy lock gives 409, and requests that %s give 503", async (fault) => {
    const { app, run } = setUp(8000);
    const trySync = () => run(`${sample("trySync")} return status;`, 5001);

    const [first, second] = [await trySync(), await trySync()];
    app.outage(MINUTE, fault);
    const third = await trySync();

    expect([first.value, second.value, third.value]).toEqual([200, 409, 503]);
  });

  test("a call that would skip outlasts a brief outage", async () => {
    const { app, sync, run } = setUp(100);
    app.outage(3000, "fail");

    await run(sample("skipIfHeld"), MINUTE);

    expect(sync.calls).toHaveLength(1);
  });

  test("a long job keeps its lock for an hour, and a second one fails instead of being skipped", async () => {
    const app = new SimulatedApp({ wakeups });
    const job = { batches: [1, 2], importBatch: () => app.sleep(30 * MINUTE) };

    await app.run(sample("importBatch"), job, 58 * MINUTE);
    await app.run(sample("importBatch"), job, 3 * MINUTE);

    expect(app.states).toEqual(["ended", expect.objectContaining({ code: "TIMEOUT" })]);
  });

  test("a long job stops once synchronous work has outlasted its lock", async () => {
    const app = new SimulatedApp({ wakeups });
    const importBatch = vi.fn(() => app.clock.block(MINUTE));

    const { state } = await app.run(sample("importBatch"), { batches: [1, 2], importBatch });

    expect(state).toMatchObject({ code: "LOST" });
    expect(importBatch).toHaveBeenCalledTimes(1);
  });
});

describe("a function with an optional lease", () => {
  const refresh = sample("function refresh").split("await refresh(42);")[0];

  test.each([
    ["alone", "await refresh(42);"],
    ["under its lock", 'await locks.request("shop:42", (lease) => refresh(42, lease));'],
    ["under a list with its lock", 'await locks.request(["tax", "shop:42"], (lease) => refresh(42, lease));'],
    ["under another lock", 'await locks.request("shop:7", (lease) => refresh(42, lease));'],
  ])("takes turns with the route when it is called %s", async (_, call) => {
    const app = new SimulatedApp();
    const sync = service(app, { ms: 3000 });
    await app.run(ROUTE, { syncShop: sync.call });

    const { state } = await app.run(`${refresh} ${call}`, { syncShop: sync.call }, MINUTE);

    expect([state, sync.calls.length, sync.mostAtOnce]).toEqual(["ended", 2, 1]);
  });
});
