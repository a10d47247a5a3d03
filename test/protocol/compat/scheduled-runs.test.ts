// Instances of the release, which have their own scheduler, share a job with instances that use `cron`.
import { Redis } from "ioredis";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { platformClock } from "../../../src/api/clock.ts";
import { runScheduled, schedule } from "../../../src/cron.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { released, today, type Version } from "./versions.ts";

const MINUTE = 60_000;
const HOUR = 3_600_000;
const START = Date.UTC(2027, 0, 4);
const HOURLY = { cron: "0 * * * *" };

const RELEASED_OPTIONS = {
  cron: () => HOURLY,
  at: (hour: number) => ({ at: new Date(START + hour * HOUR) }),
};

let servers: Awaited<ReturnType<typeof startRedis>>[] = [];
beforeAll(async () => {
  servers = await Promise.all([startRedis(), startRedis(), startRedis()]);
});
afterAll(() => Promise.all(servers.map((server) => server.stop())));

describe.for([
  { backend: "one server", count: 1 },
  { backend: "a quorum", count: 3 },
])("on $backend", ({ count }) => {
  function setUp() {
    const prefix = `${crypto.randomUUID()}:`;
    let offset = 0;
    const clock = { ...platformClock, now: () => Date.now() + offset };

    function open(version: Version) {
      const clients = servers.slice(0, count).map(({ url }) => new Redis(url));
      const adapters = clients.map((client) => version.ioredis(client));
      const backend = count > 1 ? version.quorum(adapters, { maxTtl: 0 }) : adapters[0]!;
      const locks = version.createLocks(backend, { clock, prefix });
      onTestFinished(() => locks.close().then(() => clients.forEach((client) => void client.disconnect())));
      return locks;
    }
    function setClock(hour: number, ms: number): void {
      offset = START + hour * HOUR + ms - Date.now();
    }
    return { setClock, ours: open(today), theirs: open(released) };
  }

  test.for(["cron", "at"] as const)("runScheduled shares a job with `%s`", async (option) => {
    const { setClock, ours, theirs } = setUp();
    const runOurs = () => runScheduled(ours, "report", HOURLY, () => {});
    const runTheirs = (hour: number) =>
      released.runScheduled(theirs, "report", RELEASED_OPTIONS[option](hour), () => {});

    for (const [hour, [first, second]] of [
      [runTheirs, runOurs],
      [runOurs, runTheirs],
    ].entries()) {
      setClock(hour, 3 * MINUTE);
      expect([await first!(hour), await second!(hour)]).toEqual([true, false]);
    }
  });

  test.for(["cron", "at"] as const)("schedule shares a job with `%s`, also after a restart", async (option) => {
    const { setClock, ours, theirs } = setUp();
    const runTheirs = (hour: number, job: () => unknown) =>
      released.runScheduled(theirs, "report", { ...RELEASED_OPTIONS[option](hour), repeatable: true }, job);
    const fail = () => Promise.reject(new Error("no report"));

    /** Starts a schedule, and stops it once it has started a run. Resolves to that run's hour. */
    async function runOurs(job: () => unknown): Promise<number> {
      const stop = new AbortController();
      let hour = Number.NaN;
      await schedule(ours, "report", { ...HOURLY, repeatable: true, signal: stop.signal, onError() {} }, ({ at }) => {
        hour = (at.getTime() - START) / HOUR;
        stop.abort();
        return job();
      });
      return hour;
    }

    setClock(0, 0);
    await expect(runTheirs(0, fail)).rejects.toThrow("no report");
    setClock(0, MINUTE);
    expect(await runOurs(fail)).toBe(0);
    expect(await runTheirs(0, vi.fn())).toBe(true);

    setClock(1, -500);
    expect(await runOurs(vi.fn())).toBe(1);
    expect(await runTheirs(1, vi.fn())).toBe(false);
  });

  test("the release's history survives a fresh call", async () => {
    const { setClock, ours, theirs } = setUp();
    const runTheirs = () => released.runScheduled(theirs, "report", RELEASED_OPTIONS.at(0), () => {});
    setClock(0, 0);
    await runTheirs();

    expect(await today.singleFlight(ours, "report", { fresh: true, keep: "10s" }, () => "synced")).toBe("synced");

    expect(await runTheirs()).toBe(false);
  });
});
