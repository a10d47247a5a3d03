/** Runs the samples of Semaphores with many callers, one of which crashes. */
import { describe, expect, test } from "vitest";
import { sampleBody } from "../../support/docs/samples.ts";
import { MINUTE, service } from "../../support/docs/service.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";

const sample = (part: string): string => sampleBody("docs/tasks/semaphores.md", part);

const [READER = "", WRITER = ""] = sample('mode: "shared"').split(/^(?=await)/m);
const SMALL_PLAN = sample("plan.limit");
const UPGRADED_PLAN = SMALL_PLAN.replace("limit: 1", "limit: 2");
const TRANSFER = sample("transfer(");
const REVERSE_TRANSFER = TRANSFER.replace('"account:7", "account:9"', '"account:9", "account:7"');

describe.each([
  ["notified", true],
  ["polling", false],
])("with %s waiters", (_, wakeups) => {
  test.each([
    { title: "five of twenty calls", programs: Array(20).fill(sample('"rates-api",')), atOnce: 5 },
    { title: "no two heavy calls", programs: Array(3).fill(sample("weight: 3")), atOnce: 1 },
    { title: "two calls of an upgraded plan", programs: [SMALL_PLAN, ...Array(3).fill(UPGRADED_PLAN)], atOnce: 2 },
    { title: "two readers, but not the writer,", programs: [READER, READER, WRITER], atOnce: 2 },
    { title: "no two opposite transfers", programs: [TRANSFER, REVERSE_TRANSFER, TRANSFER], atOnce: 1 },
  ])("$title run at once, and the others outlast a crash", async ({ programs, atOnce }) => {
    const app = new SimulatedApp({ wakeups });
    const work = service(app, { ms: 15_000 });
    const scope = { fetchRates: work.call, sendReport: work.call, syncShop: work.call, transfer: work.call };
    for (const program of programs) await app.run(program, scope, 100);

    app.instances[0]?.kill();
    await app.clock.advance(5 * MINUTE);

    expect(app.states.slice(1)).toEqual(programs.slice(1).map(() => "ended"));
    expect(work.mostAtOnce).toBe(atOnce);
  });

  test("with two limits, a burst of one customer delays no other, and both limits hold", async () => {
    const app = new SimulatedApp({ wakeups });
    const work = service(app, { ms: 10_000 });
    const exportFor = (shop: number) =>
      app.run(sample("ownLimit").replaceAll("42", `${shop}`), { sendReport: work.call }, 10);

    for (const shop of [...Array(20).fill(1), 2, 3, 4]) await exportFor(shop);
    expect(work.calls).toMatchObject([1, 1, 2, 3, 4].map((shop) => ({ shop })));

    for (const shop of [5, 6, 7]) await exportFor(shop);
    await app.clock.advance(5 * MINUTE);
    expect([work.calls.length, work.mostAtOnce]).toEqual([26, 5]);
  });

  test("an urgent call that skips the outer permit overtakes a backlog", async () => {
    const app = new SimulatedApp({ wakeups });
    const work = service(app, { ms: 10_000 });
    const ordinary = sample("ownLimit").replace("limit: 2", "limit: 5");
    for (let count = 0; count < 30; count++) await app.run(ordinary, { sendReport: work.call }, 10);

    await app.run('await locks.request("exports", { limit: 5, wait: "5m" }, () => call("urgent"));', work, 2 * MINUTE);

    expect(work.calls.indexOf("urgent")).toBeGreaterThanOrEqual(5);
    expect(work.calls.indexOf("urgent")).toBeLessThan(10);
    expect([work.calls.length, work.mostAtOnce]).toEqual([31, 5]);
  });
});

test("the rate limit holds in every minute across all callers", async () => {
  const app = new SimulatedApp();
  const starts: number[] = [];
  const fetchRates = () => starts.push(app.clock.monotonic());

  app.start(10, sample("limit: 60").replace("limit: 60", "limit: 4"), () => ({ fetchRates }));
  await app.clock.advance(5 * MINUTE);

  const gaps = starts.slice(4).map((time, index) => time - (starts[index] as number));
  expect(gaps).toHaveLength(6);
  expect(Math.min(...gaps)).toBeGreaterThanOrEqual(MINUTE);
});

test("a call joins one that began before its plan was upgraded", async () => {
  const app = new SimulatedApp();
  const work = service(app, { ms: 15_000 });

  for (const program of [SMALL_PLAN, UPGRADED_PLAN]) await app.run(program, { sendReport: work.call }, 100);

  expect(work.mostAtOnce).toBe(2);
});

test("a reader that requests the lock again behind a writer times out", async () => {
  const app = new SimulatedApp();
  const nested = 'const sendReport = () => pause().then(() => locks.request("shop:42", { mode: "shared" }, () => {}));';
  const reader = await app.run(nested + READER, { pause: () => app.sleep(5000) });

  const writer = await app.run(WRITER, { syncShop() {} }, MINUTE);

  expect([reader.state, writer.state]).toMatchObject([{ code: "TIMEOUT" }, "ended"]);
});
